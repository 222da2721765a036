// SPDX-License-Identifier: Apache-2.0
/** Bounds the work per request. Browsers send much shorter headers. */
export const languageHeaderMaxLength = 256;
/** Codes that name the same language. Browsers send `nb` or `nn` for Norwegian, and some still send withdrawn codes. */
const synonyms = [
  ['he', 'iw'],
  ['id', 'in'],
  ['yi', 'ji'],
  ['fil', 'tl'],
  ['nb', 'no'],
  ['nn', 'no'],
];

/**
 * Returns the language with the highest weight in an Accept-Language header (RFC 9110 §12.5.4), together with its
 * equivalent and less specific forms, all in lower case. Other languages are ignored, because most browsers add English
 * to any list.
 */
export function preferredLanguage(header: string): readonly string[] {
  let best = { tag: '', weight: 0 };
  for (const item of header.slice(0, languageHeaderMaxLength).toLowerCase().replaceAll('_', '-').split(',')) {
    const [, tag, weight = '1'] = /^([a-z][a-z\d-]*)(?:\s*;\s*q=([\d.]+))?$/.exec(item.trim()) ?? [];
    if (tag !== undefined && Number(weight) > best.weight) best = { tag, weight: Number(weight) };
  }
  if (best.tag === '') return [];
  const parts = best.tag.split('-');
  const [language = ''] = parts;
  const suffixes = [...parts.map((_, i) => parts.slice(1, i + 1)), ...impliedSubtags(best.tag)];
  const languages = synonyms.find((codes) => codes.includes(language)) ?? [language];
  return languages.flatMap((code) => suffixes.map((subtags) => [code, ...subtags].join('-').toLowerCase()));
}

/**
 * Returns the script and region that a tag implies (UTS #35, "Likely Subtags"): `zh-TW` and `zh-Hant` imply each other. A
 * bare language implies no region, so that `pt` does not match a rule for Brazil.
 */
function impliedSubtags(tag: string): readonly (readonly string[])[] {
  let given: Intl.Locale;
  try {
    given = new Intl.Locale(tag);
  } catch {
    return [];
  }
  const { script, region } = given.maximize();
  if (script === undefined) return [];
  const hasRegion = region !== undefined && (given.region ?? given.script) !== undefined;
  return hasRegion ? [[script], [region], [script, region]] : [[script]];
}
