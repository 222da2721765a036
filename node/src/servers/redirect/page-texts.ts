// SPDX-License-Identifier: Apache-2.0
// Combines the translations of the visitor pages with the overrides in `redirect.texts`.
import { translations } from './page-translations.ts';
import type { Language, Texts } from './page-translations.ts';

export interface PageTexts {
  readonly texts: Readonly<Record<Language, Texts>>;
  /** The lines that override nothing. */
  readonly ignored: readonly string[];
}

/** Each line of `overrides` is `LANGUAGE.NAME: TEXT`. */
export function pageTextsOf(overrides: string): PageTexts {
  const texts = structuredClone<Record<string, Record<string, string>>>(translations);
  const ignored: string[] = [];
  for (const line of overrides.split(/\r\n?|\n/).map((one) => one.trim())) {
    const [, language = '', name = '', text = ''] = /^([a-z]{2})\.(\w+)\s*[:=]\s*(.+)$/i.exec(line) ?? [];
    const table = texts[language.toLowerCase()];
    if (table !== undefined && Object.hasOwn(table, name)) table[name] = /^(["'])(.*)\1$/.exec(text)?.[2] ?? text;
    else if (line !== '') ignored.push(line);
  }
  return { texts: texts as PageTexts['texts'], ignored };
}
