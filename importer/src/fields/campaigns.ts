// SPDX-License-Identifier: Apache-2.0
// Reads campaign sheets, whose UTM columns become parameters of the destinations.
import { percentDecoded } from '@shortlink/client/codes.ts';
import { parameterOf, partsOf, withPairs, withParameter } from '@shortlink/client/url-parameters.ts';
import { isAbsoluteUrl, isNull } from '../model/cells.ts';
import { isHeadingOf } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';
import { excerpt } from '../model/source.ts';
import type { SourceRow } from '../model/source.ts';

export const utmParameters = {
  utmSource: 'utm_source',
  utmMedium: 'utm_medium',
  utmCampaign: 'utm_campaign',
  utmTerm: 'utm_term',
  utmContent: 'utm_content',
  utmId: 'utm_id',
} as const satisfies Partial<Record<Field, string>>;
export const utmFields = Object.keys(utmParameters) as readonly (keyof typeof utmParameters)[];

const utmWords = new Map<string, (typeof utmFields)[number]>([
  ['source', 'utmSource'],
  ['medium', 'utmMedium'],
  ['campaign', 'utmCampaign'],
  ['campaignname', 'utmCampaign'],
  ['term', 'utmTerm'],
  ['content', 'utmContent'],
  ['campaignid', 'utmId'],
]);

/** Returns what a normalized heading means in a campaign sheet, if it has another meaning in other tables. */
export function utmFieldOf(name: string): (typeof utmFields)[number] | undefined {
  return utmWords.get(name);
}

/** Finds the columns of a campaign sheet for the parameters that no heading states. */
export function impliedUtmColumns(names: readonly string[]): Partial<Record<Field, number>> {
  const implied: Partial<Record<Field, number>> = {};
  for (const [word, field] of utmWords)
    if (names.includes(word) && !names.some((name) => isHeadingOf(field, name))) implied[field] ??= names.indexOf(word);
  return implied;
}

/** Whether a heading that names the link in an export can mean something else in a campaign sheet. */
export function isVagueName(name: string): boolean {
  return /^(?:keyword|source|from|path|address|link|url|sourceurl)$/.test(name);
}

export const hasUtm = (url: string): boolean => /[?&]utm_\w+=/i.test(url);

/** Compares two URLs, regardless of the order and the encoding of their parameters. */
export function hasSameParameters(one: string, other: string): boolean {
  const keyOf = (url: string): string => {
    const { path, pairs, fragment } = partsOf(url);
    const values = pairs.map((pair) => percentDecoded(pair.replaceAll('+', ' '))).filter((pair) => !pair.endsWith('='));
    return JSON.stringify([path.replace(/\/$/, ''), values.toSorted(), fragment]);
  };
  return keyOf(one) === keyOf(other);
}

/** Joins a base URL and a path, each of which can have a query. */
export function withPath(url: string, path = ''): string {
  if (path.trim() === '' || isAbsoluteUrl(path)) return path.trim() || url;
  const base = partsOf(url);
  const rest = partsOf(path.trim());
  const joined = `${base.path.replace(/\/$/, '')}/${rest.path.replace(/^\//, '')}${rest.fragment || base.fragment}`;
  return withPairs(joined, [...base.pairs, ...rest.pairs]);
}

/** Whether a column says where a link is published. Its values look like codes, but are none. */
export function isChannelHeading(name: string): boolean {
  return /^(?:channel|platform|placement|audience|kanal|canal)$/.test(name);
}

/** In a campaign sheet, such a column describes an advertisement. In a list of redirects, it is a condition. */
export function isAudienceHeading(name: string): boolean {
  return /^(?:target|ad|campaign)?(?:languages?|country|countries|devices?)(?:code|name|type)?$/.test(name);
}

/**
 * Sets the row's UTM values in a web URL. A column takes precedence over a value that the URL already has, unless its
 * meaning is only implied: "Source" may be a label, such as "Facebook Ads", for a finished URL.
 */
export function withCampaign(
  url: string,
  { fields = {}, impliedUtm = {} }: Pick<SourceRow, 'fields' | 'impliedUtm'>,
  warn: (message: string) => void,
): string {
  let result = url;
  for (const field of /^(?:https?:|\/)/i.test(url) ? utmFields : []) {
    const value = fields[field]?.trim() ?? '';
    if (isNull(value)) continue;
    const name = utmParameters[field];
    const former = parameterOf(url, name);
    if (former === value) continue;
    if (former !== '' && field in impliedUtm) {
      warn(`the URL keeps its ${name} ${excerpt(former)}; to use ${excerpt(value)}, rename its column to ${name}`);
      continue;
    }
    if (former !== '')
      warn(`${name} was changed from ${excerpt(former)} to ${excerpt(value)}, the value in its column`);
    result = withParameter(result, name, value);
  }
  return result;
}
