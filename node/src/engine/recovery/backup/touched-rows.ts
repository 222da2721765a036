// SPDX-License-Identifier: Apache-2.0
// Finds the links and keys that log entries may have changed since the last checkpoint.
import { copyBytes } from '@shortlink/common/bytes.ts';
import { dedupKeysOf, specOf } from '../../../core/statemachine/commands/table.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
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
}

/** Above this many changed rows, a full checkpoint is cheaper than looking up each one. */
export const touchedMaxRows = 200_000;

/**
 * Returns the keys that the log entries from index `span.after + 1` through `span.index` may have changed. Returns
 * undefined if the log does not reach back that far, or if there are too many keys.
 */
export async function touchedRows(
  reader: KvReader,
  replica: ReplicaKey,
  span: { readonly after: number; readonly index: number },
  yieldThread: () => Promise<void>,
): Promise<TouchedRows | undefined> {
  const touched = new TouchedSet();
  for (let next = span.after + 1; next <= span.index;) {
    const entries = appliedCommands(reader, replica, next, span.index);
    if (entries === undefined) return undefined;
    for (const commands of entries.commands) touched.addAll(commands);
    next += entries.commands.length;
    if (touched.size > touchedMaxRows) return undefined;
    await yieldThread();
  }
  return touched;
}

class TouchedSet implements TouchedRows {
  readonly #points = new Map<string, PointRow>();
  readonly #dedupKeys = new Map<string, Uint8Array>();
  readonly appended = new Map<string, number>();

  get size(): number {
    return this.#points.size + this.#dedupKeys.size;
  }

  get points(): readonly PointRow[] {
    return [...this.#points.values()];
  }

  get dedupKeys(): readonly Uint8Array[] {
    return [...this.#dedupKeys.values()];
  }

  addAll(commands: readonly Command[]): void {
    for (const command of commands) {
      // Copy the keys, so that the entry's buffer can be freed.
      for (const point of specOf(command).rows(command))
        this.#points.set(pointId(point), { ...point, suffix: copyBytes(point.suffix) });
      for (const { name, count } of specOf(command).appends?.(command) ?? [])
        this.appended.set(name, (this.appended.get(name) ?? 0) + count);
      for (const key of dedupKeysOf(command)) this.#dedupKeys.set(latin1(key), copyBytes(key));
    }
  }
}
