// SPDX-License-Identifier: Apache-2.0
// A backed-up cluster whose background work is not running. Each test gets its own copies of both stores, so that it
// can call one step of a backup or restore with damaged objects or failing requests.
import { defined } from '@shortlink/common/assert.ts';
import { afterEach, beforeAll, vi } from 'vitest';
import { MemoryBucket } from '../../../../../sim/object-store/memory-bucket.ts';
import type { ClusterMap } from '../../../../core/cluster/cluster-map.ts';
import type { ChunkContext } from '../../../cold/base/chunk-context.ts';
import { RoleReader } from '../../../cold/base/node-role.ts';
import type { NodeRole } from '../../../cold/base/node-role.ts';
import { backedUpCluster } from '../../restore/testing/backed-up-cluster.ts';
import type { BackedUpCluster } from '../../restore/testing/backed-up-cluster.ts';
import { restoreContext } from '../../restore/testing/restore-in-memory.ts';
import { readBackupManifest } from '../catalog.ts';
import type { LedShard } from '../led-shard.ts';

function copyOf(bucket: MemoryBucket): MemoryBucket {
  const copy = new MemoryBucket();
  for (const { name, modifiedMs } of bucket.list({ prefix: '', limit: 100_000 }).objects)
    copy.put(name, defined(bucket.get(name), name), modifiedMs);
  return copy;
}

async function withOwnStores({ chunks, backups: original, clusterId }: BackedUpCluster, role: NodeRole) {
  const bucket = copyOf(chunks.bucket);
  const backups = copyOf(original);
  const { context: shared } = defined(chunks.nodes[0], 'node');
  const nowMs = shared.clock.nowMs();
  const onFatal = vi.fn<ChunkContext['onFatal']>();
  const context: ChunkContext = { ...shared, ...restoreContext(bucket, nowMs).from, onFatal };
  const target: ChunkContext = { ...shared, ...restoreContext(backups, nowMs).from };
  const manifest = await readBackupManifest(target, 'first');
  if (manifest instanceof Error) throw manifest;
  const { map, self: node, terms, replicas } = role;
  const info = defined(map.shards[0], 'shard');
  const term = defined(terms.get(info.id), 'term');
  const led: LedShard = {
    clusterId,
    node,
    term,
    info,
    policy: map.policy,
    ...defined(replicas.get(info.id), 'replica'),
  };
  const changeMap = (change: Partial<ClusterMap>): void =>
    void vi.spyOn(context.shards, 'map').mockReturnValue({ ...map, ...change });
  return { chunks, clusterId, role, led, bucket, backups, context, target, manifest, nowMs, onFatal, changeMap };
}

/** Starts one cluster for the test file. */
export function pausedCluster(): () => ReturnType<typeof withOwnStores> {
  let cluster: BackedUpCluster;
  let role: NodeRole;
  beforeAll(async () => {
    cluster = await backedUpCluster();
    const { chunks } = cluster;
    for (let round = 0; round < 10; round++) await chunks.round();
    // Later backups of the cluster itself must not reach the tests.
    cluster = { ...cluster, backups: copyOf(cluster.backups) };
    role = defined(await chunks.atRest(new RoleReader(defined(chunks.nodes[0], 'node').context, 1).read()), 'role');
  });
  afterEach(() => void vi.restoreAllMocks());
  return async () => withOwnStores(cluster, role);
}
