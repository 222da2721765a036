// SPDX-License-Identifier: Apache-2.0
// Keeps a stopping node running until the object store has everything that the node has applied (M-I21).
//
// A checkpoint needs a quorum, so the last node of a cluster cannot take one, and no node knows whether the others are
// about to stop too. Every stopping node therefore asks the leaders of its shards for checkpoints, wherever they run.
// The request is a `forget` command without objects.
import { ServiceError } from '@shortlink/common/errors.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { checkpointPrefix, clusterManifestPrefix } from '../../../core/backup/backup-names.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { NodeStatus } from '../../../ports/admin.ts';
import { callWithin, readWithin } from '../../../ports/deadline.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { propose } from '../../cold/base/propose.ts';
import { listSequence } from '../../cold/object-store/documents.ts';
import { sequenceOf } from './restorable-range.ts';
import { markStopped } from './stop-markers.ts';

const pollMs = 200;
/** A request is repeated, because a leadership transfer can lose it. */
const requestEveryMs = 2000;
const callMs = 1000;

/** Returns why the object store may lack some of this node's writes, or undefined once it has all of them. */
export async function awaitFinalCheckpoints(context: ChunkContext, timeoutMs: number): Promise<string | undefined> {
  const map = context.shards.map();
  if (map === undefined) return undefined;
  const expiry = Promise.withResolvers<string>();
  const cancel = context.timers.after(timeoutMs, () =>
    expiry.resolve(`no checkpoint was stored within ${timeoutMs} ms`),
  );
  const isOver = { now: false };
  const wait = async (shard: ShardId): Promise<string | undefined> => awaitGroup(context, map, shard, isOver);
  const groups = [{ id: metaShardId, replicas: map.meta }, ...map.shards].filter(({ replicas }) =>
    replicas.some(({ nodeId, role }) => nodeId === context.self && role === 'voter'),
  );
  const reasons = Promise.all(groups.map(async ({ id }) => wait(id).catch(reasonOf)));
  try {
    const reason = await Promise.race([reasons.then((all) => all.find((one) => one !== undefined)), expiry.promise]);
    const revisionOf = async (shard: ShardId): Promise<number> => storedRevision(context, map.clusterId, shard);
    // A missing marker loses no write. It only makes a restore end all sessions.
    if (reason === undefined) await markStopped(context, map, revisionOf).catch(reasonOf);
    return reason;
  } finally {
    isOver.now = true;
    cancel();
  }
}

/** The meta group's leader publishes every map without a request. @throws ObjectStoreError, ServiceError */
async function awaitGroup(
  context: ChunkContext,
  map: ClusterMap,
  shard: ShardId,
  isOver: { readonly now: boolean },
): Promise<string | undefined> {
  const { clock, timers, history } = context;
  const wanted = shard === metaShardId ? map.epoch : await appliedRevision(context, map, shard);
  for (let requestAtMs = -Infinity; !isOver.now;) {
    if (history.pause !== undefined) return history.pause;
    if ((await storedRevision(context, map.clusterId, shard)) >= wanted) break;
    const status = await statusOf(context);
    const lost = [metaShardId, shard].find((id) => !hasQuorum(map, id, status));
    if (lost !== undefined) return `shard ${lost} has no quorum`;
    if (shard !== metaShardId && clock.monotonicMs() >= requestAtMs) {
      requestAtMs = clock.monotonicMs() + requestEveryMs;
      void propose(context, shard, { type: 'forget', objects: [] }).catch(context.onFatal);
    }
    await new Promise<void>((resolve) => void timers.after(pollMs, resolve));
  }
  return undefined;
}

async function appliedRevision(context: ChunkContext, map: ClusterMap, shard: ShardId): Promise<number> {
  // A follower may not have applied the writes that it has just acknowledged to its clients.
  if (hasQuorum(map, shard, await statusOf(context))) {
    const read = { type: 'changes', after: undefined, withOwners: false } as const;
    await context.shards.read(shard, [read], readWithin(context.clock, callMs)).catch(reasonOf);
  }
  return (await statusOf(context)).replicas.find((one) => one.shard === shard)?.revision ?? 0;
}

/** Returns the revision of a shard's newest checkpoint, or the epoch of the newest stored map. */
async function storedRevision(context: ChunkContext, clusterId: ClusterId, shard: ShardId): Promise<number> {
  if (shard === metaShardId) return (await listSequence(context, clusterManifestPrefix(clusterId)))[0]?.sequence ?? -1;
  const checkpoints = await sequenceOf(context, { kind: 'checkpoint', clusterId }, checkpointPrefix(clusterId, shard));
  return (await checkpoints.at(0))?.revision ?? -1;
}

function hasQuorum({ meta, shards }: ClusterMap, shard: ShardId, { unreachable = [] }: NodeStatus): boolean {
  const replicas = shards.find(({ id }) => id === shard)?.replicas ?? meta;
  const voters = replicas.filter(({ role }) => role === 'voter');
  return 2 * voters.filter(({ nodeId }) => !unreachable.includes(nodeId)).length > voters.length;
}

async function statusOf({ shards, clock }: ChunkContext): Promise<NodeStatus> {
  const response = await shards.admin({ type: 'status' }, callWithin(clock, 5 * callMs));
  if (response.type === 'status') return response.status;
  throw new ServiceError('unavailable', 'the engine thread does not respond');
}

function reasonOf(error: unknown): string {
  if (error instanceof ServiceError || error instanceof ObjectStoreError) return error.message;
  throw error;
}
