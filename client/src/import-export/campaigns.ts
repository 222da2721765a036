// SPDX-License-Identifier: Apache-2.0
// Reads campaign sheets, whose UTM columns become parameters of the destinations.
import { parameterOf, withParameter } from '../url-parameters.ts';
import { isNull } from './cells.ts';
import { isHeadingOf } from './headings.ts';
import type { Field } from './headings.ts';
import { excerpt } from './source.ts';
import type { Fields } from './source.ts';

export const utmParameters = {
  utmSource: 'utm_source',
  utmMedium: 'utm_medium',
  utmCampaign: 'utm_campaign',
  utmTerm: 'utm_term',
  utmContent: 'utm_content',
  utmId: 'utm_id',
} as const satisfies Partial<Record<Field, string>>;
export const utmFields = Object.keys(utmParameters) as readonly (keyof typeof utmParameters)[];

/** Finds UTM columns whose headings have another meaning in other tables. `names` are the normalized headings. */
export function impliedUtmColumns(names: readonly string[]): Partial<Record<Field, number>> {
  const has = (field: Field, word: string): boolean => names.some((name) => name === word || isHeadingOf(field, name));
  const isBare =
    has('utmSource', 'source') &&
    has('utmMedium', 'medium') &&
    ['source', 'medium'].some((word) => names.includes(word));
  const isLikeUrlBuilder = names.includes('campaignsource');
  const implied: Partial<Record<Field, number>> = {};
  for (const field of isBare || isLikeUrlBuilder ? utmFields : []) {
    const word = field.slice('utm'.length).toLowerCase();
    const headings = word === 'campaign' ? [word, 'campaignname'] : word === 'id' ? ['campaignid'] : [word];
    const index = headings.map((heading) => names.indexOf(heading)).find((one) => one >= 0);
    if (index !== undefined && !names.some((name) => isHeadingOf(field, name))) implied[field] = index;
  }
  return implied;
}

/** Whether a column says where a link is published. Its values look like codes, but are none. */
export function isChannelHeading(name: string): boolean {
  return /^(?:channel|platform|placement|audience|kanal|canal)$/.test(name);
}

/** Sets the row's UTM values in a web URL. A column takes precedence over a value that the URL already has. */
export function withCampaign(url: string, fields: Fields, warn: (message: string) => void): string {
  let result = url;
  for (const field of /^(?:https?:|\/)/i.test(url) ? utmFields : []) {
    const value = fields[field]?.trim() ?? '';
    if (isNull(value)) continue;
    const name = utmParameters[field];
    const former = parameterOf(url, name);
    if (former === value) continue;
    if (former !== '')
      warn(`${name} was changed from ${excerpt(former)} to ${excerpt(value)}, the value in its column`);
    result = withParameter(result, name, value);
  }
  return result;
}
