// SPDX-License-Identifier: Apache-2.0
import { concatBytes, copyBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { RetainedRows } from '../../core/chunk/rows/retained-rows.ts';
import { freedRowsMax } from '../../core/statemachine/commands/streams/free-rows.ts';
import type { FreeRows } from '../../core/statemachine/commands/streams/free-rows.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { keyAfterBatches, placeOfStreamRow } from '../../core/statemachine/rows/stream-keys.ts';
import { hotScan } from '../../core/statemachine/state/generations.ts';
import type { HotTier } from '../../core/statemachine/state/generations.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';

/** Small, because the rest of a page is read in vain once a stream turns out to be kept. */
const pageSize = { limit: 25, maxBytes: 25 * 1024 };
const stepMaxBytes = limits.rangePageMaxBytes;
const namespace = Uint8Array.of(namespaces.stream);

interface Round {
  gte: Uint8Array;
  /** Judges by shard time. The clock must not free rows: an entry with an earlier time may still raise a limit. */
  readonly lasting: RetainedRows;
  /** Judges by `beganMs`, the time of the leader's clock. */
  readonly lastingByClock: RetainedRows;
  readonly beganMs: number;
}

/** What a step has come across so far. */
interface Findings {
  readonly keys: Uint8Array[];
  rows: number;
  bytes: number;
  /** Some row stays only because shard time is behind the clock. */
  waitsForTime: boolean;
}

/** Looks through the streams of a shard without an object store, a step at a time, for the rows that a merge of chunks would drop. */
export class StreamSweep {
  /** Undefined between two rounds. */
  #round: Round | undefined;
  #hasFound = false;

  /** True while the next step is likely to find such rows, too. */
  get isBusy(): boolean {
    return this.#round !== undefined && this.#hasFound;
  }

  /** Begins a round, unless one is under way. */
  begin(shardTimeMs: number, nowMs: number): void {
    this.#round ??= {
      gte: emptyBytes,
      lasting: new RetainedRows(shardTimeMs),
      lastingByClock: new RetainedRows(nowMs),
      beganMs: nowMs,
    };
  }

  /** Returns what is to be done about the next rows. A command without keys moves the time of an idle shard, for the next round. */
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

/** Takes a round one page further, and returns whether there are more. */
function readPage(tier: HotTier, round: Round, found: Findings, isIdle: boolean): boolean {
  const { rows, more } = hotScan(tier, namespaces.stream, { gte: round.gte, lt: undefined, ...pageSize });
  for (const { key, value } of rows) {
    const row = { key: concatBytes(namespace, key), value };
    if (round.lasting.remainderOf(row) === undefined) found.keys.push(key);
    else if (isIdle && round.lastingByClock.remainderOf(row) === undefined) found.waitsForTime = true;
    found.rows++;
    found.bytes += key.length + value.length;
  }
  const last = more ? rows.at(-1) : undefined;
  if (last !== undefined) round.gte = copyBytes(nextKey(last.key, last.key !== found.keys.at(-1)));
  return last !== undefined;
}

/** After a batch that is kept, all others of its stream are. */
function nextKey(key: Uint8Array, isKept: boolean): Uint8Array {
  const place = placeOfStreamRow(key);
  return isKept && place?.kind === 'batch' ? keyAfterBatches(place) : keyAfter(key);
}
