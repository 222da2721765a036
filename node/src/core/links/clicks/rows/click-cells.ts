// SPDX-License-Identifier: Apache-2.0
// Encodes visit counts by quarter hour and combination (docs/spec/clicks.md). A combination consists of three terms.
// Each term is stored once, in a dictionary. A cell is then a single number, whose digits are its quarter hour and the
// positions of its terms. The numbers are sorted and stored as differences, so a cell usually takes one or two bytes.
import { ByteReader } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { addAmount } from '../../../statemachine/rows/add-sums.ts';
import { expectVersion } from '../../../statemachine/rows/wire-fields.ts';

/** Visits by the number of their quarter hour since 1970, and by combination. */
export type Cells = Map<number, Map<string, number>>;

export type Terms<T = string> = readonly [profile: T, country: T, referrer: T];
export type Dictionary = Terms<readonly string[]>;

/** Cells that are still encoded. */
export interface CellBlock {
  readonly dictionary: Dictionary;
  readonly bytes: Uint8Array;
}

/** A cell. By default, it has the position of each term in the dictionary. */
export interface Cell<Term = number> {
  quarter: number;
  profile: Term;
  country: Term;
  referrer: Term;
  count: number;
}

/** The same as `Cells`, in a form that needs far less memory for a few cells. No cell is listed twice. */
export type CellList = readonly Readonly<Cell<string>>[];

/** A cell as it is stored: its number, and its visits. */
type NumberedCell = readonly [number: number, count: number];

const formatVersion = 1;
const separator = '\n';

export function joinTerms(terms: Terms): string {
  return terms.join(separator);
}

export function termsOf(combination: string): Terms {
  const [profile = '', country = '', referrer = ''] = combination.split(separator);
  return [profile, country, referrer];
}

export function addCell(cells: Cells, quarter: number, combination: string, count: number): void {
  let counts = cells.get(quarter);
  if (counts === undefined) cells.set(quarter, (counts = new Map()));
  addAmount(counts, combination, count);
}

export function addCellList(cells: Cells, list: CellList): Cells {
  for (const { quarter, profile, country, referrer, count } of list)
    addCell(cells, quarter, joinTerms([profile, country, referrer]), count);
  return cells;
}

export function listCells(cells: Cells): CellList {
  const list: Cell<string>[] = [];
  for (const [quarter, counts] of cells)
    for (const [combination, count] of counts) {
      const [profile, country, referrer] = termsOf(combination);
      list.push({ quarter, profile, country, referrer, count });
    }
  return list;
}

/** Writes the format version and one dictionary for `all`. Returns a function that writes each of them as a block. */
export function writeDictionary(
  writer: ByteWriter,
  all: readonly CellList[],
): (block: ByteWriter, cells: CellList) => ByteWriter {
  const profiles = new Map<string, number>();
  const countries = new Map<string, number>();
  const referrers = new Map<string, number>();
  for (const cells of all)
    for (const { profile, country, referrer } of cells) {
      profiles.set(profile, 0);
      countries.set(country, 0);
      referrers.set(referrer, 0);
    }
  const dictionary: Dictionary = [assignPositions(profiles), assignPositions(countries), assignPositions(referrers)];
  writeLists(writer, dictionary);
  const cellNumber = cellNumbering(dictionary);
  return (block, cells) => {
    const first = cells.reduce((earliest, { quarter }) => Math.min(earliest, quarter), Infinity);
    const numbered = cells.map(({ quarter, profile, country, referrer, count }): NumberedCell => [
      cellNumber(
        quarter - first,
        profiles.get(profile) ?? 0,
        countries.get(country) ?? 0,
        referrers.get(referrer) ?? 0,
      ),
      count,
    ]);
    return writeBlock(block, first, numbered);
  };
}

/** Maps each term to its position in sorted order, and returns the terms in that order. */
function assignPositions(positions: Map<string, number>): string[] {
  const terms = [...positions.keys()].sort();
  terms.forEach((term, position) => positions.set(term, position));
  return terms;
}

/** Returns the function that combines a quarter hour and the positions of three terms. `scanCells` reverses it. */
function cellNumbering(dictionary: Dictionary): (quarter: number, ...positions: Terms<number>) => number {
  const [profiles, countries, referrers] = dictionary;
  return (quarter, profile, country, referrer) =>
    ((quarter * profiles.length + profile) * countries.length + country) * referrers.length + referrer;
}

function writeLists(writer: ByteWriter, [profiles, countries, referrers]: Dictionary): ByteWriter {
  const lists = new ByteWriter();
  for (const terms of [referrers, countries, profiles]) lists.text(terms.join(separator));
  return writer.uint8(formatVersion).bytes(lists.finish());
}

/** Sorts `cells` in place. */
function writeBlock(writer: ByteWriter, first: number, cells: NumberedCell[]): ByteWriter {
  writer.varint(first).varint(cells.length);
  let previous = 0;
  // Most blocks of a segment have one cell, and `sort` allocates its work space even for those.
  if (cells.length > 1) cells.sort((a, b) => a[0] - b[0]);
  for (const [number, count] of cells) {
    writer.varint(2 * (number - previous) + (count === 1 ? 0 : 1));
    if (count !== 1) writer.varint(count);
    previous = number;
  }
  return writer;
}

