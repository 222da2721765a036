// SPDX-License-Identifier: Apache-2.0
// Idempotency makes retries safe across leader changes. A client command carries an idempotency key and a fingerprint
// of the request. Every replica stores the command's result under that key, atomically with the command's effects. A
// retry returns the stored result, and a request with the same key but a different fingerprint is rejected. Results are
// grouped into epochs of `idempotency.windowMs`, so that one range delete expires a whole epoch.
import { largeJumpMs } from '../cluster/retention-hold.ts';
import type { ApplyContext } from './commands/base/apply-context.ts';
import { findDedupRow, putDedupRow } from './commands/base/dedup-rows.ts';
import { resultFromDedupRow, encodeDedupRow } from './dedup-row.ts';
import type { DedupCommand } from './dedup-row.ts';
import type { EntryContent } from './entry-codec.ts';
import type { CommandResult } from './results/command-result.ts';
import { idempotencyRangeBefore } from './rows/keys.ts';
import type { ShardState } from './state/shard-state.ts';
import type { StateTx } from './state/state-tx.ts';

const keptAfterJumpMax = 4;

/**
 * Starts a new idempotency epoch once the current one is a full window old. Epochs are identified by their start time
 * rather than by a sequence number, so that the window may change between entries.
 *
 * Two epochs are live at a time, so each result is kept for one to two windows, or longer if the shard is idle. One
 * range delete removes all older epochs. If a crash loses that delete, the next one covers the same range.
 */
export function rotateEpochs(state: ShardState, entry: EntryContent, tx: StateTx): void {
  const current = state.idempotencyEpochs[0];
  const timeMs = state.timeMs + (state.correction?.epochOffsetMs ?? 0);
  if (current === undefined) {
    state.idempotencyEpochs = [timeMs];
  } else if (timeMs - current >= entry.idempotencyWindowMs) {
    // After a clock jump, even the results of older epochs may be only seconds old.
    const isJump = entry.heldAtMs !== undefined && timeMs - current > entry.idempotencyWindowMs + largeJumpMs;
    const kept = state.idempotencyEpochs.slice(0, isJump ? keptAfterJumpMax : 1);
    state.idempotencyEpochs = [timeMs, ...kept];
    tx.droppedRanges.push(idempotencyRangeBefore(tx.scope, Math.min(...kept)));
  }
}

/** Returns the stored result for a retry, or undefined if the shard has none. */
export function findStoredResult(context: ApplyContext, command: DedupCommand): CommandResult | undefined {
  const row = findDedupRow(context, command.dedup);
  return row && resultFromDedupRow(row, command);
}

/**
 * Stores a command's result. Failures are stored too, because a delayed duplicate of a failed request must not succeed
 * later. `redraw` and `lookAgain` are not stored, because they only make the leader propose again and never reach a
 * client.
 */
export function storeResult(context: ApplyContext, command: DedupCommand, result: CommandResult): void {
  if (result.kind === 'redraw' || result.kind === 'lookAgain') return;
  putDedupRow(context, command.dedup, encodeDedupRow(command, result));
}
