// SPDX-License-Identifier: Apache-2.0
// Reads the worksheets of an XLSX file, after checking that they fit in memory.
import { ImportError } from '../model/source.ts';
import type { ImportFile, Parsers } from '../model/source.ts';
import type { TableRow } from './csv.ts';
import { columnNumber, detailsOf } from './hyperlinks.ts';
import type { MergedRange } from './hyperlinks.ts';
import type { Entries } from './zip.ts';
import { pack, tooLarge, unpackXml } from './zip.ts';

const fileMaxBytes = 10 * 1024 * 1024;
const textsMaxLength = 128 * 1024 * 1024;
/** The library allocates every cell up to the last row and column that are used. */
const cellsMax = 2_000_000;
/** The library is slow on long texts. Excel allows 32,767 characters, which XML escapes can lengthen. */
const textMaxLength = 512 * 1024;
const wellFormedTag = /^(?:\s+[\w:.-]+\s*=\s*(?:"[^"]*"|'[^']*'))*\s*\/?>/;

export async function readSheets(
  file: ImportFile,
  read: Parsers['readWorkbook'],
): Promise<readonly { readonly name: string; readonly table: readonly TableRow[] }[]> {
  if (file.size > fileMaxBytes) throw tooLarge('is larger than 10 MiB');
  const parts: Uint8Array<ArrayBuffer>[] = [];
  for await (const part of file.read()) parts.push(new Uint8Array(part));
  try {
    const entries = await unpackXml(new Blob(parts));
    const texts = new Map(Array.from(entries, ([name, bytes]) => [name, new TextDecoder().decode(bytes)]));
    checkSizes(texts.values());
    const details = detailsOf(texts);
    let length = 0;
    return (await read(pack(withErrorsAsText(entries, texts)))).map(({ sheet: name, data }, sheet) => {
      const { hyperlinks, merged = [] } = details[sheet] ?? {};
      const table = data.map((row, i) => ({ line: i + 1, cells: row.map(textOf), hyperlinks: hyperlinks?.get(i + 1) }));
      fillMerged(table, merged);
      length += lengthOf(table);
      if (length > textsMaxLength) throw tooLarge('has more than 128 MiB of text');
      return { name, table };
    });
  } catch (error) {
    if (error instanceof ImportError) throw error;
    throw new ImportError('the file is a ZIP archive, but not a readable XLSX workbook; save it as XLSX or CSV');
  }
}

/** The library returns a cell with a formula error as empty, so its type is changed to the text result of a formula. */
function withErrorsAsText(entries: Entries, texts: ReadonlyMap<string, string>): Entries {
  const changed = new Map(entries);
  for (const [name, xml] of texts) {
    const retyped = xml.replaceAll(/(<(?:\w+:)?c\s[^<>]*?\bt\s*=\s*["'])e(?=["'])/g, '$1str');
    if (retyped.length !== xml.length) changed.set(name, new TextEncoder().encode(retyped));
  }
  return changed;
}

/** A cell that is merged over several rows belongs to each of them that is not empty. */
function fillMerged(
  table: readonly { readonly cells: string[]; hyperlinks: TableRow['hyperlinks'] }[],
  merged: readonly MergedRange[],
): void {
  const isFilled = table.map(({ cells }) => cells.some((cell) => cell !== ''));
  let count = 0;
  for (const { column, top, bottom } of merged) {
    const { cells = [], hyperlinks } = table[top - 1] ?? {};
    if (!cells[column]) continue;
    for (let i = top; i < Math.min(bottom, table.length); i++) {
      if (++count > table.length * cells.length) throw tooLarge('has merged cells that overlap');
      const row = table[i];
      if (row?.cells[column] !== '' || isFilled[i] !== true) continue;
      row.cells[column] = cells[column] ?? '';
      if (hyperlinks?.[column] !== undefined)
        row.hyperlinks = Object.assign([], row.hyperlinks, { [column]: hyperlinks[column] });
    }
  }
}

function textOf(value: unknown): string {
  // A cell has no time zone, and stores a date without a time as midnight.
  if (value instanceof Date)
    return new Date(Math.round(value.getTime() / 1000) * 1000).toISOString().replace(/(?:T00:00:00)?\.000Z$/, '');
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
}

/** Returns the number of cells that the library allocates for a worksheet. @throws RangeError for a malformed address */
function spanOf(xml: string): number {
  let rows = 0;
  let columns = 1;
  for (const [, name, rest = ''] of xml.matchAll(/<(?:[^\s<>:]*:)?(row|c)(?=[\s/>])([^<]*)/g)) {
    if (!wellFormedTag.test(rest)) throw new RangeError('a tag is malformed');
    const addresses = Array.from(rest.matchAll(/[\s:]r\s*=\s*["']([^"']*)/g), ([, address = '']) => address);
    if (name === 'row' && addresses.length === 0) rows++;
    for (const address of addresses) {
      const [, letters = '', row] = /^([A-Z]{0,7})(\d{1,15})$/.exec(address) ?? [];
      if (row === undefined) throw new RangeError('an address is malformed');
      rows = Math.max(rows, Number(row));
      columns = Math.max(columns, columnNumber(letters));
    }
  }
  return rows * columns;
}

function checkSizes(parts: Iterable<string>): void {
  let cells = 0;
  for (const xml of parts) {
    for (let at = 0; at < xml.length;) {
      const next = xml.indexOf('<', at) + 1 || xml.length;
      if (next - at > textMaxLength) throw tooLarge('has a cell that is longer than a spreadsheet allows');
      at = next;
    }
    cells += xml.includes('sheetData') ? spanOf(xml) : 0;
    if (cells > cellsMax) throw tooLarge('spans more than 2,000,000 cells');
  }
}

/** Many cells can share one text. */
function lengthOf(table: readonly TableRow[]): number {
  const sum = (texts: readonly (string | undefined)[] = []): number =>
    texts.reduce((length, text = '') => length + text.length, 0);
  return table.reduce((length, { cells, hyperlinks }) => length + sum(cells) + sum(hyperlinks), 0);
}
