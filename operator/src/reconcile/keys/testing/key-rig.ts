// SPDX-License-Identifier: Apache-2.0
import { SystemRandom } from '../../../../../node/src/adapters/system/system-random.ts';
import type { ApiKey } from '../../../../../node/src/core/access/stored-key.ts';
import { jsonRecords } from '../../../../../node/src/services/records/json-records.ts';
import { newRecordStore } from '../../../../../node/src/services/records/records.ts';
import { fakeDependencies } from '../../../../../node/src/services/testing/fake-shards.ts';
import { CoreClient } from '../../../../testing/controllers/core-client.ts';
import { sha256 } from '../../../adapters/sha256.ts';
import type { ShortLinkAPIKey } from '../../../crd/shortlink-api-key.gen.ts';
import { resources } from '../../../desired/resources.ts';
import { secretText } from '../../certificates/secret-states.ts';
import type { SecretObject } from '../../kube/kube-views.ts';
import { apiKeys } from '../../kube/watched.ts';
import { clusterKey, startResourceRig } from '../../resources/testing/resource-rig.ts';

const never = new AbortController().signal;
const namespace = 'web';
export const call = { deadlineMs: Infinity, consistency: 'linearizable' } as const;

/** Adds ShortLinkAPIKeys to the resource rig. The cluster allows the roles `viewer` and `member` in the namespace `web`. */
export async function startKeyRig(restored?: { readonly port: number }) {
  const rig = await startResourceRig(restored);
  const { node, double, settle } = rig;
  Object.defineProperty(node.shards, 'nowMs', { get: () => double.clock.nowMs() });
  const client = new CoreClient(double.core, 'test');
  const get = (name = 'shop') => client.get<ShortLinkAPIKey>(apiKeys, { namespace, name });
  const secret = (name = 'shop') => client.get<SecretObject>(resources.secret, { namespace, name });
  const token = (name = 'shop'): string => secretText(secret(name), 'SHORTLINK_TOKEN');
  const validKeys = async (): Promise<readonly ApiKey[]> =>
    (await node.apiKeys.listService(call)).filter((key) => node.apiKeys.statusOf(key) === 'active');
  /** Applies the cluster. A role list allows the namespace `web`. */
  const allow = async (roles: readonly string[], spec: object = {}, status: object = {}): Promise<void> => {
    const keyResources = { namespaces: roles.length === 0 ? [] : [{ name: namespace, roles }] };
    await rig.kubectl.applyCluster({ keyResources, ...spec }, { caBundle: 'first CA', ...status });
    await settle();
  };
  await allow(['viewer', 'member']);
  return {
    ...rig,
    client,
    get,
    secret,
    token,
    validKeys,
    allow,
    /** Applies a resource, and returns its Ready condition. */
    async apply(spec: object = {}, name = 'shop') {
      const head = { apiVersion: apiKeys.apiVersion, kind: apiKeys.kind, metadata: { namespace, name } };
      const resource = { ...head, spec: { clusterRef: clusterKey, role: 'member', ...spec } };
      await double.connect().apply(apiKeys, resource, { fieldManager: 'test', force: true }, never);
      await settle();
      return get(name)?.status?.conditions?.[0];
    },
    /** With `force`, also removes the finalizer, as a user might. */
    async remove(name = 'shop', { force = false } = {}): Promise<void> {
      const resource = get(name);
      if (resource === undefined) return;
      if (force) client.update(apiKeys, { ...resource, metadata: { ...resource.metadata, finalizers: [] } });
      double.core.delete(apiKeys, { namespace, name }, {});
      await settle();
      await double.settle();
    },
    deleteSecret: (name = 'shop'): void => void double.core.delete(resources.secret, { namespace, name }, {}),
    /** Returns the key that a node would accept for this token. */
    keyOf: async (text: string) => (await validKeys()).find(({ hashes }) => hashes.includes(sha256(text))),
    /** Returns a function that puts the keys of `target` into the current state of the cluster's. */
    async backUp(target = node): Promise<() => Promise<void>> {
      const type = jsonRecords('apiKey', (_value): _value is ApiKey => true);
      const store = newRecordStore({ ...fakeDependencies(target.shards), random: new SystemRandom() }, type);
      const saved = await node.apiKeys.listService(call);
      return async () => {
        for (const { id } of await target.apiKeys.listService(call)) await store.delete(id, call);
        for (const key of saved) await store.put(key.id, key, call);
      };
    },
  };
}

export type KeyRig = Awaited<ReturnType<typeof startKeyRig>>;