/** Returns the sorted terms, and the position in that order of each given term. */
function sortedTerms(numbers: ReadonlyMap<string, number>): { terms: string[]; positions: number[] } {
  const terms = [...numbers.keys()].sort();
  const positions = terms.map(() => 0);
  for (const [position, term] of terms.entries()) positions[numbers.get(term) ?? 0] = position;
  return { terms, positions };
}

/**
 * Adds up blocks, of which one must have a cell. Folds rewrite the same cells many times, so this renumbers them
 * without building their combinations. @throws DecodeError
 */
export function mergeBlocks(blocks: readonly CellBlock[]): CellBlock {
  const axes = [new Map<string, number>(), new Map<string, number>(), new Map<string, number>()] as const;
  const numberOf = (axis: Map<string, number>, term = ''): number => {
    let number = axis.get(term);
    if (number === undefined) axis.set(term, (number = axis.size));
    return number;
  };
  const cells: Cell[] = [];
  let first = Infinity;
  for (const block of blocks) {
    const [profiles, countries, referrers] = block.dictionary;
    scanCells(block, ({ quarter, profile, country, referrer, count }) => {
      first = Math.min(first, quarter);
      cells.push({
        quarter,
        profile: numberOf(axes[0], profiles[profile]),
        country: numberOf(axes[1], countries[country]),
        referrer: numberOf(axes[2], referrers[referrer]),
        count,
      });
    });
  }
  const profiles = sortedTerms(axes[0]);
  const countries = sortedTerms(axes[1]);
  const referrers = sortedTerms(axes[2]);
  const dictionary: Dictionary = [profiles.terms, countries.terms, referrers.terms];
  const cellNumber = cellNumbering(dictionary);
  const counts = new Map<number, number>();
  for (const { quarter, profile, country, referrer, count } of cells) {
    const number = cellNumber(
      quarter - first,
      profiles.positions[profile] ?? 0,
      countries.positions[country] ?? 0,
      referrers.positions[referrer] ?? 0,
    );
    counts.set(number, Math.min(Number.MAX_SAFE_INTEGER, (counts.get(number) ?? 0) + count));
  }
  return { dictionary, bytes: writeBlock(new ByteWriter(), first, [...counts]).finish() };
}

/** Moves past the dictionary, and returns a function that decodes it on first use. @throws DecodeError */
export function skipDictionary(reader: ByteReader): () => Dictionary {
  expectVersion(reader, formatVersion, 'click record');
  const lists = reader.bytes();
  let dictionary: Dictionary | undefined;
  return () => (dictionary ??= readDictionary(new ByteReader(lists)));
}

function readDictionary(reader: ByteReader): Dictionary {
  const list = (): string[] => reader.text().split(separator);
  const referrers = list();
  const countries = list();
  const profiles = list();
  return [profiles, countries, referrers];
}

/** Calls `visit` for each cell in time order. It reuses one object for all cells. @throws DecodeError */
export function scanCells({ dictionary, bytes }: CellBlock, visit: (cell: Readonly<Cell>) => void): void {
  const profiles = dictionary[0].length;
  const countries = dictionary[1].length;
  const referrers = dictionary[2].length;
  const reader = new ByteReader(bytes);
  const first = reader.varint();
  const cell = { quarter: 0, profile: 0, country: 0, referrer: 0, count: 0 };
  for (let left = reader.varint(), number = 0; left > 0; left--) {
    const tagged = reader.varint();
    const step = Math.floor(tagged / 2);
    number += step;
    cell.count = tagged === 2 * step ? 1 : reader.varint();
    const byCountry = Math.floor(number / referrers);
    const byProfile = Math.floor(byCountry / countries);
    const byQuarter = Math.floor(byProfile / profiles);
    cell.referrer = number - byCountry * referrers;
    cell.country = byCountry - byProfile * countries;
    cell.profile = byProfile - byQuarter * profiles;
    cell.quarter = first + byQuarter;
    visit(cell);
  }
}

/** Returns the first quarter hour and the number of cells. @throws DecodeError */
export function headerOf({ bytes }: CellBlock): { readonly quarter: number; readonly cells: number } {
  const reader = new ByteReader(bytes);
  return { quarter: reader.varint(), cells: reader.varint() };
}

/** Adds the cells of a block to `cells`. @throws DecodeError */
export function addBlock(cells: Cells, block: CellBlock): Cells {
  const [profiles, countries, referrers] = block.dictionary;
  scanCells(block, ({ quarter, profile, country, referrer, count }) => {
    const combination = joinTerms([profiles[profile] ?? '', countries[country] ?? '', referrers[referrer] ?? '']);
    addCell(cells, quarter, combination, count);
  });
  return cells;
}

/** `cells` must not be empty. */
export function encodeClickRow(cells: Cells): Uint8Array {
  const writer = new ByteWriter();
  const list = listCells(cells);
  return writeDictionary(writer, [list])(writer, list).finish();
}

export function encodeBlockAsRow({ dictionary, bytes }: CellBlock): Uint8Array {
  return writeLists(new ByteWriter(), dictionary).raw(bytes).finish();
}

/** @throws DecodeError */
export function decodeClickRow(value: Uint8Array): CellBlock {
  const reader = new ByteReader(value);
  return { dictionary: skipDictionary(reader)(), bytes: reader.raw(reader.remaining) };
}
