// SPDX-License-Identifier: Apache-2.0
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { decodeLinkRow } from '../../src/core/links/rows/link-row.ts';
import { specOf } from '../../src/core/statemachine/commands/table.ts';
import { decodeEntry } from '../../src/core/statemachine/entry-codec.ts';
import { namespaces, shardStateKey } from '../../src/core/statemachine/rows/keys.ts';
import type { PointRow } from '../../src/core/statemachine/rows/keys.ts';
import { decodeKvValue } from '../../src/core/statemachine/rows/kv-row.ts';
import { pointId } from '../../src/core/statemachine/rows/point-id.ts';
import { hotGet } from '../../src/core/statemachine/state/generations.ts';
import { decodeShardState } from '../../src/core/statemachine/state/shard-state.ts';
import type { TurnWork } from '../../src/engine/host/turn-work.ts';
import { ShardMachine } from '../../src/engine/machines/shard-machine.ts';
import { stateReader } from '../../src/engine/storage/state-reader.ts';
import type { KvReader } from '../../src/ports/kv-engine.ts';

interface Value {
  /** The row changed at some log index between `from` and `index`, so its value within that interval is unknown. */
  readonly from: number;
  readonly index: number;
  /** The URL of a link or the value of a key; undefined when there is none. */
  readonly text: string | undefined;
}

interface ShardTimeline {
  lastIndex: number;
  /** The rows that each entry affects, keyed by entry index. Only entries after `lastIndex` are included. */
  readonly named: Map<number, readonly PointRow[]>;
  readonly valuesByPoint: Map<string, Value[]>;
}

/**
 * Records the value of each link and key at each log index of its shard. The values come from the first replica that
 * applies the entries. The simulator checks watch events against these values.
 */
export class StateTimeline {
  readonly #shards = new Map<ShardId, ShardTimeline>();

  /**
   * Records the rows that a turn's entries affect. Call this before the entries are applied, because the process may
   * crash during the write and restart with the entries already applied.
   */
  applying({ applies }: Pick<TurnWork, 'applies'>): void {
    for (const { replica, entries } of applies) {
      const first = entries[0];
      if (first === undefined || !(replica.machine instanceof ShardMachine)) continue;
      const shard: ShardTimeline = this.#shards.get(replica.shard) ?? {
        lastIndex: first.index - 1,
        named: new Map(),
        valuesByPoint: new Map(),
      };
      this.#shards.set(replica.shard, shard);
      for (const { type, data, index } of entries) {
        if (type !== 'normal' || data.length === 0 || index <= shard.lastIndex) continue;
        shard.named.set(
          index,
          decodeEntry(data).commands.flatMap((command) => specOf(command).rows(command)),
        );
      }
    }
  }

  /** Call after a turn has applied its entries. */
  applied({ applies }: Pick<TurnWork, 'applies'>, store: KvReader): void {
    for (const { replica, entries } of applies) {
      const shard = this.#shards.get(replica.shard);
      const last = entries.at(-1);
      if (shard === undefined || last === undefined || !(replica.machine instanceof ShardMachine)) continue;
      if (last.index <= shard.lastIndex) continue;
      const scope = { shard: replica.shard, slot: replica.machine.slot };
      const state = store.get('state', shardStateKey(scope));
      if (state === undefined) continue;
      const { generations, chunkSetVersion } = decodeShardState(state);
      const tier = { reader: stateReader(store), scope, generations };
      const changed = new Map<string, { readonly point: PointRow; readonly from: number }>();
      for (let index = shard.lastIndex + 1; index <= last.index; index++) {
        for (const point of shard.named.get(index) ?? [])
          if (!changed.has(pointId(point))) changed.set(pointId(point), { point, from: index });
        shard.named.delete(index);
      }
      for (const [id, { point, from }] of changed) {
        const row = hotGet(tier, point.namespace, point.suffix);
        // Once the shard has chunks, a delete leaves a tombstone. A row that is missing from the hot tier must
        // therefore be an unchanged cold row. This means that the command's condition failed.
        if (row === undefined && chunkSetVersion > 0) continue;
        const values = shard.valuesByPoint.get(id) ?? [];
        values.push({ from, index: last.index, text: textOf(point, row) });
        shard.valuesByPoint.set(id, values);
      }
      shard.lastIndex = last.index;
    }
  }

  /** Returns a shard's values at an index, by row ID. Values that cannot be determined are marked `isUnknown`. */
  stateAt(shard: ShardId, index: number): Map<string, string | undefined | { readonly isUnknown: true }> {
    const state = new Map<string, string | undefined | { readonly isUnknown: true }>();
    for (const [id, values] of this.#shards.get(shard)?.valuesByPoint ?? []) {
      const isUnknown = values.some((value) => value.from <= index && index < value.index);
      const latest = values.findLast((value) => value.index <= index);
      if (isUnknown || latest !== undefined) state.set(id, isUnknown ? { isUnknown } : latest?.text);
    }
    return state;
  }
}

function textOf({ namespace, suffix }: PointRow, row: Uint8Array | undefined): string | undefined {
  if (row === undefined) return undefined;
  if (namespace === namespaces.link) {
    const link = decodeLinkRow(fromUtf8(suffix), row);
    return link.kind === 'live' ? link.link.url : undefined;
  }
  const { value } = decodeKvValue(row);
  return namespace === namespaces.kv && value !== undefined ? fromUtf8(value) : undefined;
}
