// SPDX-License-Identifier: Apache-2.0
// Combines the translations of the visitor pages with the texts of `redirect.texts` and of a domain, which may be in
// any language. A missing text comes from a less specific language (`pt` for `pt-BR`), and finally from English.
import { translations } from './page-translations.ts';
import type { TextName } from './page-translations.ts';

interface TextLine {
  readonly language: string;
  readonly name: TextName;
  /** The text as it was written, with any enclosing quotes. */
  readonly value: string;
}

export interface PageText {
  readonly text: string;
  /** True if English replaces a missing text. */
  readonly isUntranslated: boolean;
}

/** Returns the canonical form of a BCP 47 tag such as `pt-BR`, or undefined if it is malformed. */
export function languageTagOf(text: string): string | undefined {
  if (!/^[a-z]{2,3}(?:[_-][a-z\d]{2,8}){0,3}$/i.test(text)) return undefined;
  try {
    return new Intl.Locale(text.replaceAll('_', '-')).baseName;
  } catch {
    return undefined;
  }
}

/** Each line is `LANGUAGE.NAME: TEXT`. */
export function parseTexts(texts: string): {
  readonly lines: readonly TextLine[];
  readonly invalid: readonly string[];
} {
  const lines: TextLine[] = [];
  const invalid: string[] = [];
  for (const line of texts.split(/\r\n?|\n/).map((one) => one.trim())) {
    const [, tag = '', name = '', value = ''] = /^([\w-]+)\.(\w+)\s*[:=]\s*(.+)$/s.exec(line) ?? [];
    const language = languageTagOf(tag);
    if (language !== undefined && isTextName(name)) lines.push({ language, name, value });
    else if (line !== '') invalid.push(line);
  }
  return { lines, invalid };
}

function isTextName(name: string): name is TextName {
  return Object.hasOwn(translations.en, name);
}

export class PageTexts {
  readonly languages: readonly string[];
  readonly #byLanguage = new Map<string, Partial<Record<TextName, string>>>(Object.entries(translations));

  /** Later lines override earlier ones. */
  constructor(texts: string) {
    for (const { language, name, value } of parseTexts(texts).lines) {
      const text = /^(["'])(.*)\1$/.exec(value)?.[2] ?? value;
      this.#byLanguage.set(language, { ...this.#byLanguage.get(language), [name]: text });
    }
    this.languages = [...this.#byLanguage.keys()];
  }

  find(language: string, name: TextName): PageText {
    for (const subtags = language.split('-'); subtags.length > 0; subtags.pop()) {
      const text = this.#byLanguage.get(subtags.join('-'))?.[name];
      if (text !== undefined) return { text, isUntranslated: false };
    }
    return { text: this.find('en', name).text, isUntranslated: true };
  }
}
