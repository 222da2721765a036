// SPDX-License-Identifier: Apache-2.0
// Reads and writes CSV. General parsers treat an unclosed quote as the start of a cell that lasts until the end of the
// file. This one reports that line and resumes at the next, so that one bad row does not hide the others.
import { csvCell, guardFormulas } from '@shortlink/common/text/csv-cell.ts';
import { rowMaxLength } from '../model/source.ts';
import { tooLong } from '../model/text.ts';
import type { Line } from '../model/text.ts';

export interface TableRow {
  /** The number that a spreadsheet shows beside the row, so line breaks within cells do not count. */
  readonly line: number;
  readonly cells: readonly string[];
  readonly problem?: string;
  readonly isUnterminated?: boolean | undefined;
  /** The target of each cell's hyperlink in a workbook. It is empty if a formula computes it. */
  readonly hyperlinks?: readonly (string | undefined)[] | undefined;
}

/** Each cell with line breaks makes the row be parsed again. */
const multilineCellsMax = 32;

export async function* readCsv(
  batches: AsyncIterable<readonly Line[]> | Iterable<readonly Line[]>,
  separator: string,
): AsyncGenerator<readonly TableRow[]> {
  let pending: readonly Line[] = [];
  let breaksInCells = 0;
  const take = (isLast: boolean): readonly TableRow[] => {
    const rows: TableRow[] = [];
    let index = 0;
    while (index < pending.length) {
      const { row, lines, isOpen = false } = rowAt(pending, index, separator);
      if (isOpen && !isLast) break;
      rows.push(breaksInCells === 0 ? row : { ...row, line: row.line - breaksInCells });
      breaksInCells += lines - 1;
      index += lines;
    }
    pending = pending.slice(index);
    return rows;
  };
  for await (const lines of batches) {
    pending = pending.concat(lines);
    if (lines.length > 0) yield take(false);
  }
  yield take(true);
}

/** `isOpen` means that later lines may complete the row. */
function rowAt(
  lines: readonly Line[],
  index: number,
  separator: string,
): { row: TableRow; lines: number; isOpen?: boolean } {
  const { number: line = 0, text: first } = lines[index] ?? {};
  if (first === undefined) return { row: { line, cells: [], problem: tooLong(rowMaxLength) }, lines: 1 };
  let text = first;
  let last = index;
  let cells = cellsOf(first, separator, true);
  for (let parses = 0; cells === 'open' && parses < multilineCellsMax && text.length <= rowMaxLength;) {
    const next = lines[++last]?.text;
    if (next === undefined) break;
    text += `\n${next}`;
    if (closingQuote(next, -1) === -1) continue;
    cells = cellsOf(text, separator, false);
    parses++;
  }
  if (Array.isArray(cells))
    return { row: { line, cells, isUnterminated: lines[last]?.isUnterminated }, lines: last - index + 1 };
  const row = { line, cells: [], problem: 'a quoted cell has no closing quote' };
  return { row, lines: 1, isOpen: last === lines.length };
}

/** `isLenient` accepts text after a closing quote, as in `"Tea" time`. Across lines, that is a sign of an unclosed quote. */
export function cellsOf(text: string, separator: string, isLenient: boolean): string[] | 'open' | 'malformed' {
  if (!text.includes('"')) return separator === ' ' ? text.trim().split(/\s+/) : text.split(separator);
  const cells: string[] = [];
  for (let start = 0; start <= text.length;) {
    let opening = start;
    while (text[opening] === ' ') opening++;
    const closing = text[opening] === '"' ? closingQuote(text, opening) : undefined;
    if (closing === -1) return 'open';
    const found = text.indexOf(separator, closing ?? start);
    const end = found === -1 ? text.length : found;
    const isQuoted = closing !== undefined && text.slice(closing + 1, end).trim() === '';
    if (closing !== undefined && !isQuoted && !isLenient) return 'malformed';
    cells.push(isQuoted ? text.slice(opening + 1, closing).replaceAll('""', '"') : text.slice(start, end));
    start = end + 1;
  }
  return cells;
}

function closingQuote(text: string, opening: number): number {
  let at = text.indexOf('"', opening + 1);
  while (at !== -1 && text[at + 1] === '"') at = text.indexOf('"', at + 2);
  return at;
}

/** Matches the apostrophes that `guarded` adds. */
const formulaGuard = /(?<=^|[;\t\r\n])'(?=['" ]*[=+\-@＝＋－＠])|^'(?='*[\t\r\n])/g;

/** An apostrophe keeps a spreadsheet from evaluating a cell. `cellText` removes it again. */
export function guarded(text: string): string {
  return guardFormulas(text);
}

export function csvLine(values: readonly (string | number | boolean | null | undefined)[]): string {
  return `${values.map((value) => (value === undefined || value === null ? '' : csvCell(String(value)))).join(',')}\r\n`;
}

/** Removes the two ways of protecting text from a spreadsheet: `'=text` and `="007"`. */
export function cellText(cell: string): string {
  const text = cell.trim();
  if (text.includes("'")) return text.replaceAll(formulaGuard, '');
  return text.startsWith('=') && /^="[^"]*"$/.test(text) ? text.slice(2, -1) : text;
}
