// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { runsOf } from '../../lifecycle/chunk-set.ts';
import type { ChunkRun } from '../../lifecycle/chunk-set.ts';
import { chunkFormat } from '../../lifecycle/testing/chunk-format.ts';
import type { CollectExpired } from '../../links/commands/collect-expired.ts';
import { findExpired } from '../../links/find-expired.ts';
import { applyEntry } from '../apply.ts';
import type { CommittedEntry } from '../apply.ts';
import { planColdCheck } from '../cold-check.ts';
import type { Command } from '../commands/table.ts';
import { encodeEntry } from '../entry-codec.ts';
import { ColdOverlay, coldRoundsMax } from '../reads/base/cold-overlay.ts';
import type { ReadOp, ReadResult } from '../reads/base/reads.ts';
import { executeRead } from '../reads/execute-read.ts';
import { readChunks } from '../reads/read-lifecycle.ts';
import type { CommandResult } from '../results/command-result.ts';
import { generationKey, namespaces, shardStateKey } from '../rows/keys.ts';
import type { ShardScope } from '../rows/keys.ts';
import { encodeShardState, initialShardState } from '../state/shard-state.ts';
import type { ShardState } from '../state/shard-state.ts';
import { StateTx } from '../state/state-tx.ts';
import { MemoryChunks } from './memory-chunks.ts';
import { MemoryState } from './memory-state.ts';

export const testWindowMs = 10_000;

/** An in-memory replica of a shard, with a minimal version of the engine code that drives the state machine. */
export class TestShard {
  readonly scope: ShardScope;
  readonly state: ShardState;
  readonly memory = new MemoryState();
  readonly cold = new MemoryChunks();
  timeMs = 1000;
  windowMs = testWindowMs;

  constructor(slot = 1, state: ShardState = initialShardState()) {
    this.scope = { shard: 1, slot };
    this.state = state;
  }

  /** Returns the next entry without applying it. */
  entry(...commands: readonly Command[]): CommittedEntry {
    const { timeMs, windowMs } = this;
    const data = encodeEntry({ timeMs, idempotencyWindowMs: windowMs, commands });
    return { index: this.state.appliedIndex + 1, term: 1, data };
  }

  /** Applies entries in one batch. */
  applyEntries(entries: readonly CommittedEntry[]): CommandResult[] {
    const tx = new StateTx(this.memory, this.scope);
    const results = entries.flatMap((entry) => applyEntry(this.state, entry, tx));
    this.memory.commit(tx);
    return results;
  }

  /** Applies one entry with several commands. */
  applyAll(...commands: readonly Command[]): CommandResult[] {
    return this.applyEntries([this.entry(...commands)]);
  }

  apply(command: Command): CommandResult {
    return defined(this.applyAll(command)[0], 'result');
  }

  /**
   * Executes a read at `timeMs`, which defaults to the shard's time. Pass a later time to simulate the reader's clock.
   */
  read(operation: ReadOp, timeMs = this.state.timeMs): ReadResult {
    if (operation.type === 'lifecycle') this.memory.put(shardStateKey(this.scope), encodeShardState(this.state));
    const cold = this.state.chunkSetVersion === 0 ? undefined : new ColdOverlay();
    for (let round = 0; round <= coldRoundsMax; round++) {
      const result = executeRead(operation, {
        reader: this.memory,
        ...this.scope,
        state: { ...this.state, timeMs },
        cold,
      });
      const missing = cold?.missing ?? [];
      if (missing.length === 0) return result;
      cold?.add(
        missing,
        missing.map((need) => this.cold.response(this.runs(), need)),
      );
    }
    throw new Error('the read does not terminate');
  }

  /** Returns the chunk set as readers see it. */
  runs(): ChunkRun[] {
    return runsOf(readChunks(this.memory, this.scope));
  }

  /** Adds the result of the cold check to the command. A leader does this once the shard has chunks. */
  coldChecked<Checked extends Command>(command: Checked): Checked {
    const { chunkSetVersion, generations } = this.state;
    if (chunkSetVersion === 0) return command;
    // This cold check does not generate replacement codes. If a generated code already exists in a chunk, the state
    // machine treats the code as taken.
    const check = planColdCheck([command], { reader: this.memory, scope: this.scope, generations }, false);
    const found = check.needs.map((need) => this.cold.response(this.runs(), need));
    return defined(check.complete(found, chunkSetVersion)[0], 'checked command') as Checked;
  }

  /** Returns the codes whose newest rows are in chunks. */
  coldLinks(): string[] {
    const isHot = (suffix: Uint8Array): boolean =>
      this.state.generations.some(
        ({ id }) => this.memory.get(generationKey(namespaces.link, this.scope, id, suffix)) !== undefined,
      );
    return this.cold
      .suffixes(this.runs(), namespaces.link)
      .filter((suffix) => !isHot(suffix))
      .map(fromUtf8);
  }

  findExpired(nowMs: number, limit = 100): CollectExpired[] {
    return findExpired({ reader: this.memory, ...this.scope, state: this.state, nowMs, limit });
  }

  /** Seals the active generation unless it is empty. A leader does this when the generation is large enough. */
  seal(): void {
    const { id } = defined(this.state.generations[0], 'active generation');
    this.apply({ type: 'seal', generation: id, format: chunkFormat });
  }
}
