// SPDX-License-Identifier: Apache-2.0
// Translates the page of a shared report, which shares its components with the console. Each text is written in
// English where it is used, and is also the key of its translations, so the type check finds any that is missing. The
// console is always in English, and does not load the translations.
import type { Translation } from './translations/de.ts';
import type { Language } from './translations/languages.ts';
import { validLocales } from './translations/locales.ts';

/** `{name}` stands for a value. `singular|plural` depends on the value `count`. */
export type Text = keyof Translation;

const english: Language = { tag: 'en' };
const browserLocale = validLocales(navigator.languages)[0]?.baseName ?? 'en';
let current = english;

/** Applies to whatever is rendered next. */
export function setLanguage(language = english): void {
  current = language;
}

/** The locale of numbers and dates. It is the reader's even if the texts are not translated into their language. */
export function locale(): string {
  return current.formats ?? browserLocale;
}

/** The language of the texts, for words that become part of a sentence. */
export function textLanguage(): string {
  return current.tag;
}

export function isTranslated(): boolean {
  return current.translation !== undefined;
}

export function t(text: Text, values: Readonly<Record<string, string | number>> = {}): string {
  const [singular = '', plural = singular] = (current.translation?.[text] ?? text).split('|');
  const isSingular =
    singular === plural || new Intl.PluralRules(textLanguage()).select(Number(values['count'])) === 'one';
  return (isSingular ? singular : plural).replaceAll(
    /\{(\w+)\}/g,
    (placeholder, name: string) => values[name]?.toLocaleString(locale()) ?? placeholder,
  );
}

export function clicksText(count: number): string {
  return t('{count} click|{count} clicks', { count });
}
