// SPDX-License-Identifier: Apache-2.0
// Finds the links and keys that log entries may have changed since the last checkpoint.
import { copyBytes } from '@shortlink/common/bytes.ts';
import { originRowsOf } from '../../../core/links/events/link-events.ts';
import { earlierPlace } from '../../../core/statemachine/commands/events/record-runs.ts';
import { dedupKeysOf, specOf } from '../../../core/statemachine/commands/table.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { RunPlace } from '../../../core/statemachine/rows/event-run.ts';
import type { PointRow } from '../../../core/statemachine/rows/keys.ts';
import { latin1, pointId } from '../../../core/statemachine/rows/point-id.ts';
import type { KvReader } from '../../../ports/kv-engine.ts';
import type { ReplicaKey } from '../../storage/engine-keys.ts';
import { appliedCommands } from '../../storage/log-commands.ts';

/** The keys that a range of log entries may have changed. Their rows must be looked up in a snapshot. */
export interface TouchedRows {
  readonly points: readonly PointRow[];
  /** Keys of idempotency records, without their epochs. */
  readonly dedupKeys: readonly Uint8Array[];
  /** The number of appended messages, by stream name. */
  readonly appended: ReadonlyMap<string, number>;
  /** Set if there may be new event runs, which are then at this place or after it. */
  readonly runsFrom?: RunPlace | undefined;
}

/** The keys of a long range are collected in batches of this size, which limits the memory that a checkpoint needs. */
export const touchedLimits = { batchRows: 200_000 } as const;

/**
 * Yields the keys that the log entries from index `span.after + 1` through `span.index` may have changed, in batches.
 * Ends with undefined if the log does not reach back that far, or if the entries append to too many streams.
 */
export async function* touchedRows(
  reader: KvReader,
  replica: ReplicaKey,
  span: { readonly after: number; readonly index: number },
  yieldThread: () => Promise<void>,
): AsyncGenerator<TouchedRows | undefined> {
  const { batchRows } = touchedLimits;
  const touched = new TouchedSet();
  for (let next = span.after + 1; next <= span.index;) {
    const entries = appliedCommands(reader, replica, next, span.index);
    if (entries === undefined || touched.appended.size > batchRows) return yield undefined;
    for (const commands of entries.commands) {
      if (touched.size >= batchRows) yield touched.takeKeys();
      touched.addAll(commands);
    }
    next += entries.commands.length;
    await yieldThread();
  }
  yield touched;
}

class TouchedSet implements TouchedRows {
  readonly #points = new Map<string, PointRow>();
  readonly #dedupKeys = new Map<string, Uint8Array>();
  readonly appended = new Map<string, number>();
  runsFrom: RunPlace | undefined;

  get size(): number {
    return this.#points.size + this.#dedupKeys.size;
  }

  get points(): readonly PointRow[] {
    return [...this.#points.values()];
  }

  get dedupKeys(): readonly Uint8Array[] {
    return [...this.#dedupKeys.values()];
  }

  /** Removes the keys. Messages are found by counting back from the end of their stream, so they stay for the last batch. */
  takeKeys(): TouchedRows {
    const { points, dedupKeys } = this;
    this.#points.clear();
    this.#dedupKeys.clear();
    return { points, dedupKeys, appended: new Map() };
  }

  addAll(commands: readonly Command[]): void {
    for (const command of commands) {
      // Copy the keys, so that the entry's buffer can be freed.
      for (const point of specOf(command).rows(command))
        this.#points.set(pointId(point), { ...point, suffix: copyBytes(point.suffix) });
      for (const point of originRowsOf(command)) this.#points.set(pointId(point), point);
      if (command.type === 'recordRuns') this.runsFrom = earlierPlace(this.runsFrom, command.from);
      for (const { name, count } of specOf(command).appends?.(command) ?? [])
        this.appended.set(name, (this.appended.get(name) ?? 0) + count);
      for (const key of dedupKeysOf(command)) this.#dedupKeys.set(latin1(key), copyBytes(key));
    }
  }
}
