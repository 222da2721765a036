// SPDX-License-Identifier: Apache-2.0
// Escapes user-supplied text for a terminal, which would otherwise interpret its control characters.
import { escapeControls } from '../text/control-characters.ts';

/** Control and format characters, including bidirectional overrides and line separators. */
const invisible = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu;

/** Escapes invisible characters, as in `\u{9b}`. */
export function visibleText(text: string): string {
  return text.replaceAll(invisible, (one) => `\\u{${(one.codePointAt(0) ?? 0).toString(16)}}`);
}

/** Serializes to single-line JSON with all control characters escaped. */
export function jsonLine(value: unknown): string {
  return escapeControls(JSON.stringify(value));
}

/** Serializes to indented JSON with all control characters in strings escaped. */
export function jsonText(value: unknown): string {
  return escapeControls(JSON.stringify(value, null, 2));
}
