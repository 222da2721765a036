// SPDX-License-Identifier: Apache-2.0
// A spreadsheet converts text that looks like a number, a date or a boolean when it opens a CSV file, so the code `007`
// is saved as `7`. Escaping such cells would change them for every other program. The export therefore repeats them in
// one more column, as JSON, and the import restores each cell that is a conversion of its original and not an edit.
// It compares dates by their numbers, so that the language of the month does not matter.
import { publicAttributeNames } from '@shortlink/client/link-attributes.gen.ts';
import { cellAt, isOff, isOn, jsonListOf } from '../model/cells.ts';
import { snakeCase } from '../model/headings.ts';
import { excerpt, isObject } from '../model/source.ts';
import type { Guesses } from '../model/source.ts';
import { pathCode } from './link-names.ts';
import { isMonthName } from './month-names.ts';

export const originalsHeading = 'original_text';
export const textHeadings = ['code', ...publicAttributeNames.map(snakeCase), 'creator_id'];

const convertibleMaxLength = 64;
/** These patterns only select the texts that an export repeats. A number or date has no word but a month, E, T, AM or PM. */
const otherWord =
  /(?<![a-z])(?!(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?|(?:nov|dec)(?:ember)?|e|t|[ap]m)(?![a-z]))[a-z]/i;
const nonAsciiLetter = /[^\P{L}a-zA-Z]/u;
const booleanName = /^(?:true|false|wahr|falsch|vrai|faux|verdadei?ro|vero|falso|waar|onwaar|nein)$/i;

/** Returns the cell that repeats those texts that a spreadsheet may convert. They are in the order of `textHeadings`. */
export function originalsCell(texts: readonly string[]): string | undefined {
  if (!texts.some(isConvertible)) return undefined;
  const convertible = texts
    .map((text, i) => [textHeadings[i], text] as const)
    .filter(([, text]) => isConvertible(text));
  return JSON.stringify(Object.fromEntries(convertible));
}

/** Returns the cells of an exported row as they were before a spreadsheet converted them. */
export function restoredCells(cells: readonly string[], headings: readonly string[]): readonly string[] {
  const cellOf = (heading: string): string => cells[headings.indexOf(heading)] ?? '';
  const originals = originalsIn(cellOf(originalsHeading));
  return cells.map((cell, i) => {
    const heading = headings[i] ?? '';
    const original = originals[heading];
    if (typeof original === 'string') return isConversion(original, cell) ? original : cell;
    return heading === 'code' ? codeIn(cellOf('short_url'), cell) : cell;
  });
}

/** Describes the cells of an exported row that could be either conversions or edits. */
export function guessedCells(
  cells: readonly string[],
  restored: readonly string[],
  headings: readonly string[],
): Guesses {
  const cellOf = (heading: string): string => cellAt(restored, headings.indexOf(heading));
  const messages: string[] = [];
  for (const [i, heading] of headings.entries()) {
    const cell = cellAt(cells, i);
    // Numeric codes are too common to list.
    if (cell === cellAt(restored, i) || (heading === 'code' && numbersOf(cell).length > 0)) continue;
    messages.push(
      `${excerpt(cell)} in the column "${heading}" was read as the exported ${excerpt(cellAt(restored, i))}`,
    );
  }
  const code = cellOf('code');
  const isExported =
    originalsIn(cellOf(originalsHeading))['code'] === code || pathCode(cellOf('short_url')).endsWith(`/${code}`);
  if (isExported || !(isBoolean(code) || isDateLike(code) || numbersOf(code).length > 0)) return { messages };
  if (cellOf('short_url') !== '' || 'code' in originalsIn(cellOf(originalsHeading)))
    messages.push(
      `the code ${excerpt(code)} is not the exported one, and was read as an edit; check that a spreadsheet did not convert it`,
    );
  return { messages, isCodeUncertain: true };
}

function originalsIn(cell: string): Readonly<Record<string, unknown>> {
  if (cell === '') return {};
  const [originals] = jsonListOf(`[${cell}]`) ?? [];
  return isObject(originals) ? originals : {};
}

