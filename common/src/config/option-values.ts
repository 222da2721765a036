// SPDX-License-Identifier: Apache-2.0
// Parses, validates and formats option values by kind, such as integers, durations, sizes and lists.
import { dayMs, hourMs } from '../durations.ts';

/** Returns undefined if the value is valid, and otherwise a phrase that completes the sentence "The value is …". */
export type ValueCheck = (value: string) => string | undefined;

interface SpecCommon {
  /** One sentence for the reference page and `--help`. */
  readonly help: string;
  /** The unit or format of the value, such as `ms`, `bytes` or `host:port`. */
  readonly unit?: string;
  /** The letter of a short flag, such as `-n`. */
  readonly short?: string;
  /** The option has no default and must be set. */
  readonly required?: true;
  /** Describes how the default is derived from other options. */
  readonly derived?: string;
}

export interface StringSpec extends SpecCommon {
  readonly kind: 'string';
  /** Replaces the default limit on the number of characters. */
  readonly maxLength?: number;
  readonly default?: string;
  readonly check?: ValueCheck;
  /** The value is a file or directory path. */
  readonly path?: true;
  /** The value may be a `file:` URL. It may be relative (`file:../objects`) wherever relative paths are allowed. */
  readonly fileUrl?: true;
  /** The value never appears in messages. */
  readonly secret?: true;
  /** Use the value as given, without stripping trailing line breaks. */
  readonly verbatim?: true;
  /** In a YAML file, digits stay as they are written, instead of being parsed as a number. */
  readonly keepsDigits?: true;
  /** In a YAML file, a mapping stands for one `KEY: VALUE` line for each of its entries. */
  readonly acceptsMapping?: true;
}

export interface NumberSpec extends SpecCommon {
  /**
   * A `durationMs` value is a number of milliseconds, or has a unit: 500ms, 30s, 5m, 2h, 1d. A `bytes` value is a
   * number of bytes, or has a unit: 64KiB, 8MiB, 1GiB, 1TiB.
   */
  readonly kind: 'int' | 'durationMs' | 'bytes';
  readonly default?: number;
  readonly min: number;
  readonly max: number;
  /** Rejects a bare number other than 0. Use it where assuming the wrong unit would be harmful. */
  readonly needsUnit?: true;
}

export interface BoolSpec extends SpecCommon {
  readonly kind: 'bool';
  /** Without one, an option that is not set differs from both true and false. */
  readonly default?: boolean;
}

export interface EnumSpec extends SpecCommon {
  readonly kind: 'enum';
  readonly values: readonly (string | number)[];
  readonly default: string | number;
}

export interface ListSpec extends SpecCommon {
  readonly kind: 'list';
  readonly default: readonly string[];
  readonly maxItems: number;
  /** The maximum length of an item, if it differs from that of other texts. */
  readonly maxLength?: number;
  /** Items may contain commas, so each one needs its own flag. */
  readonly oneItemPerFlag?: true;
  /** Keep repeated items, for lists in which a later item overrides an earlier one. */
  readonly keepsRepeats?: true;
  /** Use items as given: keep surrounding whitespace and allow empty items. */
  readonly verbatim?: true;
  /** Checks each item. */
  readonly check?: ValueCheck;
}

export type OptionSpec = StringSpec | NumberSpec | BoolSpec | EnumSpec | ListSpec;
export type OptionValue = string | number | boolean | readonly string[];
export type Parsed = { readonly value: OptionValue } | { readonly problem: string };

/** Longer values are assumed to be mistakes. */
const textMaxLength = 4096;

const durationUnits: Readonly<Record<string, number>> = {
  '': 1,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: hourMs,
  d: dayMs,
};
const byteUnits: Readonly<Record<string, number>> = { '': 1, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 };

/**
 * Strips a leading byte-order mark and trailing line breaks. Shell command substitution strips only `\n`, so a value
 * read from a Windows file would otherwise end with `\r`.
 */
export function withoutLineEnd(text: string): string {
  return text.replace(/^\uFEFF/, '').replace(/[\r\n]+$/, '');
}

/** Parses a value from text (flags, variables) or from a YAML scalar or list. */
export function parseOption(spec: OptionSpec, given: unknown): Parsed {
  const isVerbatim = (spec.kind === 'string' || spec.kind === 'list') && spec.verbatim === true;
  const raw = typeof given === 'string' && !isVerbatim ? withoutLineEnd(given) : given;
  switch (spec.kind) {
    case 'string':
      return parseString(spec, raw);
    case 'int':
      return parseNumber(spec, raw, { '': 1 });
    case 'durationMs':
      return parseNumber(spec, raw, durationUnits);
    case 'bytes':
      return parseNumber(spec, raw, byteUnits);
    case 'bool':
      return parseBool(raw);
    case 'enum':
      return parseEnum(spec, raw);
    case 'list':
      return parseList(spec, raw);
  }
}

function parseString(spec: StringSpec, raw: unknown): Parsed {
  const text = scalarText(raw);
  if (text === undefined) return { problem: `${show(raw)} is not a string` };
  const { maxLength = textMaxLength } = spec;
  if (text.length > maxLength) return { problem: `is longer than ${maxLength} characters` };
  if (text === '' && spec.required === true) return { problem: 'must not be empty' };
  const wrong = spec.check?.(text);
  if (wrong === undefined) return { value: text };
  return { problem: spec.secret === true ? `is ${wrong}` : `${show(text)} is ${wrong}` };
}

