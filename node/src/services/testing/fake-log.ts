// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { crc32c } from '@shortlink/common/crc32c.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { ChangeLog, Changes } from '../../core/statemachine/reads/base/change-log.ts';
import { ChangedPoints } from '../../core/statemachine/reads/changed-points.ts';
import type { HotTier } from '../../core/statemachine/state/generations.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';

/** The log of a fake shard, which records each entry's changes. */
export class FakeLog implements ChangeLog {
  readonly #entries = new Map<number, readonly Command[]>();
  #tier: HotTier | undefined;
  #state: Pick<ShardState, 'appliedIndex' | 'revision'> = { appliedIndex: 0, revision: 0 };
  #cutIndex = 0;
  /** The maximum number of entries that one call of `after` covers. */
  pageEntries = 3;

  add(state: ShardState, commands: readonly Command[], tier: HotTier): void {
    this.#state = state;
    this.#tier = tier;
    this.#entries.set(state.appliedIndex, commands);
  }

  /** Simulates compaction of all existing entries. */
  cut(): void {
    this.#cutIndex = this.#state.appliedIndex;
  }

  entries(from: number, to: number): (readonly Command[])[] | undefined {
    if (from <= this.#cutIndex) return undefined;
    const length = Math.min(this.pageEntries, to - from + 1);
    return Array.from({ length }, (_, i) => this.#entries.get(from + i) ?? []);
  }

  checksumAt(index: number): number | undefined {
    const commands = index > this.#cutIndex ? this.#entries.get(index) : undefined;
    return commands && crc32c(utf8(JSON.stringify(commands[0] ?? [])));
  }

  after(index: number | undefined, withOwners: boolean): Changes {
    const { appliedIndex, revision } = this.#state;
    const from = index ?? appliedIndex;
    if (from < this.#cutIndex) return { index: appliedIndex, revision, isWhole: true, points: undefined };
    const to = Math.min(appliedIndex, from + this.pageEntries);
    const indexes = Array.from({ length: Math.max(0, to - from) }, (_, i) => from + 1 + i);
    const points = new ChangedPoints(withOwners);
    for (const at of indexes) points.add(this.#entries.get(at) ?? []);
    // In the fake, each entry is applied before the next one is proposed. As a result, `ownersNote` always records all
    // link owners.
    const found = this.#tier === undefined ? [] : points.list(this.#tier, () => []);
    return { index: to, revision, isWhole: to === appliedIndex, points: found };
  }
}
