// SPDX-License-Identifier: Apache-2.0
// Shows texts of users on a terminal, which would obey the control characters in them.

/** Control and format characters, among them those that change the direction of a text, and line ends. */
const unseen = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu;
/** JSON escapes only those below U+0020. */
const laterControls = /[\u007F-\u009F]/g;

/** Writes what is no visible character as `\u{9b}`. */
export function visibleText(text: string): string {
  return text.replaceAll(unseen, (one) => `\\u{${(one.codePointAt(0) ?? 0).toString(16)}}`);
}

/** Writes JSON in one line, without control characters. */
export function jsonLine(value: unknown): string {
  return withoutControls(JSON.stringify(value));
}

/** Writes indented JSON, without control characters in its texts. */
export function jsonText(value: unknown): string {
  return withoutControls(JSON.stringify(value, null, 2));
}

function withoutControls(json: string): string {
  return json.replaceAll(laterControls, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
