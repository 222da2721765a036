// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { storedCluster } from '../../crd/read-cluster.ts';
import type { Liveness, Observed } from '../../plan/observed.ts';
import { node, observe, plan, pod } from '../../plan/testing/examples.ts';
import { statusOf } from './status.ts';
import type { StatusInput } from './status.ts';
import { summaryOf } from './summary.ts';

function status(observed: Observed, spec: object = {}, change: Partial<StatusInput> = {}) {
  const metadata = { name: 'links' };
  const cluster = storedCluster({ metadata, spec: { replicas: 5, storage: { size: '1Gi' }, ...spec } });
  const unset = { tls: undefined, failure: undefined, upload: undefined, uploads: undefined };
  const made = statusOf({ cluster, observed, plan: plan(observed, { replicas: 5 }), image: 'i', ...unset, ...change });
  return { ...made, condition: (type: string) => made.conditions?.find((one) => one.type === type) };
}

/** Returns the state of a cluster with five pods. The last two pods are on a failed machine. */
function lostMachine(liveness: Liveness, brake = '', problem?: string): Observed {
  const pods = [0, 1, 2, 3, 4].map((i) => pod(i, i < 3 ? {} : { isReady: false, problem }));
  const nodes = [0, 1, 2, 3, 4].map((i) => node(i, i < 3 ? {} : { liveness }));
  return observe(5, { pods }, { nodes, brake });
}

describe('after a machine with two pods has failed', () => {
  it.each(['suspect', 'down', 'unknown'] as const)(
    'the ring is reported as unbalanced while the two nodes are %s',
    (liveness) => {
      const seen = status(lostMachine(liveness));
      expect(seen.condition('RingBalanced')).toMatchObject({ status: 'False', reason: 'CopiesUnreachable' });
      expect(seen.condition('RingBalanced')?.message).toMatch(/links-3.*links-4/);
      expect(seen.ring?.balanced).toBe(false);
    },
  );

  it('its pods stop counting as ready when their nodes are down, even before Kubernetes notices', () => {
    const { pods } = observe(5);
    const seen = status({ ...lostMachine('down'), pods });
    expect(seen).toMatchObject({ readyReplicas: 3, readyPods: '3/5', summary: 'Degraded: 2 nodes down' });
    expect(seen.condition('Ready')?.message).toContain('3 of 5 pods are ready');
    expect(status({ ...lostMachine('suspect'), pods }).readyReplicas).toBe(5);
  });

  it('a pod counts as ready once its new node is alive, although the lost node has the same name', () => {
    const nodes = [...[0, 1, 2, 3, 4].map((i) => node(i)), node(4, { id: 'lost', liveness: 'out' })];
    expect(status(observe(5, {}, { nodes })).readyReplicas).toBe(5);
  });

  it('the ring is balanced again once the nodes are OUT and their chunks are copied', () => {
    const seen = status(lostMachine('out'));
    expect([seen.condition('RingBalanced')?.status, seen.ring?.balanced]).toEqual(['True', true]);
  });

  it.each([
    ['NodeNotAlive', undefined, undefined],
    ['PodNotReady', 'Unschedulable: no machine fits', undefined],
    ['StepFailed', undefined, 'could not apply Service links-api: quota exceeded'],
  ])(
    'Degraded has the reason %s, and its message names both nodes and the rebalancing brake',
    (reason, problem, failure) => {
      const seen = status(lostMachine('down', '2 of 5 nodes are DOWN', problem), {}, { failure });
      expect(seen.condition('Degraded')?.reason).toBe(reason);
      expect(seen.condition('Degraded')?.message).toContain(
        'Node links-3 (n3) is down. Node links-4 (n4) is down. The rebalancing brake is on: 2 of 5 nodes are DOWN.',
      );
      expect(seen.condition('RingBalanced')?.message).toContain('The rebalancing brake is on');
      for (const { message } of seen.conditions ?? []) expect(message).toMatch(/^([A-Z\d]|spec\.).*\.$/);
    },
  );
});

describe('the Stalled condition', () => {
  const idle = plan(observe(5), { replicas: 5 });
  const rejected = { ...idle, rejections: ['the volumes cannot grow'] };

  it('is true if a change was rejected and no work remains', () => {
    expect(status(observe(5), {}, { plan: rejected }).condition('Stalled')).toMatchObject({
      status: 'True',
      message: 'The volumes cannot grow.',
    });
  });

  it.each([idle, { ...rejected, progress: 'Recovering' as const, waitingFor: 'pod links-0' }])(
    'is otherwise absent',
    (other) => {
      expect(status(observe(5), {}, { plan: other }).condition('Stalled')).toBeUndefined();
    },
  );
});

describe('the columns of kubectl get', () => {
  const quorumLoss = { shards: [0], unavailablePods: [], lostVolumes: [], volumesToKeep: [], unconfirmedVolumes: [] };
  const outdated = [0, 1, 2, 3, 4].map((i) => pod(i, { templateHash: 'old' }));

  it.each([
    ['5/5', 'Healthy', observe(5), {}],
    ['3/5', 'Degraded: 2 nodes down', lostMachine('down'), {}],
    ['3/5', 'Degraded: 2 nodes down, repair paused', lostMachine('down', 'too many'), {}],
    ['3/5', 'Quorum lost', { ...lostMachine('down'), clusterState: undefined, quorumLoss }, {}],
    ['5/5', 'Upgrading', observe(5, { pods: outdated }), {}],
    ['3/5', 'Scaling', observe(3), {}],
    ['0/5', 'Creating', observe(0, { statefulSet: undefined, clusterState: undefined }), {}],
    ['0/5', 'Not ready', observe(5, { pods: [], clusterState: undefined }), {}],
    ['5/5', 'Paused', observe(5), { paused: true }],
    ['0/0', 'Suspended', observe(5, { pods: [] }), { suspend: true }],
  ])('show %s ready pods and the summary "%s"', (readyPods, summary, observed, spec) => {
    expect(status(observed, spec)).toMatchObject({ readyPods, summary });
  });
});

it('names a pod that is cut off, although its peers report its node as down', () => {
  const conditions = [
    { type: 'Ready', status: 'True', reason: 'Serving', message: '', lastTransitionTime: '' },
    { type: 'Degraded', status: 'True', reason: 'NodeNotAlive', message: '', lastTransitionTime: '' },
  ] as const;
  const nodes = [{ id: 'a', pod: 'links-0', state: 'OUT' }];
  expect(summaryOf({ conditions, nodes, cutOffPods: ['links-0'] })).toBe('Degraded: 1 pod cut off');
});
