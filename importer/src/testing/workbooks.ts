// SPDX-License-Identifier: Apache-2.0
// Builds XLSX files.
import { crc32, deflateRawSync } from 'node:zlib';

export function zip(files: Record<string, string>): Buffer {
  const entries: Buffer[] = [];
  const directory: Buffer[] = [];
  const numbers = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);
  for (const [name, text] of Object.entries(files)) {
    const data = deflateRawSync(text);
    const common = Buffer.concat([
      Buffer.of(20, 0, 0, 0, 8, 0),
      numbers(0, crc32(text), data.length, text.length, name.length),
    ]);
    directory.push(
      numbers(0x0201_4b50),
      Buffer.of(20, 0),
      common,
      Buffer.alloc(10),
      numbers(Buffer.concat(entries).length),
      Buffer.from(name),
    );
    entries.push(numbers(0x0403_4b50), common, Buffer.from(name), data);
  }
  const counts = Object.keys(files).length * 0x1_0001;
  const end = numbers(0x0605_4b50, 0, counts, Buffer.concat(directory).length, Buffer.concat(entries).length);
  return Buffer.concat([...entries, ...directory, end, Buffer.alloc(2)]);
}

type Cell = string | Date;

/** A date cell shows the UTC time of its `Date`. Texts must be ASCII without markup. */
export function workbookOf(sheets: Readonly<Record<string, readonly (readonly Cell[])[]>>): Buffer {
  const cellOf = (cell: Cell, at: string): string =>
    cell instanceof Date
      ? `<c r="${at}" s="1"><v>${cell.getTime() / 86_400_000 + 25_569}</v></c>`
      : `<c r="${at}" t="inlineStr"><is><t>${cell}</t></is></c>`;
  const rowOf = (cells: readonly Cell[], i: number): string =>
    `<row r="${i + 1}">${cells.map((cell, column) => cellOf(cell, String.fromCodePoint(65 + column) + (i + 1))).join('')}</row>`;
  const relation = (id: string, type: string): string =>
    `<Relationship Id="${id}" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/${type}" Target="${id}.xml"/>`;
  const names = Object.keys(sheets);
  return zip({
    'xl/workbook.xml': `<workbook xmlns:r="r"><sheets>${names.map((name, i) => `<sheet name="${name}" sheetId="${i + 1}" r:id="sheet${i}"/>`).join('')}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${names.map((_, i) => relation(`sheet${i}`, 'worksheet')).join('')}${relation('styles', 'styles')}</Relationships>`,
    'xl/styles.xml': '<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs></styleSheet>',
    ...Object.fromEntries(
      Object.values(sheets).map((rows, i) => [
        `xl/sheet${i}.xml`,
        `<worksheet><sheetData>${rows.map(rowOf).join('')}</sheetData></worksheet>`,
      ]),
    ),
  });
}
