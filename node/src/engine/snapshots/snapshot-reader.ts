// SPDX-License-Identifier: Apache-2.0
import { shardPrefixRanges } from '../../core/statemachine/rows/keys.ts';
import type { ShardScope } from '../../core/statemachine/rows/keys.ts';
import type { Cursor, KvReader, Row } from '../../ports/kv-engine.ts';
import { encodeEndPart, encodeRowsPart } from './snapshot-codec.ts';

/** Bytes of the rows in one part; a larger row has a part of its own. */
const partTargetBytes = 256 * 1024;
/** A page is small, because all its rows are in memory and each may have the largest value that is allowed. */
const pageRows = 64;

/** Reads the rows of a replica for a Raft snapshot, as they are when this is constructed. Later writes do not show. */
export class SnapshotReader {
  readonly #cursors: Cursor[];
  #page: readonly Row[] = [];
  #position = 0;
  #rowCount = 0;
  #ended = false;

  constructor(kv: KvReader, scope: ShardScope) {
    this.#cursors = shardPrefixRanges(scope.shard, scope.slot).map((range) => kv.cursor('state', range));
  }

  /** Returns the next part; undefined after the last one. */
  next(): Uint8Array | undefined {
    const rows: Row[] = [];
    let bytes = 0;
    for (let row = this.#peek(); row !== undefined; row = this.#peek()) {
      bytes += row.key.length + row.value.length;
      if (rows.length > 0 && bytes > partTargetBytes) break;
      rows.push(row);
      this.#position++;
    }
    if (rows.length > 0) {
      this.#rowCount += rows.length;
      return encodeRowsPart(rows);
    }
    if (this.#ended) return undefined;
    this.#ended = true;
    return encodeEndPart(this.#rowCount);
  }

  close(): void {
    for (const cursor of this.#cursors.splice(0)) cursor.close();
  }

  #peek(): Row | undefined {
    while (this.#position >= this.#page.length) {
      const cursor = this.#cursors[0];
      if (cursor === undefined) return undefined;
      this.#page = cursor.next(pageRows);
      this.#position = 0;
      if (this.#page.length > 0) break;
      cursor.close();
      this.#cursors.shift();
    }
    return this.#page[this.#position];
  }
}
