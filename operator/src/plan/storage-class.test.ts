// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { ClaimState, ClusterState, Observed } from './observed.ts';
import { actions, claim, node, observe, plan, pod, shard, version } from './testing/examples.ts';

const fast = { storageClass: 'fast' };
const pairs = { shardReplicas: 2, shards: [shard(1, 'n0', [0, 0])] };

/** A cluster whose claims have recorded a change to the class `fast`. `last` changes the claim that is replaced first. */
function changing(replicas: number, state: Partial<ClusterState> = {}, last: Partial<ClaimState> = {}): Observed {
  const statefulSet = { ...version, replicas, isObserved: true, claimBytes: 1000, claimClass: 'fast', createdMs: 0 };
  const claims = Array.from({ length: replicas }, (_, i) =>
    claim(i, { targetClass: 'fast', ...(i === replicas - 1 && last) }),
  );
  return observe(replicas, { statefulSet, claims }, state);
}

it('replaces one volume, and drains its node first if another node can take over', () => {
  expect(actions(plan(changing(3), fast))).toEqual(['deleteClaim data-links-2', 'deletePod links-2']);
  expect(actions(plan(changing(3, pairs), fast))).toEqual(['removeNode n2']);
});

it('keeps the volumes if their class merely differs from the spec, as it can when the operator is upgraded', () => {
  expect(plan({ ...changing(3), claims: observe(3).claims }, fast)).toMatchObject({ steps: [], progress: undefined });
});

it.each([
  ['has only one replica; increase spec.replicas', changing(1, { shards: [shard(1, 'n0', [0])] })],
  ['has only one replica; restore', changing(3, { shardReplicas: 1, shards: [shard(1, 'n0', [0])] })],
  ['needs both of its replicas', changing(2, pairs)],
  ['StorageClass fast does not exist', { ...changing(3), storageClasses: ['standard'] }],
])('rejects the change with the message "%s"', (text, observed) => {
  const result = plan(observed, { ...fast, replicas: observed.pods.length });
  expect(result).toMatchObject({ steps: [], rejections: [expect.stringContaining(text)] });
});

it.each([
  ['pod links-0 to be ready', { ...changing(3), pods: [pod(0, { isReady: false }), pod(1), pod(2)] }],
  ['to recover', changing(3, { nodes: [node(0, { liveness: 'down' }), node(1), node(2)] })],
  ['to catch up', changing(3, { shards: [shard(1, 'n0', [0, 5000, 0])] })],
  ['to elect a leader', changing(3, { shards: [shard(1, undefined)] }, { isDeleting: true })],
  ['split or merge', changing(3, { isResharding: true })],
  ['the object store', changing(3, { problems: [{ reason: 'ObjectStoreFailing', message: 'empty', nodes: [] }] })],
  ['2 chunks to be copied', changing(3, { chunks: { total: 9, underReplicated: 2, moving: 2 } })],
])('waits with the message "%s" (K-I9)', (text, observed) => {
  expect(plan(observed, { ...fast, hasObjectStore: true })).toMatchObject({
    steps: [],
    waitingFor: expect.stringContaining(text),
  });
});

it('keeps a volume that holds the data of another cluster (K-I8)', () => {
  const observed = changing(3, { foreignPods: [{ name: 'links-2', clusterId: 'other' }] }, { clusterId: 'other' });
  expect(plan(observed, fast).steps).toEqual([]);
});

it.each([3, 4])('keeps all %i volumes while the state of the object store is unknown', (replicas) => {
  const intent = { ...fast, replicas, hasObjectStore: true };
  const healthy = changing(replicas);
  const { problems: _, ...clusterState } = healthy.clusterState ?? expect.unreachable();
  const silent = { ...healthy, clusterState };
  const mixed = changing(replicas, { problems: [{ reason: 'NodeUnknown', message: 'no report', nodes: [] }] });
  for (const observed of [silent, mixed])
    expect(plan(observed, intent)).toMatchObject({ steps: [], waitingFor: expect.stringContaining('NodeUnknown') });
  expect(plan(healthy, intent).steps).not.toEqual([]);
  for (const observed of [silent, mixed]) expect(plan(observed, { ...fast, replicas }).steps).not.toEqual([]);
});
