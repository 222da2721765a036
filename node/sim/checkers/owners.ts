// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import { findShard } from '../../src/core/cluster/cluster-map.ts';
import type { ClusterMap, ShardInfo } from '../../src/core/cluster/cluster-map.ts';
import type { Entry } from '../../src/core/raft/model/types.ts';
import type { Command } from '../../src/core/statemachine/commands/table.ts';
import { decodeEntry } from '../../src/core/statemachine/entry-codec.ts';
import { inRange } from '../../src/core/statemachine/rows/routing-range.ts';
import type { TurnWork } from '../../src/engine/host/turn-work.ts';
import type { Violations } from './violations.ts';

interface ShardHistory {
  readonly info: ShardInfo;
  /** The highest applied index among the replicas. */
  appliedIndex: number;
  isOpen: boolean;
}

/** A split or merge command that has already been applied. A slow network might deliver it again. */
export interface SentCommand {
  readonly shard: ShardId;
  readonly command: Command;
}

const reshardingCommands: readonly Command['type'][] = [
  'inherit',
  'close',
  'reopen',
  'open',
  'pin',
  'divide',
  'divided',
];
const rememberedCommands = 60;

/** Checks that no two open shards ever overlap (SP-I1), and observes the steps of splits and merges. */
export class OwnerChecker {
  /** The most recent split and merge commands. */
  readonly sent: SentCommand[] = [];
  /** Called when a shard closes. */
  onClose: () => void = () => {};
  readonly #violations: Violations;
  readonly #shards = new Map<ShardId, ShardHistory>();

  constructor(violations: Violations) {
    this.#violations = violations;
  }

  /** Returns a shard's key range. This works for every shard that has ever applied an entry. */
  infoOf(shard: ShardId): ShardInfo | undefined {
    return this.#shards.get(shard)?.info;
  }

  applied({ applies }: Pick<TurnWork, 'applies'>, map: ClusterMap | undefined): void {
    for (const { replica, entries } of applies) {
      const { shard, machine } = replica;
      const info = findShard(map, shard);
      if (info === undefined) continue;
      const history = this.#shards.get(shard) ?? { info, appliedIndex: 0, isOpen: false };
      this.#shards.set(shard, history);
      if (machine.appliedIndex <= history.appliedIndex) continue;
      const wasOpen = history.isOpen;
      if (!wasOpen || !machine.isOpen || map?.succession !== undefined)
        this.#remember(
          shard,
          entries.filter(({ index }) => index > history.appliedIndex),
        );
      history.appliedIndex = machine.appliedIndex;
      history.isOpen = machine.isOpen;
      if (wasOpen && !machine.isOpen) this.onClose();
      if (!wasOpen && machine.isOpen) this.#checkAlone(info);
    }
  }

  #remember(shard: ShardId, entries: readonly Entry[]): void {
    for (const { type, data } of entries) {
      if (type !== 'normal' || data.length === 0) continue;
      for (const command of decodeEntry(data).commands)
        if (reshardingCommands.includes(command.type)) this.sent.push({ shard, command });
    }
    this.sent.splice(0, Math.max(0, this.sent.length - rememberedCommands));
  }

  #checkAlone(opened: ShardInfo): void {
    for (const { info, isOpen } of this.#shards.values())
      if (isOpen && info.id !== opened.id && (inRange(info, opened.start) || inRange(opened, info.start)))
        this.#violations.add('one owner', `shard ${opened.id} opens while shard ${info.id} serves the same keys`);
  }
}
