// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { describe, expect, it } from 'vitest';
import { HookedKubeApi } from '../../../testing/hooked-kube-api.ts';
import { kubeApiWith } from '../../../testing/kube-api-with.ts';
import { sleep } from '../../ports/abort.ts';
import type { CachedObjects } from '../kube/caches.ts';
import type { ClaimObject, EventObject, PodObject } from '../kube/kube-views.ts';
import { WarningReader } from './warnings.ts';

const clock = new ManualClock(Date.parse('2026-01-01T01:00:00Z'));
const never = new AbortController().signal;
const none: CachedObjects = { statefulSet: undefined, pods: [], claims: [], machines: [], storageClasses: [] };
const old = { creationTimestamp: '2026-01-01T00:00:00Z', namespace: 'web' };

/** Returns a scheduled pod whose containers have not been created yet. */
function pod(ordinal: number): PodObject {
  const metadata = { ...old, name: `links-${ordinal}`, uid: `pod-${ordinal}` };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName: 'm' } };
}

function event(reason: string, message: string): EventObject {
  const metadata = { ...old, name: 'e' };
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata,
    type: 'Warning',
    reason,
    message,
    lastTimestamp: '2026-01-01T00:59:00Z',
  };
}

/** Runs a `WarningReader` against a mock API. `events` maps each object's UID to its event. */
async function warnings(events: Readonly<Record<string, EventObject>>, cached: Partial<CachedObjects>) {
  const requests: string[] = [];
  const api = kubeApiWith(new HookedKubeApi(), {
    list: async (_resource, { fields = {} }) => {
      const uid = fields['involvedObject.uid'] ?? '';
      requests.push(uid);
      const found = events[uid];
      return { items: found === undefined ? [] : [found], resourceVersion: '1', continue: undefined };
    },
  });
  const found = await new WarningReader(api, clock).read({ ...none, ...cached }, never);
  return { found: Object.fromEntries(found), requests };
}

describe('the warning reader', () => {
  it('finds the warning of the third pod when the first two pods are pending without a warning', async () => {
    const attach = event('FailedAttachVolume', 'Multi-Attach error for volume "pvc-1"');
    const { found } = await warnings({ 'pod-2': attach }, { pods: [pod(0), pod(1), pod(2)] });
    expect(found).toEqual({ 'links-2': 'FailedAttachVolume: Multi-Attach error for volume "pvc-1"' });
  });

  it('finds the warning of the second claim when the first claim has no warning', async () => {
    const claims = [0, 1].map((i): ClaimObject => {
      const metadata = { ...old, name: `data-links-${i}`, uid: `claim-${i}` };
      return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata };
    });
    const { found } = await warnings({ 'claim-1': event('ProvisioningFailed', 'no capacity in zone b') }, { claims });
    expect(found).toEqual({ 'data-links-1': 'ProvisioningFailed: no capacity in zone b' });
  });

  it('omits failed startup probes, because the node itself reports what it is waiting for', async () => {
    const rejected = event('Unhealthy', 'Startup probe failed: dial tcp 10.244.2.30:9090: connect: connection refused');
    expect((await warnings({ 'pod-0': rejected }, { pods: [pod(0)] })).found).toEqual({});
  });

  it('sends only 5 requests when 100 pods are pending', async () => {
    const { requests } = await warnings({}, { pods: Array.from({ length: 100 }, (_, i) => pod(i)) });
    expect(requests).toHaveLength(5);
  });

  it('clears a FailedCreate warning once the rejected pod has been created', async () => {
    const rejection = event(
      'FailedCreate',
      'create Pod links-0 in StatefulSet links failed error: exceeded quota: team',
    );
    let items: readonly EventObject[] = [rejection];
    const list = async () => ({ items, resourceVersion: '1', continue: undefined });
    const reader = new WarningReader(kubeApiWith(new HookedKubeApi(), { list }), clock);
    const metadata = { ...old, name: 'links', uid: 'set' };
    const statefulSet = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { replicas: 1 } };
    const rejected = async (pods: readonly PodObject[]) => [
      ...(await reader.read({ ...none, statefulSet, pods }, never)).values(),
    ];
    expect(await rejected([])).toEqual(['FailedCreate: exceeded quota: team']);
    const created = pod(0);
    await rejected([{ ...created, metadata: { ...created.metadata, creationTimestamp: '2026-01-01T00:59:30Z' } }]);
    expect(await rejected([])).toEqual([]);
    items = [{ ...rejection, lastTimestamp: '2026-01-01T01:00:00Z' }];
    await clock.advance(10_000);
    expect(await rejected([])).toEqual(['FailedCreate: exceeded quota: team']);
  });

  it('times out after two seconds if listing events hangs, and does not retry immediately', async () => {
    const requests: string[] = [];
    const api = kubeApiWith(new HookedKubeApi(), {
      list: async (_resource, { fields = {} }, signal) => {
        requests.push(fields['involvedObject.uid'] ?? '');
        await sleep(clock, 30_000, signal);
        return { items: [], resourceVersion: '1', continue: undefined };
      },
    });
    const reader = new WarningReader(api, clock);
    const startMs = clock.monotonicMs();
    const endsMs: number[] = [];
    const read = async () => {
      await reader.read({ ...none, pods: [pod(0), pod(1)] }, never);
      endsMs.push(clock.monotonicMs() - startMs);
    };
    void read();
    await clock.advance(5000);
    expect(endsMs).toEqual([2000]);
    await read();
    expect(endsMs).toEqual([2000, 5000]);
    expect(requests).toEqual(['pod-0', 'pod-1']);
  });

  it('reports only the cause of a FailedCreate event, even if Kubernetes combined similar events', async () => {
    const metadata = { ...old, name: 'links', uid: 'set' };
    const statefulSet = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: { replicas: 1 } };
    const words =
      'create Pod links-0 in StatefulSet links failed error: pods "links-0" is forbidden: exceeded quota: team';
    for (const message of [words, `(combined from similar events): ${words}`]) {
      const { found } = await warnings({ set: event('FailedCreate', message) }, { statefulSet });
      expect(found).toEqual({ 'links-0': 'FailedCreate: pods "links-0" is forbidden: exceeded quota: team' });
    }
  });
});
