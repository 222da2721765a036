// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { findShard, levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { KvEngine } from '../../ports/kv-engine.ts';
import type { Shortage } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { LinkVersions } from '../contract/link-versions.ts';
import type { ShardSignal } from '../contract/shard-signal.ts';
import type { HistoryFindings } from './history-rejection.ts';
import type { Machine } from './machine.ts';
import { MetaMachine } from './meta-machine.ts';
import { ShardMachine } from './shard-machine.ts';

export interface MachineOptions {
  readonly kv: KvEngine;
  readonly random: Random;
  readonly observer: EngineObserver;
  readonly linkVersions: LinkVersions;
  readonly pulse: ShardSignal;
  /** Reports the kind of writes for which a shard's disks lack space. */
  readonly diskSpace: { of(shard: ShardId): Shortage | undefined };
  readonly settings: Pick<
    EngineConfig,
    | 'idempotencyWindowMs'
    | 'historyMs'
    | 'unambiguousCodes'
    | 'eventsKeepMs'
    | 'holdLinksAfterMs'
    | 'stateHashIntervalEntries'
    | 'maxHotBytes'
  >;
  readonly map: () => ClusterMap | undefined;
  /** Defers a callback, so that the batch from `apply` is written before the notifications from `apply` are handled. */
  readonly soon: (run: () => void) => void;
  /** Called when the meta group changes the cluster map. */
  readonly onMap: (map: ClusterMap) => void;
  readonly history: () => HistoryFindings;
  /** Called when a local replica's state has diverged from its leader's. */
  readonly onDiverged: (shard: ShardId) => void;
}

const fullEvents = {
  streams: { disk: 'messageWithoutDisk', hotTier: 'messageWithoutHotTier' },
  counts: { disk: 'countWithoutDisk', hotTier: 'countWithoutHotTier' },
  rows: { disk: 'rowWithoutDisk', hotTier: 'rowWithoutHotTier' },
} as const;

/** Opens the state machine of a shard over the rows of a slot. */
export type OpenMachine = (shard: ShardId, slot: number) => Machine;

/** Returns the function that opens the state machines of a node. */
export function machineOpener(options: MachineOptions): OpenMachine {
  const { kv, random, observer, linkVersions, pulse, diskSpace, settings, soon } = options;
  return (shard, slot) => {
    if (shard === metaShardId) return new MetaMachine(kv, slot, (map) => soon(() => options.onMap(map)));
    return new ShardMachine({
      kv,
      scope: { shard, slot },
      random,
      map: options.map,
      range: () => findShard(options.map(), shard),
      linkVersions,
      pulse,
      level: () => levelOf(options.map()),
      idempotencyWindowMs: settings.idempotencyWindowMs,
      historyMs: settings.historyMs,
      unambiguousCodes: settings.unambiguousCodes,
      holdLinksAfterMs: settings.holdLinksAfterMs,
      eventsKeepMs: settings.eventsKeepMs,
      stateHashIntervalEntries: settings.stateHashIntervalEntries,
      maxHotBytes: settings.maxHotBytes,
      history: options.history,
      shortage: () => diskSpace.of(shard),
      onFull: (adds, { full }) => observer.count(fullEvents[adds][full]),
      onStateHashMismatch: (index) => {
        observer.count('stateHashMismatch');
        observer.log('error', 'replica state diverged from the leader’s; this replica has stopped serving', {
          shard,
          index,
        });
        soon(() => options.onDiverged(shard));
      },
    });
  };
}
