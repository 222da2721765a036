// SPDX-License-Identifier: Apache-2.0
// The languages of a shared report, which are those that the visitor pages have built in.
import { de } from './de.ts';
import type { Translation } from './de.ts';
import { es } from './es.ts';
import { fr } from './fr.ts';
import { ja } from './ja.ts';
import { validLocales } from './locales.ts';
import { pt } from './pt.ts';

export interface Language {
  /** The BCP 47 tag of the texts. */
  readonly tag: string;
  /** The BCP 47 tag of numbers and dates, if it is not the browser's. */
  readonly formats?: string | undefined;
  /** Undefined for English. */
  readonly translation?: Translation | undefined;
}

/** Each name is in its own language. */
export const languages: readonly (readonly [code: string, name: string, translation?: Translation])[] = [
  ['en', 'English'],
  ['de', 'Deutsch', de],
  ['es', 'Español', es],
  ['fr', 'Français', fr],
  ['pt', 'Português', pt],
  ['ja', '日本語', ja],
];

/**
 * Returns the language that the reader has chosen, or else the first of the browser's that is offered. A chosen language also
 * selects the formats. The browser supplies its region, so that `de-CH` and `en-GB` have their own numbers and dates.
 */
export function languageFor(
  chosen: string | undefined,
  browserTags: readonly string[],
): Language & { readonly code: string } {
  const preferred = validLocales(browserTags);
  const wanted = [chosen, ...preferred.map(({ language }) => language)];
  const [code = 'en', , translation] =
    wanted.flatMap((one) => languages.filter(([offered]) => offered === one))[0] ?? [];
  const tag = preferred.find(({ language }) => language === code)?.baseName ?? code;
  return { code, translation, tag, formats: code === chosen ? tag : undefined };
}
