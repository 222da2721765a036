// SPDX-License-Identifier: Apache-2.0
// Recognizes the names of months in the languages in which spreadsheets write them as words.

const languages =
  'en af ar bg ca cs cy da de de-AT el es et eu fa-u-ca-gregory fi fr ga gl he hi hr hu id is it lt lv mk ms nb nl pl pt ro ru sk sl sq sr sr-Latn sv sw tr uk';
/** Excel abbreviates March differently from the standard locale data of German and Dutch. */
const otherNames = ['mrz', 'mrt'];

let names: readonly string[] | undefined;

/** Whether the word is the name of a month, or the beginning of one. */
export function isMonthName(word: string): boolean {
  names ??= [...otherNames, ...languages.split(' ').flatMap(namesIn)];
  const start = folded(word);
  return names.some((name) => name.startsWith(start));
}

/** Some languages inflect a month after its day. */
function namesIn(language: string): readonly string[] {
  const formats = (['long', 'short'] as const).flatMap((month) =>
    [{ month }, { month, day: 'numeric' as const }].map(
      (parts) => new Intl.DateTimeFormat(language, { ...parts, timeZone: 'UTC' }),
    ),
  );
  return formats.flatMap((format) =>
    Array.from({ length: 12 }, (_, month) => format.formatToParts(Date.UTC(2024, month)))
      .flat()
      .filter(({ type }) => type === 'month')
      .map(({ value }) => folded(value.replace(/^d(?:e |[’'])/, ''))),
  );
}

function folded(text: string): string {
  return text.normalize('NFD').replaceAll(/\p{M}/gu, '').toLowerCase();
}
