// SPDX-License-Identifier: Apache-2.0
import { concatBytes, copyBytes, emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { LastingRows } from '../../core/chunk/rows/lasting-rows.ts';
import { freedRowsMax } from '../../core/statemachine/commands/streams/free-rows.ts';
import type { FreeRows } from '../../core/statemachine/commands/streams/free-rows.ts';
import { namespaces } from '../../core/statemachine/rows/keys.ts';
import { keyAfterBatches, placeOfStreamRow } from '../../core/statemachine/rows/stream-keys.ts';
import { hotScan } from '../../core/statemachine/state/generations.ts';
import type { HotTier } from '../../core/statemachine/state/generations.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';

const pageSize = { limit: freedRowsMax, maxBytes: limits.rangePageMaxBytes };
const namespace = Uint8Array.of(namespaces.stream);

/** Looks through the streams of a shard without an object store, a page at a time, for the rows that a merge of chunks would drop. */
export class StreamSweep {
  /** Undefined between two rounds. */
  #round: { readonly gte: Uint8Array; readonly lasting: LastingRows } | undefined;
  #hasFound = false;

  /** True while the next page is likely to have such rows, too. */
  get isBusy(): boolean {
    return this.#round !== undefined && this.#hasFound;
  }

  /** Begins a round, unless one is under way. */
  begin(shardTimeMs: number): void {
    this.#round ??= { gte: emptyBytes, lasting: new LastingRows(shardTimeMs) };
  }

  /** Returns what is to be done about the next page. */
  step(store: Omit<HotTier, 'generations'>, { generations, revision }: ShardState): readonly FreeRows[] {
    if (this.#round === undefined) return [];
    const { gte, lasting } = this.#round;
    const { rows, more } = hotScan({ ...store, generations }, namespaces.stream, { gte, lt: undefined, ...pageSize });
    const gone = rows.filter(({ key, value }) => !lasting.remainderOf({ key: concatBytes(namespace, key), value }));
    const last = more ? rows.at(-1) : undefined;
    this.#round = last && { gte: copyBytes(nextKey(last.key, last !== gone.at(-1))), lasting };
    this.#hasFound = gone.length > 0;
    return this.#hasFound ? [{ type: 'freeRows', keys: gone.map(({ key }) => key), revision }] : [];
  }
}

/** After a batch that is kept, all others of its stream are. */
function nextKey(key: Uint8Array, isKept: boolean): Uint8Array {
  const place = placeOfStreamRow(key);
  return isKept && place?.kind === 'batch' ? keyAfterBatches(place) : keyAfter(key);
}
