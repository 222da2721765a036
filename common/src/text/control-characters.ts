// SPDX-License-Identifier: Apache-2.0
// Escapes the characters that a terminal or a spreadsheet would interpret instead of displaying them.

/** Control characters other than tabs and line feeds, line separators, and bidirectional overrides. */
const controls = /[^\P{Cc}\t\n]|[\u2028-\u202E\u2066-\u2069]/gu;

/** Keeps tabs and line feeds. The escapes have the form `\u001b`, so JSON keeps its meaning. */
export function escapeControls(text: string): string {
  return text.replaceAll(controls, escapeCharacter);
}

export function escapeCharacter(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