/** Finds a code that the export did not repeat. The base may have a path, and a date has up to three segments. */
function codeIn(shortUrl: string, cell: string): string {
  if (pathCode(shortUrl).endsWith(`/${cell}`)) return cell;
  const segments = shortUrl.split('/').slice(3);
  const codes = [3, 2, 1].map((count) => pathCode(segments.slice(-count).join('/')));
  // A code such as `mai-2024` is restored only from a usual format, such as `01.05.24` or `Mai 24`.
  const hasDateFormat = /^\d\d?\D|^\d{4}\D\d|^\p{Lu}\p{L}+[ .-]+\d\d$/u.test(cell);
  const matches = codes.filter(
    (code) => (hasDateFormat || isConvertible(code) || isBoolean(code)) && isConversion(code, cell),
  );
  // A word before a slash is more likely the path of the base than a month.
  return matches.find((code) => !/^\p{L}+\//u.test(code)) ?? matches.at(-1) ?? cell;
}

function isConvertible(text: string): boolean {
  if (text === '' || text.length > convertibleMaxLength) return false;
  if (!/\d/.test(text)) return booleanName.test(text);
  return !otherWord.test(text) && !nonAsciiLetter.test(text);
}

function isBoolean(text: string): boolean {
  return /^\p{L}{4,}$/u.test(text) && (isOn(text) || isOff(text));
}

function isConversion(original: string, cell: string): boolean {
  if (Math.max(original.length, cell.length) > convertibleMaxLength) return false;
  if (isBoolean(original)) return isOn(original) ? isOn(cell) : isOff(cell);
  const before = numbersOf(original);
  const after = numbersOf(cell);
  if (before.length > 0 && after.length > 0)
    return before.some((a) => after.some((b) => Math.abs(a - b) <= Math.abs(a) * roundingOf(cell)));
  if (![original, cell].flatMap(monthsOf).every(isMonthName)) return false;
  // A date or time without a format is a number of days.
  return isDateLike(original) && (/^(?:\d{5}|0[.,]\d+)$/.test(cell) || isDateOf(original, cell));
}

/** Returns the values of a number with a decimal point and with a decimal comma. */
function numbersOf(text: string): readonly number[] {
  const [, digits, percent] = /^\p{Sc}?([+-]?[\d.,]+(?:e[+-]?\d+)?)\s?(?:(%)|\p{Sc})?$/iu.exec(text) ?? [];
  if (digits === undefined) return [];
  return [digits.replaceAll(/,(?=\d{3})/g, ''), digits.replaceAll(/\.(?=\d{3}(?!\d))/g, '').replace(',', '.')]
    .map((plain) => Number(plain) / (percent === undefined ? 1 : 100))
    .filter((value) => Number.isFinite(value));
}

/** A spreadsheet keeps 15 digits, and saves only those that it shows of `4.00638E+12`. */
function roundingOf(cell: string): number {
  const decimals = /^-?\d[.,]?(\d*)e[+-]/i.exec(cell)?.[1]?.length ?? Infinity;
  return 10 ** -Math.min(decimals, 14);
}

/** Whether the text has two or more parts of a date or time, of which at most one is a word. */
function isDateLike(text: string): boolean {
  const words = monthsOf(text);
  return words.length <= 1 && words.every((word) => word.length >= 3) && datePartsOf(text).length + words.length > 1;
}

/** A spreadsheet reorders the parts of a date, adds the missing ones, and writes the month as a number or a word. */
function isDateOf(original: string, cell: string): boolean {
  // No date format has a year of one digit, as the version 2.1.0 would.
  if (!isDateLike(cell) || /^\d\d?\.\d\d?\.\d$/.test(cell)) return false;
  const [monthBefore] = monthsOf(original);
  const [monthAfter] = monthsOf(cell);
  // Another word in an otherwise unchanged text is an edit.
  if (monthBefore?.toLowerCase() !== monthAfter?.toLowerCase() && withoutWords(original) === withoutWords(cell))
    return false;
  const parts = datePartsOf(original);
  // A workbook stores a time of day as a time on the day zero of its calendar.
  const added = [...datePartsOf(cell.replace(/^1899-12-3[01]/, ''))];
  const missing = parts.filter(
    (part) => !removeOne(added, (one) => one === part || (/pm/i.test(cell) && one + 12 === part)),
  );
  const isMonth = (part: number): boolean => part >= 1 && part <= 12;
  // The greatest number is tried first, because 1 may be an added day.
  added.sort((a, b) => b - a);
  if (monthBefore !== undefined && monthAfter === undefined && !removeOne(added, isMonth)) return false;
  if (monthBefore === undefined && monthAfter !== undefined && !removeOne(missing, isMonth)) return false;
  // Only zeros, and a missing day or year, are ever added.
  const lacksPart = parts.length + monthsOf(original).length < 3;
  const hasYear = /\d{4}/.test(original);
  return (
    missing.length === 0 && added.every((part) => part === 0 || (lacksPart && part === 1) || (!hasYear && part >= 20))
  );
}

function removeOne(parts: number[], matches: (part: number) => boolean): boolean {
  const index = parts.findIndex(matches);
  if (index !== -1) parts.splice(index, 1);
  return index !== -1;
}

function datePartsOf(text: string): readonly number[] {
  return (text.match(/\d+/g) ?? []).map((digits) => Number(digits.replace(/^(?:19|20)(?=\d\d$)/, '')));
}

/** Returns the words that could name a month, which excludes units such as 月, 일 and г. */
function monthsOf(text: string): readonly string[] {
  return wordsOf(text).filter((word) => !/^(?:t|z|[ap]m|de|\P{ASCII})$/iu.test(word));
}

function wordsOf(text: string): readonly string[] {
  return text.match(/\p{L}+/gu) ?? [];
}

function withoutWords(text: string): string {
  return text.replaceAll(/\p{L}+/gu, '');
}
