// SPDX-License-Identifier: Apache-2.0
// Applies committed log entries to a shard's state machine, deterministically on every replica. For each entry, it
// advances shard time and prefetches the rows that the commands may read. It then applies the commands in order,
// returning the stored result for any command whose idempotency key is already known. Every effect is added to the
// state hash, which detects divergence between replicas.
import { assert, InvariantError } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { recordingEvents } from '../links/events/link-events.ts';
import type { ApplyContext } from './commands/base/apply-context.ts';
import { dedupKeysOf, isMaintenance, specOf } from './commands/table.ts';
import type { Command } from './commands/table.ts';
import { decodeEntry } from './entry-codec.ts';
import type { EntryContent } from './entry-codec.ts';
import { findStoredResult, storeResult, rotateEpochs } from './idempotency.ts';
import type { CommandResult } from './results/command-result.ts';
import { generationKey, idempotencyKey } from './rows/keys.ts';
import { servingStateOf } from './state/resharding-state.ts';
import type { ShardState } from './state/shard-state.ts';
import { recordStateHash } from './state/state-hash-marks.ts';
import { formatStateHash, openStateHash } from './state/state-hash.ts';
import type { StateTx } from './state/state-tx.ts';

/** A committed entry. `data` is empty for a leader's no-op. */
export interface CommittedEntry {
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

/**
 * Applies a committed entry. The outcome depends only on the state, the rows and the entry, so all replicas end up with
 * the same rows. It modifies `state` in place, records the effects in `tx`, and returns one result per command, in
 * order.
 *
 * @throws InvariantError if the entry is out of sequence or cannot be decoded, because the replica cannot safely
 * continue.
 */
export function applyEntry(state: ShardState, entry: CommittedEntry, tx: StateTx): CommandResult[] {
  const results = entry.data.length === 0 ? [] : readAndApply(state, entry, tx);
  advanceApplied(state, entry, tx);
  return results;
}

/** Advances the applied index past an entry without commands, such as a no-op or a configuration change. */
export function advanceApplied(state: ShardState, entry: Omit<CommittedEntry, 'data'>, tx: StateTx): void {
  const { index, term } = entry;
  assert(index === state.appliedIndex + 1, `entry ${index} cannot follow applied index ${state.appliedIndex}`);
  assert(term >= state.appliedTerm, `term ${term} of entry ${index} is below ${state.appliedTerm}`);
  state.appliedIndex = index;
  state.appliedTerm = term;
  recordStateHash(state, tx);
}

/** The links of `createLinks` are decoded lazily, so applying an entry can also throw a DecodeError. */
function readAndApply(state: ShardState, entry: CommittedEntry, tx: StateTx): CommandResult[] {
  try {
    return applyContent(state, decodeEntry(entry.data), { tx, term: entry.term });
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause;
    throw new InvariantError(`entry ${entry.index} of shard ${tx.scope.shard} cannot be read by this version`, {
      cause,
    });
  }
}

function applyContent(
  state: ShardState,
  content: EntryContent,
  { tx, term }: { readonly tx: StateTx; readonly term: number },
): CommandResult[] {
  // Shard time advances only while the shard is serving. In a shard that is not serving, nothing expires and stale
  // reads do not appear fresh.
  if (servingStateOf(state) === 'open') {
    state.timeMs = Math.max(state.timeMs, content.timeMs);
    rotateEpochs(state, content, tx);
  }
  tx.prefetch(keysOf(state, content.commands, tx));
  const hasher = openStateHash(state.stateHash);
  const context = { state, tx, term, hasher, entryTimeMs: content.timeMs, retentionMs: 0, linkExpiryMs: 0 };
  const apply = recordingEvents(content.commands.at(-1), applyCommand);
  const results = content.commands.map((command) => {
    // An earlier command of the entry, such as `open`, may have changed the shard time.
    context.retentionMs = Math.min(state.timeMs, content.heldAtMs ?? Infinity);
    context.linkExpiryMs = content.expiresLinks ? state.timeMs : context.retentionMs;
    return apply(context, command);
  });
  state.stateHash = formatStateHash(hasher);
  return results;
}

function applyCommand(context: ApplyContext, command: Command): CommandResult {
  const spec = specOf(command);
  const servingState = servingStateOf(context.state);
  if (servingState !== 'open' && !isMaintenance(command)) {
    // A closed shard still returns the stored result for a known idempotency key. The result `moved` therefore proves
    // that no earlier attempt was applied here.
    const recalled = servingState === 'closed' && 'dedup' in command ? findStoredResult(context, command) : undefined;
    return recalled ?? { kind: 'moved' };
  }
  if (!('dedup' in command)) return spec.apply(context, command);
  const remembered = findStoredResult(context, command);
  if (remembered !== undefined) return remembered;
  const result = spec.apply(context, command);
  storeResult(context, command, result);
  return result;
}

/** Returns the keys of all rows that the commands may read, so that they can be prefetched from RocksDB in bulk. */
function keysOf(state: ShardState, commands: readonly Command[], { scope }: StateTx): Uint8Array[] {
  const keys: Uint8Array[] = [];
  for (const command of commands) {
    // Events are only written, never read.
    if (command.type === 'recordEvents' || command.type === 'recordRuns') continue;
    for (const key of dedupKeysOf(command))
      for (const epoch of state.idempotencyEpochs) keys.push(idempotencyKey(scope, epoch, key));
    for (const { namespace, suffix } of specOf(command).rows(command))
      for (const { id } of state.generations) keys.push(generationKey(namespace, scope, id, suffix));
  }
  return keys;
}
