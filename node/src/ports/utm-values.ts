// SPDX-License-Identifier: Apache-2.0
// Extracts the UTM values by which clicks are grouped and links are selected. The search index and the click
// services must agree on them.

const parameterNames = { utmSource: 'utm_source', utmMedium: 'utm_medium', utmCampaign: 'utm_campaign' } as const;
export type UtmField = keyof typeof parameterNames;
export type UtmSelector = Readonly<Partial<Record<UtmField, string | undefined>>>;
export type UtmValues = Readonly<Record<UtmField, string>>;

export const utmFields = Object.keys(parameterNames) as readonly UtmField[];

export function byUtmField<T>(valueOf: (field: UtmField) => T): Readonly<Record<UtmField, T>> {
  return { utmSource: valueOf('utmSource'), utmMedium: valueOf('utmMedium'), utmCampaign: valueOf('utmCampaign') };
}

const noValues = byUtmField(() => 'none');
/** Matches every URL that can have a UTM parameter. The URL parser decodes escapes and removes tabs in a name. */
const mayHaveUtm = /utm_|[%\s]/i;

/** Returns each value in lower case, or `none`. */
export function utmOf(url: string): UtmValues {
  if (!url.includes('?') || !mayHaveUtm.test(url)) return noValues;
  const firstValues = new Map<string, string>();
  for (const [name, value] of URL.parse(url)?.searchParams ?? []) {
    const key = name.toLowerCase();
    if (!firstValues.has(key)) firstValues.set(key, value);
  }
  return byUtmField((field) => normalizeUtm(firstValues.get(parameterNames[field]) ?? '') || 'none');
}

export function selectsUtm(selector: UtmSelector): boolean {
  return utmFields.some((field) => selector[field] !== undefined);
}

/** Returns a test for whether values match the selector, which is normalized only once. */
export function utmMatcher(selector: UtmSelector): (values: UtmValues) => boolean {
  const wanted = utmFields.flatMap((field) =>
    selector[field] === undefined ? [] : { field, value: normalizeUtm(selector[field]) },
  );
  return (values) => wanted.every(({ field, value }) => values[field] === value);
}

/** Returns a phrase such as `utm_source mail` for each value other than `none`. */
export function utmPhrases(values: UtmSelector): string[] {
  const phrases: string[] = [];
  for (const field of utmFields) {
    const given = values[field] ?? 'none';
    const value = given === 'none' ? given : normalizeUtm(given);
    if (value !== 'none') phrases.push(`${parameterNames[field]} ${value}`);
  }
  return phrases;
}

/** A valid URL can contain control characters in percent-encoded form. */
export function normalizeUtm(value: string): string {
  return value
    .replaceAll(/\p{Cc}+/gu, ' ')
    .trim()
    .toLowerCase();
}
