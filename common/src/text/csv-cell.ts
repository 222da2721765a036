// SPDX-License-Identifier: Apache-2.0
// Writes text as a CSV cell (RFC 4180) that a spreadsheet displays instead of evaluating it.
import { escapeCharacter } from './control-characters.ts';

/** A spreadsheet in a locale with another separator also starts a cell after a semicolon, tab or line break. */
const formulaStart = /(?<=^|[;\t\r\n])(?=['" ]*[=+\-@＝＋－＠])|^(?='*[\t\r\n])/g;
/** A spreadsheet may drop these, and then find a formula behind them. */
const controls = /[^\P{Cc}\t\r\n]/gu;
/** Matches every text that must be escaped, guarded or quoted. One test is far cheaper than the replacements. */
const special = /^['" ]*[=+\-@＝＋－＠]|[",;\p{Cc}]/u;

/** Puts an apostrophe before text that a spreadsheet would evaluate, such as the code `-1`. */
export function guardFormulas(text: string): string {
  return text.replaceAll(formulaStart, "'");
}

export function csvCell(text: string): string {
  if (!special.test(text)) return text;
  const inert = guardFormulas(text.replaceAll(controls, escapeCharacter));
  return /[",;\t\r\n]/.test(inert) ? `"${inert.replaceAll('"', '""')}"` : inert;
}
