// SPDX-License-Identifier: Apache-2.0
// Derives the engine's configuration from options such as `raft.*`, `ring.*` and `shards.*`, and the RocksDB
// configuration from the `rocksdb.*` options.
import { dayMs } from '@shortlink/common/durations.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { limits } from '@shortlink/common/limits.ts';
import { defaultRocksBudget } from '../../adapters/rocksdb/rocks-options.ts';
import type { RocksBudget } from '../../adapters/rocksdb/rocks-options.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import { initialNodes } from '../../config/normalize.ts';
import type { Config } from '../../config/options.ts';
import type { EngineConfig } from '../../engine/contract/engine-config.ts';
import type { Random } from '../../ports/random.ts';

const maxSizePerMsgBytes = 1024 * 1024;
const maxInflightMsgs = 256;
const slowIntervalMs = 500;

export function engineConfig(config: Config): EngineConfig {
  const { raft, shards, peer, redirect, api, grpc } = config;
  const { queueBytes, logCacheBytes } = memorySizes(config);
  const ticks = (ms: number): number => Math.max(1, Math.ceil(ms / raft.tickMs));
  return {
    name: config.node.name,
    region: config.node.region === '' ? undefined : config.node.region,
    zone: config.node.zone === '' && config.node.zoneFile !== '' ? undefined : config.node.zone,
    machine: config.node.machine === '' ? undefined : config.node.machine,
    weight: config.node.weight,
    addresses: { peer: peer.advertise, redirect: redirect.advertise, api: api.advertise, grpc: grpc.advertise },
    initialNodes: initialNodes(config).map(({ name, address }) => ({ name, address })),
    joinAddresses: config.cluster.join,
    initialShards: shards.streams === 0 ? shards.initial : { links: shards.initial, streams: shards.streams },
    shardReplicas: shards.replicas,
    reuseDeadCodes: config.links.reuseDeadCodes,
    idempotencyWindowMs: config.idempotency.windowMs,
    clockMaxJumpMs: config.clock.maxJumpMs,
    holdLinksAfterMs: config.clock.holdLinksAfterMs,
    hasLeases: redirect.leases,
    staleMaxMs: staleMaxMsOf(config),
    raft: {
      electionTicks: raft.electionTicks,
      heartbeatTicks: raft.heartbeatTicks,
      maxSizePerMsgBytes,
      maxCommittedSizePerReadyBytes: limits.proposalMaxBytes,
      maxUncommittedEntriesSizeBytes: raft.maxUncommittedBytes,
      maxInflightMsgs,
      maxInflightBytes: Math.max(raft.maxInflightBytes, maxSizePerMsgBytes),
      maxWaitingBytes: queueBytes,
      logCacheBytes,
    },
    ring: config.ring,
    balancing: config.balancing,
    compactEntries: raft.compactEntries,
    compactBytes: raft.compactBytes,
    maxHotBytes: config.objectStore.url === '' ? undefined : config.chunks.maxHotBytes,
    lacksObjectStore: config.objectStore.url === '',
    awaitsHistoryCheck: config.objectStore.url !== '',
    hasBackupStore: config.backup.url !== '',
    drainUploadMs: config.objectStore.url === '' ? 0 : config.chunks.drainUploadMs,
    removalNoticeMs: config.cluster.removalNoticeMs,
    supportedLevel: newestLevel,
    levelSoakMs: config.cluster.levelSoakMs,
    tickMs: raft.tickMs,
    unambiguousCodes: config.links.unambiguousCodes,
    historyMs: config.links.historyDays * dayMs,
    eventsKeepMs: config.events.keepDays * dayMs,
    stateHashIntervalEntries: config.stateHash.intervalEntries,
    slowTicks: ticks(slowIntervalMs),
    collectTicks: ticks(config.expiry.collectIntervalMs),
  };
}

/**
 * The maximum fraction by which memtable sizes are randomly reduced. Replicas receive the same writes, so with equal
 * memtable sizes they would all compact at once and slow down every quorum (ADR 0029).
 */
const memtableSpread = 0.3;

/** Returns RocksDB's memory budget. The Raft log never gets a larger budget than the state rows. */
export function rocksBudget({ rocksdb }: Config, random: Random): RocksBudget {
  const upTo = (bytes: number): number => bytes - random.int(Math.ceil(bytes * memtableSpread));
  return {
    ...defaultRocksBudget,
    stateCacheBytes: rocksdb.cacheBytes,
    stateMemtableBytes: upTo(rocksdb.memtableBytes),
    raftCacheBytes: Math.min(defaultRocksBudget.raftCacheBytes, rocksdb.cacheBytes),
    raftMemtableBytes: upTo(Math.min(defaultRocksBudget.raftMemtableBytes, rocksdb.memtableBytes)),
  };
}

/** Returns the maximum age of a stale redirect; undefined if the configuration disables stale redirects. */
export function staleMaxMsOf({ redirect }: Config): number | undefined {
  return redirect.leases && redirect.cacheBytes > 0 && redirect.staleMaxMs > 0 ? redirect.staleMaxMs : undefined;
}
