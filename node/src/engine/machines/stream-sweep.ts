// SPDX-License-Identifier: Apache-2.0
import { concatBytes, copyBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { RetainedRows } from '../../core/chunk/rows/retained-rows.ts';
import { isFuture } from '../../core/cluster/retention-hold.ts';
import { freedRowsMax } from '../../core/statemachine/commands/streams/free-rows.ts';
import type { FreeRows } from '../../core/statemachine/commands/streams/free-rows.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { keyAfterBatches, parseStreamKey } from '../../core/statemachine/rows/stream-keys.ts';
import { hotScan } from '../../core/statemachine/state/generations.ts';
import type { HotTier } from '../../core/statemachine/state/generations.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';

/** Pages are small, because the rest of a page is discarded once a retained message batch is found. */
const pageSize = { limit: 25, maxBytes: 25 * 1024 };
const stepMaxBytes = limits.rangePageMaxBytes;
const namespace = Uint8Array.of(namespaces.stream);

interface Round {
  gte: Uint8Array;
  /**
   * The rows that are retained according to shard time. The wall clock must not be used to free rows, because a log
   * entry with a timestamp earlier than the wall clock may still extend the retention of those rows.
   */
  readonly retained: RetainedRows;
  /** The rows that are retained according to the leader's wall clock at `beganMs`. */
  readonly retainedByClock: RetainedRows;
  readonly beganMs: number;
}

/** The results of the current step. */
interface Findings {
  readonly keys: Uint8Array[];
  rows: number;
  bytes: number;
  /** Whether a row is retained only because shard time lags the wall clock. */
  waitsForTime: boolean;
}

/**
 * Finds obsolete stream rows by scanning a shard incrementally. It is needed only without an object store, because
 * chunk merges otherwise drop these rows.
 */
export class StreamSweep {
  /** Undefined between rounds. */
  #round: Round | undefined;
  #hasFound = false;

  /** True if the next step is likely to find more obsolete rows. */
  get isBusy(): boolean {
    return this.#round !== undefined && this.#hasFound;
  }

  /** Cancels a round that began before the clock was set back. */
  cancelIfAhead(nowMs: number): void {
    if (isFuture(this.#round?.beganMs ?? 0, nowMs)) this.#round = undefined;
  }

  /** Starts a round unless one is in progress. */
  begin(shardTimeMs: number, nowMs: number): void {
    this.#round ??= {
      gte: emptyBytes,
      retained: new RetainedRows(shardTimeMs),
      retainedByClock: new RetainedRows(nowMs),
      beganMs: nowMs,
    };
  }

  /**
   * Returns the commands that free the next obsolete rows. A command without keys only advances an idle shard's time,
   * so that the next round can free the rows that have expired by then.
   */
  step(store: Omit<HotTier, 'generations'>, { generations, revision, timeMs }: ShardState): readonly FreeRows[] {
    const round = this.#round;
    if (round === undefined) return [];
    const found: Findings = { keys: [], rows: 0, bytes: 0, waitsForTime: false };
    let more = true;
    while (more && found.rows + pageSize.limit <= freedRowsMax && found.bytes < stepMaxBytes)
      more = readPage({ ...store, generations }, round, found, timeMs < round.beganMs);
    if (!more) this.#round = undefined;
    this.#hasFound = found.keys.length > 0;
    return this.#hasFound || found.waitsForTime ? [{ type: 'freeRows', keys: found.keys, revision }] : [];
  }
}

/** Scans one page and returns whether more remain. */
function readPage(tier: HotTier, round: Round, found: Findings, isIdle: boolean): boolean {
  const { rows, more } = hotScan(tier, namespaces.stream, { gte: round.gte, lt: undefined, ...pageSize });
  for (const { key, value } of rows) {
    const row = { key: concatBytes(namespace, key), value };
    if (round.retained.remainderOf(row) === undefined) found.keys.push(key);
    else if (isIdle && round.retainedByClock.remainderOf(row) === undefined) found.waitsForTime = true;
    found.rows++;
    found.bytes += key.length + value.length;
  }
  const last = more ? rows.at(-1) : undefined;
  if (last !== undefined) round.gte = copyBytes(nextKey(last.key, last.key !== found.keys.at(-1)));
  return last !== undefined;
}

/**
 * Returns the next key to scan. It skips the rest of a stream after a retained batch, because all later batches are
 * retained too.
 */
function nextKey(key: Uint8Array, isKept: boolean): Uint8Array {
  const place = parseStreamKey(key);
  return isKept && place?.kind === 'batch' ? keyAfterBatches(place) : keyAfter(key);
}
