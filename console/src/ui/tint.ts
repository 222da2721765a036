// SPDX-License-Identifier: Apache-2.0
/** Derives a stable color from a name, for the style of an element with the class `tinted`. */
export function tintOf(text: string): Record<string, number> {
  return { '--hue': new TextEncoder().encode(text).reduce((hue, byte) => (hue * 37 + byte) % 359, 0) };
}
