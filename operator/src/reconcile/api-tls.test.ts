// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { describe, expect, it } from 'vitest';
import { resources } from '../desired/resources.ts';
import { secretText } from './certificates/secret-states.ts';
import type { PodObject, SecretObject } from './kube/kube-views.ts';
import { pods } from './kube/watched.ts';
import { nodeAddress } from './observe/query-nodes.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;
const namespace = 'default';
const released = 'shortlink/node:0.1.0';

async function podsOf({ kubectl }: Scene): Promise<readonly PodObject[]> {
  return (await kubectl.list(pods, { namespace }, never)).items;
}

/** Returns the ports on which the operator contacts the nodes. */
async function requestedTls(scene: Scene): Promise<unknown> {
  return (await podsOf(scene)).map((pod) => Number(nodeAddress(pod)?.split(':')[1]));
}

describe('the operator', () => {
  it('contacts the nodes of a new cluster over TLS, and publishes the CA certificate in the status', async () => {
    const scene = new Scene();
    await scene.want({});
    const { status } = await scene.settle();
    expect(status).toMatchObject({ readyReplicas: 3, clusterID: 'cluster' });
    expect(await requestedTls(scene)).toEqual([8086, 8086, 8086]);
    const key = { namespace, name: 'links-nodes-tls' };
    const secret: SecretObject | undefined = await scene.kubectl.get(resources.secret, key, never);
    const fingerprints = (pem: string) => nodePki.read(pem)?.map(({ fingerprint }) => fingerprint);
    expect(fingerprints(status?.caBundle ?? '')).toEqual(fingerprints(secretText(secret, 'ca.crt')));
    expect(status?.caBundle).not.toContain('PRIVATE KEY');
  });

  it('contacts 0.1 nodes in plaintext, and switches to TLS once they are upgraded', async () => {
    const scene = new Scene();
    scene.nodes.oldImages.set(released, 1);
    const reported = async (): Promise<string | undefined> => {
      const { status } = await scene.settle();
      return status?.conditions?.find(({ type }) => type === 'CertificatesValid')?.message;
    };
    await scene.want({ image: released });
    expect(await reported()).toContain(
      'admin token in plain text to links-0, links-1, links-2, which have no ports for TLS',
    );
    expect(await requestedTls(scene)).toEqual([8082, 8082, 8082]);
    await scene.want({ image: 'shortlink/node:0.2.0' });
    expect(await reported()).not.toContain('plain text');
    expect(await requestedTls(scene)).toEqual([8086, 8086, 8086]);
  });

  it('replaces pods one at a time when TLS becomes required', async () => {
    const scene = new Scene();
    await scene.want({});
    await scene.settle();
    await scene.want({ tls: { api: 'Required' } });
    const ready: number[] = [];
    const { status } = await scene.settle(() => ready.push(scene.nodes.model.nodes.filter(isAlive).length));
    expect(Math.min(...ready)).toBeGreaterThanOrEqual(2);
    expect(status).toMatchObject({ readyReplicas: 3 });
    const all = (await podsOf(scene)).flatMap(({ spec }) => spec?.containers?.[0]?.ports?.map(({ name }) => name));
    expect(new Set(all)).toEqual(new Set(['redirect', 'peer', 'ops', 'tls-api', 'tls-grpc', 'tls-live']));
  });

  it.each([released, 'registry:5000/node@sha256:0123'])(
    'with the image %s, reports that spec.tls.api has no effect on nodes of release 0.1',
    async (image) => {
      const scene = new Scene();
      for (const one of [released, image]) scene.nodes.oldImages.set(one, 1);
      await scene.want({ image: released });
      await scene.settle();
      await scene.want({ image });
      await scene.settle();
      await scene.want({ tls: { api: 'Required' } });
      const { status } = await scene.settle();
      expect(await requestedTls(scene)).toEqual([8082, 8082, 8082]);
      const degraded = status?.conditions?.find(({ type }) => type === 'Degraded');
      expect(degraded?.message).toContain(
        'spec.tls.api needs release 0.2 or later, and has no effect on links-0 (0.1.0)',
      );
    },
  );
});

function isAlive({ liveness }: { readonly liveness: string }): boolean {
  return liveness === 'alive';
}
