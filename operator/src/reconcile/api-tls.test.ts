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
});

function isAlive({ liveness }: { readonly liveness: string }): boolean {
  return liveness === 'alive';
}
