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
  const [tag] = acceptedTags(header);
  if (tag === undefined) return [];
  const parts = tag.split('-');
  const [language = ''] = parts;
  const suffixes = [...parts.map((_, i) => parts.slice(1, i + 1)), ...impliedSubtags(tag)];
  const languages = synonyms.find((codes) => codes.includes(language)) ?? [language];
  return languages.flatMap((code) => suffixes.map((subtags) => [code, ...subtags].join('-').toLowerCase()));
}

/** Returns the offered language with the highest weight in an Accept-Language header, regardless of the region. */
export function bestLanguage<T extends string>(header: string, offered: readonly T[]): T | undefined {
  return acceptedTags(header).flatMap((tag) => offered.filter((language) => language === tag.split('-')[0]))[0];
}

/** Returns the acceptable tags in lower case, in order of preference. */
function acceptedTags(header: string): readonly string[] {
  const accepted: { readonly tag: string; readonly weight: number }[] = [];
  for (const item of header.slice(0, languageHeaderMaxLength).toLowerCase().replaceAll('_', '-').split(',')) {
    const [, tag, weight = '1'] = /^([a-z][a-z\d-]*)(?:\s*;\s*q=([\d.]+))?$/.exec(item.trim()) ?? [];
    if (tag !== undefined && Number(weight) > 0) accepted.push({ tag, weight: Number(weight) });
  }
  return accepted.toSorted((a, b) => b.weight - a.weight).map(({ tag }) => tag);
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
