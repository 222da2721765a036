// SPDX-License-Identifier: Apache-2.0
import { escapeCharacter, escapeControls } from '../text/control-characters.ts';

/**
 * Formats a table for the terminal. Each column is as wide as its widest cell, and columns are separated by two spaces.
 */
export function renderTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [head.map((cell) => cell.toUpperCase()), ...rows.map((row) => row.map(singleLine))];
  // The last column is not padded, because one long cell would lengthen every row.
  const widths = head.slice(0, -1).map(() => 0);
  for (const line of lines) {
    for (const [i, width] of widths.entries()) widths[i] = Math.max(width, (line[i] ?? '').length);
  }
  return lines
    .map((line) =>
      head
        .map((_, i) => (line[i] ?? '').padEnd(widths[i] ?? 0))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

/** A line break in a cell could otherwise forge a row. */
function singleLine(cell: string): string {
  return escapeControls(cell).replaceAll(/[\t\n]/g, escapeCharacter);
}

/** Renders `name  value` for each pair that has a value. Continuation lines are indented, so they cannot forge a pair. */
export function renderPairs(pairs: Readonly<Record<string, string | number | boolean | undefined>>): string {
  const known = Object.entries(pairs).filter(([, value]) => value !== undefined && value !== '');
  const width = Math.max(0, ...known.map(([name]) => name.length));
  const lineBreak = `\n${' '.repeat(width + 2)}`;
  return known
    .map(([name, value]) => `${name.padEnd(width)}  ${escapeControls(String(value)).replaceAll('\n', lineBreak)}`)
    .join('\n');
}