function parseNumber(spec: NumberSpec, raw: unknown, units: Readonly<Record<string, number>>): Parsed {
  const match = /^(-?\d+)\s*([A-Za-z]*)$/.exec(scalarText(raw)?.trim() ?? '');
  const scale = units[match?.[2] ?? '-'];
  const accepted = Object.keys(units).filter((unit) => unit !== '');
  if (match === null || scale === undefined) {
    const bare = spec.needsUnit === true ? '' : ', optionally';
    const suffix = accepted.length === 0 ? '' : `${bare} with a unit (${accepted.join(', ')})`;
    return { problem: `${show(raw)} must be an integer${suffix}` };
  }
  const value = Number(match[1]) * scale;
  if (spec.needsUnit === true && match[2] === '' && value !== 0)
    return { problem: `${show(raw)} has no unit: add one of ${accepted.join(', ')}` };
  if (value < spec.min) return { problem: `${show(raw)} must be at least ${formatNumber(spec, spec.min)}` };
  if (value > spec.max) return { problem: `${show(raw)} must be at most ${formatNumber(spec, spec.max)}` };
  return { value };
}

function parseBool(raw: unknown): Parsed {
  const text = scalarText(raw);
  if (text === 'true') return { value: true };
  if (text === 'false') return { value: false };
  return { problem: `${show(raw)} must be true or false` };
}

function parseEnum(spec: EnumSpec, raw: unknown): Parsed {
  const text = scalarText(raw);
  const value = spec.values.find((one) => String(one) === text);
  return value === undefined ? { problem: `${show(raw)} must be one of ${spec.values.join(', ')}` } : { value };
}

function parseList(spec: ListSpec, raw: unknown): Parsed {
  const parts: unknown[] = Array.isArray(raw) ? raw : [raw];
  const items = spec.oneItemPerFlag === true ? parts : parts.flatMap(splitList);
  if (items.length > spec.maxItems) return { problem: `has ${items.length} items; the maximum is ${spec.maxItems}` };
  const { maxLength = textMaxLength } = spec;
  const value: string[] = [];
  for (const item of items) {
    const text = spec.verbatim === true ? scalarText(item) : scalarText(item)?.trim();
    if (text === undefined || (text === '' && spec.verbatim !== true) || text.length > maxLength) {
      return { problem: `${show(item)} is not a valid list item` };
    }
    const wrong = spec.check?.(text);
    if (wrong !== undefined) return { problem: `${show(text)} is ${wrong}` };
    if (!value.includes(text) || spec.keepsRepeats === true) value.push(text);
    // Repeating a flag is harmless, but a duplicate within one list is probably a typing error.
    else if (spec.oneItemPerFlag !== true) return { problem: `${show(text)} is listed twice` };
  }
  return { value };
}

function splitList(raw: unknown): unknown[] {
  const text = scalarText(raw);
  if (text === undefined) return [raw];
  return text.trim() === '' ? [] : text.split(/(?<!\\),/).map((item) => item.replaceAll('\\,', ','));
}

/** Formats a list for a flag or an environment variable, where a comma inside an item is written as `\,`. */
export function formatList(items: readonly string[]): string {
  return items.map((item) => item.replaceAll(',', '\\,')).join(',');
}

/**
 * Protects the commas in an item of a YAML sequence. An item that is itself a valid comma-separated list is still
 * split, because released configurations may rely on that.
 */
export function sequenceItem(spec: ListSpec, item: unknown): unknown {
  return typeof item === 'string' && 'problem' in parseList(spec, item) ? formatList([item]) : item;
}

function scalarText(raw: unknown): string | undefined {
  if (typeof raw === 'string') return raw;
  return typeof raw === 'number' || typeof raw === 'boolean' ? String(raw) : undefined;
}

function show(raw: unknown): string {
  const text = withoutPassword(JSON.stringify(raw) ?? String(raw));
  return text.length > 80 ? `${text.slice(0, 77)}…` : text;
}

/** Redacts the user name and password in a URL. Both may contain any character, because users paste them unescaped. */
function withoutPassword(text: string): string {
  const start = text.indexOf('//');
  const end = text.lastIndexOf('@');
  return start === -1 || end < start ? text : `${text.slice(0, start)}//…${text.slice(end)}`;
}

/** Formats a value as a person would write it: 8MiB, 10s, a,b. */
export function formatOption(spec: OptionSpec, value: OptionValue): string {
  if (typeof value === 'number' && (spec.kind === 'bytes' || spec.kind === 'durationMs'))
    return formatNumber(spec, value);
  return typeof value === 'object' ? formatList(value) : String(value);
}

function formatNumber(spec: NumberSpec, value: number): string {
  if (spec.kind === 'int' || value === 0) return String(value);
  const units = Object.entries(spec.kind === 'bytes' ? byteUnits : durationUnits).toReversed();
  const [unit, scale] = units.find(([name, one]) => name !== '' && value % one === 0) ?? ['', 1];
  return `${value / scale}${unit}`;
}

/** Describes the values that an option accepts, for the reference page. */
export function describeLimits(spec: OptionSpec): string {
  switch (spec.kind) {
    case 'int':
    case 'durationMs':
    case 'bytes':
      return `${formatNumber(spec, spec.min)} … ${formatNumber(spec, spec.max)}`;
    case 'enum':
      return spec.values.join(', ');
    case 'bool':
      return 'true, false';
    case 'list':
      return `at most ${spec.maxItems} items`;
    case 'string':
      return '';
  }
}

/** Describes the default, for help and the reference page. */
export function describeDefault(spec: OptionSpec): string {
  if (spec.required === true) return 'required';
  if (spec.derived !== undefined) return spec.derived;
  if (spec.default === undefined) return 'none';
  return formatOption(spec, spec.default) === '' ? 'empty' : formatOption(spec, spec.default);
}
