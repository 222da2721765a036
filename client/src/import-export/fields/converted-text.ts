// SPDX-License-Identifier: Apache-2.0
// A spreadsheet converts text that looks like a number, a date or a boolean when it opens a CSV file, so the code `007`
// is saved as `7`. Escaping such cells would change them for every other program. The export therefore repeats them in
// one more column, as JSON, and the import restores each cell that is a conversion of its original and not an edit.
import { isOff, isOn, jsonListOf } from '../model/cells.ts';
import { isObject } from '../model/source.ts';
import { pathCode } from './link-names.ts';

export const originalsHeading = 'original_text';
export const textHeadings = ['code', 'title', 'tags', 'notes', 'creator_id'];

const convertibleMaxLength = 64;
const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const monthName =
  /^(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?|sep(?:t|tember)?|oct(?:ober)?|(?:nov|dec)(?:ember)?)$/i;
const foreignMonth =
  /^(?:janv|ene|gen|f[eé]vr?|mär|mr[zt]|mars|a[bv]r|m[ae]i|mag|jui[nl]|giu|lug|août|ago|set|o[ktu]t|dez|d[éi]c)$/i;

/** Returns the cell that repeats those of these texts that a spreadsheet may convert. */
export function originalsCell(texts: readonly (readonly [heading: string, text: string])[]): string | undefined {
  const convertible = texts.filter(([, text]) => isConvertible(text));
  return convertible.length === 0 ? undefined : JSON.stringify(Object.fromEntries(convertible));
}

/** Returns the cells of an exported row as they were before a spreadsheet converted them. */
export function restoredCells(cells: readonly string[], headings: readonly string[]): readonly string[] {
  const cellOf = (heading: string): string => cells[headings.indexOf(heading)] ?? '';
  const [originals] = jsonListOf(`[${cellOf(originalsHeading)}]`) ?? [];
  return cells.map((cell, i) => {
    const heading = headings[i] ?? '';
    const original = isObject(originals) ? originals[heading] : undefined;
    if (typeof original === 'string') return isConversion(original, cell) ? original : cell;
    return heading === 'code' ? codeIn(cellOf('short_url'), cell) : cell;
  });
}

/** Exports before release 0.8 have only the short URL. Its base may have a path, and a date has up to three segments. */
function codeIn(shortUrl: string, cell: string): string {
  if (shortUrl.endsWith(`/${cell}`)) return cell;
  const segments = shortUrl.split('/').slice(3);
  const codes = [3, 2, 1].map((count) => pathCode(segments.slice(-count).join('/')));
  return codes.find((code) => isConversion(code, cell)) ?? cell;
}

function isConvertible(text: string): boolean {
  if (text.length > convertibleMaxLength) return false;
  if (!/\d/.test(text)) return isBoolean(text);
  return wordsOf(text).every((word) => monthName.test(word) || /^(?:e|t|[ap]m)$/i.test(word));
}

function isBoolean(text: string): boolean {
  return text.length > 3 && (isOn(text) || isOff(text));
}

function isConversion(original: string, cell: string): boolean {
  if (!isConvertible(original) || cell.length > convertibleMaxLength) return false;
  if (isBoolean(original)) return isOn(original) ? isOn(cell) : isOff(cell);
  const before = numbersOf(original);
  const after = numbersOf(cell);
  if (before.length > 0 && after.length > 0)
    return before.some((a) => after.some((b) => Math.abs(a - b) <= Math.abs(a) * roundingOf(cell)));
  // A date or time without a format is a number of days.
  return datePartsOf(original).length > 1 && (/^(?:\d{5}|0[.,]\d+)$/.test(cell) || isDateOf(original, cell));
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

/** A spreadsheet reorders the parts of a date, adds the missing ones, and names the month in its own language. */
function isDateOf(original: string, cell: string): boolean {
  const parts = datePartsOf(original);
  // A workbook stores a time of day as a time on the day zero of its calendar.
  const remaining = [...datePartsOf(cell.replace(/^1899-12-3[01]/, ''))];
  const words = wordsOf(cell).filter((word) => !monthName.test(word) && !/^(?:t|z|[ap]m)$/i.test(word));
  if (words.length > 1 || words.some((word) => !foreignMonth.test(word))) return false;
  const missing = parts.filter((part) => {
    const index = remaining.findIndex((one) => one === part || (/pm/i.test(cell) && one + 12 === part));
    if (index !== -1) remaining.splice(index, 1);
    return index === -1;
  });
  // Only zeros, and a missing day or year, are ever added.
  const hasYear = /\d{4}/.test(original);
  const isImplied = (part: number): boolean =>
    part === 0 || (parts.length < 3 && part === 1) || (!hasYear && part >= 20);
  if (!remaining.every(isImplied)) return false;
  return missing.length === words.length && missing.every((part) => part <= months.length);
}

function datePartsOf(text: string): readonly number[] {
  const named = wordsOf(text).filter((word) => monthName.test(word));
  return [
    ...(text.match(/\d+/g) ?? []).map((digits) => Number(digits.replace(/^(?:19|20)(?=\d\d$)/, ''))),
    ...named.map((word) => months.indexOf(word.slice(0, 3).toLowerCase()) + 1),
  ];
}

function wordsOf(text: string): readonly string[] {
  return text.match(/\p{L}+/gu) ?? [];
}
