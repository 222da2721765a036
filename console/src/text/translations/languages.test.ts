// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { clicksText, setLanguage, t } from '../language.ts';
import { de } from './de.ts';
import { languageFor, languages } from './languages.ts';

afterEach(() => setLanguage());

const texts = Object.keys(de);
const placeholdersOf = (text: string) => [...new Set(text.match(/\{\w+\}/g))].toSorted();

test.for(languages.slice(1))('%s has every text, with its placeholders and plural', ([code, , translation = de]) => {
  expect(Object.keys(translation)).toEqual(texts);
  const hasPlural = new Intl.PluralRules(code).resolvedOptions().pluralCategories.includes('one');
  for (const [text, translated] of Object.entries(translation)) {
    const forms = translated.split('|');
    expect(forms, text).toHaveLength(hasPlural ? text.split('|').length : 1);
    for (const form of forms) {
      expect(form, text).not.toBe('');
      expect(placeholdersOf(form), text).toEqual(placeholdersOf(text));
    }
  }
});

test('every translated text is in use', () => {
  const root = join(import.meta.dirname, '../..');
  const source = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((path) => /(?<!\.test)\.tsx?$/.test(path) && !path.includes('translations'))
    .map((path) => readFileSync(join(root, path), 'utf8'))
    .join('');
  const unused = texts.filter((text) => !source.includes(`'${text}'`));
  // The chart inserts its unit.
  expect(unused.filter((text) => !/^(?:Clicks per \w+|This \w+ is not over yet\.)$/.test(text))).toEqual([]);
});

test.for([
  [undefined, ['de-CH', 'en'], 'de-CH'],
  [undefined, ['it-IT', 'fr-CA', 'de'], 'fr-CA'],
  [undefined, ['en-GB', 'de'], 'en-GB'],
  [undefined, ['it', 'en_US@posix'], 'en'],
  [undefined, [], 'en'],
  ['ja', ['de'], 'ja'],
  ['pt', ['en', 'pt-PT'], 'pt-PT'],
  ['constructor', ['es-MX'], 'es-MX'],
] as const)('the choice %s and the browser’s %j select %s', ([chosen, browser, tag]) => {
  expect(languageFor(chosen, browser)).toMatchObject({ tag, code: tag.slice(0, 2) });
});

test('numbers and plurals follow the locale, and values stay text', () => {
  expect([0, 1, 1234].map(clicksText)).toEqual(['0 clicks', '1 click', '1,234 clicks']);
  setLanguage(languageFor('fr', []));
  expect([0, 2].map(clicksText)).toEqual(['0 clic', '2 clics']);
  setLanguage(languageFor('de', []));
  expect([1, 1234].map(clicksText)).toEqual(['1 Klick', '1.234 Klicks']);
  expect(t('Campaign “{utmCampaign}”, tag “{tag}”', { utmCampaign: '$& {tag}|x', tag: '2027' })).toBe(
    'Kampagne „$& {tag}|x“, Tag „2027“',
  );
});
