// SPDX-License-Identifier: Apache-2.0
// Programs write words such as `null` and `nan` into the empty cells of a table, but these words are valid codes too.
// Codes are unique, so a word that repeats in the first rows is a marker, and any other is a code. Both are reported.
import { isNullLiteral } from '../model/cells.ts';
import { excerpt } from '../model/source.ts';
import type { Mapping } from './columns.ts';

/** Returns the markers that occur more than once in the columns that name links. */
export function repeatedMarkers(rows: readonly (readonly string[])[], { code, shortUrl }: Mapping): readonly string[] {
  return [code, shortUrl].flatMap((index = -1) => {
    const markers = rows.map((cells) => cells[index] ?? '').filter(isNullLiteral);
    return markers.filter((text, i) => markers.indexOf(text) !== i);
  });
}

interface MarkerReading {
  /** The column whose marker is the row's code. */
  readonly kept?: number;
  readonly text: string;
  readonly warning: string;
}

/** Returns undefined unless a row has a marker in place of its code, and no other name. */
export function readMarker(
  texts: readonly string[],
  { code, shortUrl, customLink }: Mapping,
  repeated: readonly string[],
): MarkerReading | undefined {
  if (!texts.some(isNullLiteral)) return undefined;
  const filled = [code, shortUrl, customLink].filter((index) => texts[index ?? -1]);
  const [index] = filled;
  if (index === undefined || !filled.every((i) => isNullLiteral(texts[i ?? -1] ?? ''))) return undefined;
  const text = texts[index] ?? '';
  return /^[a-z]+$/i.test(text) && index !== customLink && !repeated.includes(text)
    ? { kept: index, text, warning: `${excerpt(text)} was kept as the code, although it may stand for an empty cell` }
    : { text, warning: `${excerpt(text)} was read as an empty cell, and was not kept as the code` };
}
