// SPDX-License-Identifier: Apache-2.0
// Finds the rows in which stored states differ. Most rows are in chunks that all states have, and those cannot cause a
// difference. Only the other objects are therefore scanned, and the common ones are asked for the keys that this finds.
import { defined } from '@shortlink/common/assert.ts';
import { concatBytes, emptyBytes, equalBytes, utf8 } from '@shortlink/common/bytes.ts';
import { alignRows, overlaps, prefixOf, tableRows } from './state-rows.ts';
import type { AlignedRow, Span, StateRows, Table } from './state-rows.ts';
import { digestOf, newerValue, RowLookup } from './stored-rows.ts';
import type { Source } from './stored-rows.ts';

/**
 * Yields the IDs for which a later state has a row that the first state lacks, or has with another value. The values
 * are those of all tables of the first state, followed by those of the second, and so on.
 * @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError
 */
export async function* differingRows(
  states: readonly StateRows[],
  tables: readonly Table[],
  span: Span,
): AsyncGenerator<readonly AlignedRow[]> {
  const common = commonSources(states, span);
  const digests = new Set(common.map(digestOf));
  const inputs = states.flatMap((state) => {
    const own = state.map((shard) => ({
      ...shard,
      sources: shard.sources.filter((source) => !digests.has(digestOf(source))),
    }));
    return tables.map((table) => tableRows(own, table, span));
  });
  const lookup = new RowLookup(common);
  const differsAt = ({ values }: AlignedRow, i: number): boolean =>
    !equalBytes(values[i] ?? emptyBytes, values[i % tables.length] ?? emptyBytes);
  for await (const rows of alignRows(inputs)) {
    const differing = rows.filter((row) => row.values.some((_, i) => differsAt(row, i)));
    const candidates = common.length === 0 ? differing : await withRowsOf(lookup, tables, differing);
    yield candidates.filter((row) => row.values.some((value, i) => value !== undefined && differsAt(row, i)));
  }
}

/** Returns the objects that belong to every shard that overlaps the span. */
function commonSources(states: readonly StateRows[], span: Span): readonly Source[] {
  const [first, ...others] = states.flat().filter((one) => overlaps(one, span));
  const digests = others.map(({ sources }) => new Set(sources.map(digestOf)));
  return first?.sources.filter((source) => digests.every((some) => some.has(digestOf(source)))) ?? [];
}

/** Adds the rows of the common objects to each state that has no newer ones. */
async function withRowsOf(
  lookup: RowLookup,
  tables: readonly Table[],
  rows: readonly AlignedRow[],
): Promise<readonly AlignedRow[]> {
  const keys = rows.flatMap(({ id }) => tables.map((table) => concatBytes(prefixOf(table), utf8(id))));
  const found = await lookup.get(keys);
  return rows.map(({ id, values }, row) => ({
    id,
    values: values.map((value, input) => {
      const at = row * tables.length + (input % tables.length);
      return newerValue(defined(keys[at], 'the key of a row'), value, found[at]);
    }),
  }));
}
