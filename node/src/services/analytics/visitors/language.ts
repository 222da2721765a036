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
/** The ISO 15924 codes of those that are in current use. */
const rightToLeftScripts = new Set('Adlm Arab Aran Gara Hebr Mand Mend Nkoo Rohg Samr Syrc Thaa Yezi'.split(' '));

/**
 * Returns the language with the highest weight in an Accept-Language header (RFC 9110 §12.5.4), together with its
 * equivalent and less specific forms, all in lower case. Other languages are ignored, because most browsers add English
 * to any list.
 */
export function preferredLanguage(header: string): readonly string[] {
  const [tag] = acceptedTags(header);
  return tag === undefined ? [] : formsOf(tag);
}

function formsOf(tag: string): readonly string[] {
  const parts = tag.split('-');
  const suffixes = [...parts.map((_, i) => parts.slice(1, i + 1)), ...impliedSubtags(tag)];
  return languageCodesOf(tag).flatMap((code) => suffixes.map((subtags) => [code, ...subtags].join('-').toLowerCase()));
}

function languageCodesOf(tag: string): readonly string[] {
  const [language = ''] = tag.split('-');
  return synonyms.find((codes) => codes.includes(language)) ?? [language];
}

/**
 * Returns the offered language with the highest weight in an Accept-Language header. The script and the region only
 * choose among the variants of that language.
 */
export function bestLanguage(header: string, offered: readonly string[]): string | undefined {
  for (const tag of acceptedTags(header)) {
    const variants = languageCodesOf(tag).flatMap((code) =>
      offered.filter((one) => one === code || one.startsWith(`${code}-`)),
    );
    if (variants.length > 0) return variants.length === 1 ? variants[0] : closestVariant(tag, variants);
  }
  return undefined;
}

function closestVariant(tag: string, variants: readonly string[]): string | undefined {
  const script = scriptOf(tag);
  const forms = formsOf(tag);
  const readable = variants.filter((one) => scriptOf(one) === script);
  const matching = readable.filter((one) => forms.includes(one.toLowerCase())).toSorted((a, b) => b.length - a.length);
  return variants.find((one) => one.toLowerCase() === tag) ?? matching[0] ?? readable[0] ?? variants[0];
}

export function isRightToLeft(tag: string): boolean {
  return rightToLeftScripts.has(scriptOf(tag) ?? '');
}

function scriptOf(tag: string): string | undefined {
  return impliedSubtags(tag)[0]?.[0];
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
