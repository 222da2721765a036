// SPDX-License-Identifier: Apache-2.0
import { newestLevel } from '@shortlink/common/levels.ts';
import { options } from '../../src/config/options.ts';
import type { RingSettings } from '../../src/core/cluster/liveness.ts';
import type { EngineConfig } from '../../src/engine/contract/engine-config.ts';

const defaultBalancing: EngineConfig['balancing'] = {
  splits: options['balancing.splits'].default,
  splitSizeBytes: options['balancing.splitSizeBytes'].default,
  splitWrites: options['balancing.splitWrites'].default,
  splitKeys: options['balancing.splitKeys'].default,
  maxShards: options['balancing.maxShards'].default,
  windowMs: options['balancing.windowMs'].default,
  mergeAfterMs: options['balancing.mergeAfterMs'].default,
};

export interface ClusterShape {
  readonly name: string;
  /** The names of the nodes that form the cluster. */
  readonly founders: readonly string[];
  readonly initialShards: number;
  readonly compactEntries?: number | undefined;
  readonly compactBytes?: number | undefined;
  readonly ring?: RingSettings | undefined;
  readonly maxHotBytes?: number | undefined;
  readonly hasLeases?: boolean | undefined;
  readonly hasEvents?: boolean | undefined;
  readonly hasProductionTicks?: boolean | undefined;
}

/** The length of a tick in production. */
export const tickMs = options['raft.tickMs'].default;

export function peerAddress(name: string): string {
  return `${name}:8083`;
}

/**
 * Returns the settings of a simulated node. They match production, except that the Raft log is kept short. As a result,
 * a node needs a snapshot after even a brief outage.
 */
export function engineConfig({
  name,
  founders,
  initialShards,
  compactEntries,
  compactBytes,
  ring,
  maxHotBytes,
  hasProductionTicks = false,
  hasEvents = false,
  hasLeases = true,
}: ClusterShape): EngineConfig {
  return {
    name,
    zone: `zone-${name}`,
    weight: 100,
    addresses: { peer: peerAddress(name), redirect: `${name}:8080`, api: `${name}:8081`, grpc: `${name}:8082` },
    initialNodes: founders.map((founder) => ({ name: founder, address: peerAddress(founder) })),
    joinAddresses: founders.map(peerAddress),
    initialShards,
    shardReplicas: 3,
    reuseDeadCodes: false,
    idempotencyWindowMs: 600_000,
    clockMaxJumpMs: 10_000,
    hasLeases,
    raft: {
      electionTicks: options['raft.electionTicks'].default,
      heartbeatTicks: options['raft.heartbeatTicks'].default,
      maxSizePerMsgBytes: 1024 * 1024,
      maxCommittedSizePerReadyBytes: 4 * 1024 * 1024,
      maxUncommittedEntriesSizeBytes: 64 * 1024 * 1024,
      maxInflightMsgs: 256,
      maxInflightBytes: 16 * 1024 * 1024,
      maxWaitingBytes: 32 * 1024 * 1024,
      logCacheBytes: 4 * 1024 * 1024,
    },
    ring: ring ?? { suspectAfterMs: 5_000, downAfterMs: 15_000, outAfterMs: 600_000, brakePercent: 34 },
    balancing: defaultBalancing,
    compactEntries: compactEntries ?? 50,
    compactBytes: compactBytes ?? 1024 * 1024,
    maxHotBytes,
    drainUploadMs: 0,
    retiredKeepMs: 8_000,
    removalNoticeMs: 0,
    supportedLevel: newestLevel,
    levelSoakMs: 20_000,
    tickMs,
    historyMs: 3650 * 24 * 3_600_000,
    eventsKeepMs: hasEvents ? 3650 * 24 * 3_600_000 : 0,
    stateHashIntervalEntries: 20,
    slowTicks: hasProductionTicks ? 5 : 10,
    collectTicks: hasProductionTicks ? options['expiry.collectIntervalMs'].default / tickMs : 50,
  };
}
