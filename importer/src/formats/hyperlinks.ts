// SPDX-License-Identifier: Apache-2.0
// Finds the targets of a workbook's hyperlinks, which the XLSX library does not return. A worksheet lists them after its
// cells and keeps their URLs in its relationships (ECMA-376, part 1, 18.3.1.47), or has them in HYPERLINK formulas. The
// library also omits which cells are merged (18.3.1.55).
import { ImportError } from '../model/source.ts';

/** The targets by row number and column index. A target is empty if a formula computes it. */
type Hyperlinks = ReadonlyMap<number, readonly (string | undefined)[]>;

/** The first column of merged cells, which holds their value in its top row. */
export interface MergedRange {
  readonly column: number;
  readonly top: number;
  readonly bottom: number;
}

interface SheetDetails {
  readonly hyperlinks: Hyperlinks;
  readonly merged: readonly MergedRange[];
}

type Attributes = Readonly<Record<string, string>>;

const sheetsMax = 1000;
const linkedCellsMax = 16_000_000;
const rangePattern = /^([A-Z]{1,3})(\d+)(?::([A-Z]{1,3})(\d+))?$/;
const entities: Attributes = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** `parts` has the XML files of the archive by name. Returns the details of each worksheet, in order. */
export function detailsOf(parts: ReadonlyMap<string, string>): readonly SheetDetails[] {
  const targetsOf = (path: string): ReadonlyMap<string | undefined, string | undefined> => {
    const slash = path.lastIndexOf('/');
    const relationships = elementsOf(
      parts.get(`${path.slice(0, slash)}/_rels${path.slice(slash)}.rels`),
      'Relationship',
    );
    return new Map(relationships.map(({ Id, Target }) => [Id, Target]));
  };
  const sheets = targetsOf('xl/workbook.xml');
  const listed = elementsOf(parts.get('xl/workbook.xml'), 'sheet');
  if (listed.length > sheetsMax) throw new ImportError(`the workbook has more than ${sheetsMax} worksheets`);
  const paths = new Set<string>();
  const linked = { cells: 0 };
  return listed.map(({ id }) => {
    const target = sheets.get(id) ?? '';
    const path = target.startsWith('/') ? target.slice(1) : `xl/${target}`;
    // The cells of a part are counted only once.
    if (parts.has(path) && paths.has(path))
      throw new ImportError('the workbook is damaged: two worksheets share their cells');
    paths.add(path);
    const xml = parts.get(path) ?? '';
    return { hyperlinks: sheetHyperlinks(xml, targetsOf(path), linked), merged: mergedRanges(xml) };
  });
}

function mergedRanges(xml: string): readonly MergedRange[] {
  return elementsOf(xml, 'mergeCell').map(({ ref = '' }) => {
    const [, left = '', top, , bottom = top] = rangePattern.exec(ref) ?? [];
    return { column: columnNumber(left) - 1, top: Number(top), bottom: Number(bottom) };
  });
}

function sheetHyperlinks(
  xml: string,
  targets: ReadonlyMap<string | undefined, string | undefined>,
  linked: { cells: number },
): Hyperlinks {
  const rows = new Map<number, (string | undefined)[]>();
  const add = (range: string, target: string): void => {
    const [, left = '', top, right = left, bottom = top] = rangePattern.exec(range) ?? [];
    for (let row = Number(top); row <= Number(bottom); row++) {
      const links = rows.get(row) ?? [];
      rows.set(row, links);
      for (let column = columnNumber(left); column <= columnNumber(right); column++) links[column - 1] = target;
      linked.cells += Math.max(8, columnNumber(right));
      if (linked.cells > linkedCellsMax) throw new ImportError('the hyperlinks of the workbook span too many cells');
    }
  };
  for (const [, cell = '', formula = '', text = ''] of xml.matchAll(
    /<(?:\w+:)?c\s([^<>]*)>\s*<(?:\w+:)?f\b([^<>]*)>([^<]*)/g,
  )) {
    const code = unescaped(text);
    if (!/\bHYPERLINK\(/i.test(code)) continue;
    const literal = /^\s*HYPERLINK\(\s*"((?:[^"]|""){1,8192})"\s*[,)]/i.exec(code)?.[1];
    // Without a second argument, the cell shows its target. A shared formula covers a range.
    if (literal !== undefined || code.includes(','))
      add(attributesOf(formula)['ref'] ?? attributesOf(cell)['r'] ?? '', literal?.replaceAll('""', '"') ?? '');
  }
  for (const { ref = '', id, location } of elementsOf(xml, 'hyperlink')) {
    const target = targets.get(id);
    // Excel stores the fragment separately. Without a target, the link leads to a place in the workbook.
    if (target !== undefined) add(ref, location === undefined ? target : `${target}#${location}`);
  }
  return rows;
}

function elementsOf(xml = '', name: string): readonly Attributes[] {
  return Array.from(xml.matchAll(new RegExp(String.raw`<(?:\w+:)?${name}\s([^<]*)`, 'g')), ([, text = '']) =>
    attributesOf(text),
  );
}

/** Drops namespace prefixes. */
export function attributesOf(text: string): Attributes {
  const all = text.matchAll(/\b(\w{1,30})\s*=\s*(?:"([^"]*)"|'([^']*)')/g);
  return Object.fromEntries(
    Array.from(all, ([, name = '', double, single]) => [name, unescaped(double ?? single ?? '')]),
  );
}

export function unescaped(text: string): string {
  return text.replaceAll(
    /&(?:#(x[\da-f]{1,5}|\d{1,6})|(amp|lt|gt|quot|apos));/gi,
    (whole, number?: string, name = '') =>
      number === undefined ? (entities[name as string] ?? whole) : String.fromCodePoint(Number(`0${number}`)),
  );
}

export function columnNumber(letters: string): number {
  return letters.split('').reduce((number, letter) => number * 26 + Number.parseInt(letter, 36) - 9, 0);
}
