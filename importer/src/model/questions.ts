// SPDX-License-Identifier: Apache-2.0
// A doubt about the columns stops an import with a question. Each answer is a set of options that resolves that doubt,
// which the CLI prints as flags and the console offers as a button.
import { normalizeHeading } from './headings.ts';
import type { Field } from './headings.ts';
import type { Answer } from './messages.ts';
import { excerpt } from './source.ts';
import type { ReadOptions } from './source.ts';

export interface Question {
  readonly text: string;
  readonly answers: readonly Answer[];
}

/** Names a column in a message. */
export function labelOf(headings: readonly string[], index: number): string {
  const heading = headings[index] ?? '';
  return heading === '' || headings.indexOf(heading) !== index ? String(index + 1) : excerpt(heading);
}

/** Resolves a heading or a column number. Returns -1 for an empty text, and -2 for a heading that is absent. */
export function indexOfColumn(headings: readonly string[], column: string): number {
  if (/^\d*$/.test(column.trim())) return Number(column) - 1;
  const name = normalizeHeading(column);
  const exact = headings.indexOf(column);
  const index = exact === -1 ? headings.findIndex((heading) => normalizeHeading(heading) === name) : exact;
  return index === -1 ? -2 : index;
}

/** Returns a text that selects the column, and that neither a shell nor a list flag alters within double quotes. */
export function referenceTo(headings: readonly string[], index: number): string {
  const heading = headings[index] ?? '';
  const isUsable = (text: string): boolean =>
    /^[\p{L}\p{N}][\p{L}\p{M}\p{N} _./()-]{0,59}$/u.test(text) && indexOfColumn(headings, text) === index;
  return [heading.trim(), normalizeHeading(heading)].find(isUsable) ?? String(index + 1);
}

export function readAs(field: Field, headings: readonly string[], index: number): Answer {
  return { columns: { [field]: referenceTo(headings, index) } };
}

export function ignoring(headings: readonly string[], index: number): Answer {
  return { ignore: [referenceTo(headings, index)] };
}

export const generateCodes: Answer = { columns: { code: '' } };

export function withAnswer(options: ReadOptions, { columns, ignore = [] }: Answer): ReadOptions {
  return { ...options, columns: { ...options.columns, ...columns }, ignore: [...(options.ignore ?? []), ...ignore] };
}
