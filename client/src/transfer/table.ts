// SPDX-License-Identifier: Apache-2.0
// Finds the header of a CSV file or worksheet, and turns the rows below it into fields.
import { chosenIn, columnsOf, fields, fieldsOf, restrictingColumns } from './columns.ts';
import type { Columns, Field, Mapping } from './columns.ts';
import { cellText } from './csv.ts';
import type { TableRow } from './csv.ts';
import { excerpt, ImportError } from './source.ts';
import type { ReadOptions, SourceRow } from './source.ts';

/** The mapping lacks `url` if the destination was not recognized. */
export interface Layout extends Columns {
  /** Empty texts if the table has no header. */
  readonly headings: readonly string[];
  /** The line on which the links begin. */
  readonly firstLine: number;
}

/** The number of rows in which the header is looked for. */
export const headRows = 50;

const isUrl = (cell: string): boolean => /^https?:\/\/\S/i.test(cellText(cell));

/** Title rows may precede the header, which is the row with the most known headings before the first URL. */
export function findLayout(head: readonly TableRow[], columns: ReadOptions['columns'] = {}): Layout {
  const filled = head.filter(({ cells }) => cells.some((cell) => cell.trim() !== ''));
  const layouts = filled
    .filter(({ cells }) => !cells.some(isUrl))
    .filter(({ line }) => filled.filter((row) => row.line < line && row.cells.some(isUrl)).length <= 2)
    .map(({ line, cells }) => {
      const headings = cells.map(cellText);
      return { headings, ...columnsOf(headings, chosenIn(headings, columns)), firstLine: line + 1 };
    });
  const [best] = layouts.toSorted((a, b) => score(b) - score(a));
  const first = filled.find(({ cells }) => cells.some(isUrl));
  const isHeader = best !== undefined && (first === undefined || best.headings.length >= first.cells.length - 1);
  if (best?.mapping.url !== undefined && (isHeader || !Number.isInteger(Number(columns.url)))) return best;
  const above = layouts.findLast(({ firstLine }) => firstLine <= (first?.line ?? Infinity));
  if (first === undefined || (above?.headings.length ?? 0) >= Math.max(2, first.cells.length))
    return above ?? { headings: [], mapping: {}, fallbacks: [], firstLine: 1 };
  // The first URL may lack the code that others have.
  const hasCodes = first.cells.length === 1 && filled.some(({ cells }) => cells.length === 2);
  const headings = hasCodes ? ['', ''] : first.cells.map(() => '');
  const chosen = { ...guessWithoutHeader(first.cells), ...chosenIn(headings, columns) };
  return { headings, ...columnsOf(headings, chosen), firstLine: first.line };
}

export function score({ mapping, headings }: Layout): number {
  const certainty = headings.some((heading) => heading !== '') ? 2000 : 1000;
  return (mapping.url === undefined ? 0 : certainty) + Object.keys(mapping).length * 10 + Math.min(9, headings.length);
}

/** Only a URL with at most one other column, its code, is unambiguous. */
function guessWithoutHeader(cells: readonly string[]): Mapping {
  if (cells.length > 2 || cells.filter(isUrl).length !== 1) return {};
  const url = cells.findIndex(isUrl);
  return { url, code: 1 - url };
}

/** @throws ImportError unless the destination and every column that the user named were found */
export function checkLayout({ headings, mapping }: Layout, columns: ReadOptions['columns'] = {}): void {
  const found = headings.filter((heading) => heading !== '').slice(0, 20);
  const list = found.length === 0 ? 'the file has no header' : `the columns are ${found.map(excerpt).join(', ')}`;
  const isMissing = (field: Field): boolean => (mapping[field] ?? Infinity) >= Math.max(2, headings.length);
  const missing = fields.find((field) => (columns[field] ?? '') !== '' && isMissing(field));
  if (missing !== undefined) throw new ImportError(`there is no column "${columns[missing]}"; ${list}`, 'columns');
  if (mapping.url === undefined)
    throw new ImportError(`cannot tell which column is the destination; ${list}`, 'columns');
}

export function rowsOfTable(rows: readonly TableRow[], layout: Layout): SourceRow[] {
  const { headings, mapping, firstLine } = layout;
  const lastRestriction = Math.max(-1, ...restrictingColumns(layout));
  const width = Math.max(headings.length, ...Object.values(mapping).map((index) => index + 1));
  return rows.flatMap(({ line, cells: raw, problem, isUnterminated }): SourceRow[] => {
    const cells = raw.map(cellText);
    if (line < firstLine) return [];
    if (problem !== undefined) return [{ line, problem }];
    // Concatenated exports repeat their header.
    if (cells.every((cell) => cell === '') || cells.every((cell, i) => cell === (headings[i] ?? ''))) return [];
    if (cells.slice(width).some((cell) => cell !== ''))
      return [
        {
          line,
          problem: `the row has ${cells.length} cells instead of ${width}; quote values that contain the separator`,
        },
      ];
    const values = fieldsOf(cells, layout);
    const isTotal = !/[./]/.test(values.url ?? '') && /^(?:grand )?(?:totals?|sum):?$/i.test(cells.find(Boolean) ?? '');
    if (isTotal) return [{ line, skipped: 'the row holds totals' }];
    if (isUnterminated === true && cells.length <= lastRestriction)
      return [
        { line, problem: 'the file ends in the middle of the row and may be truncated; if not, add a line break' },
      ];
    return [{ line, fields: values }];
  });
}
