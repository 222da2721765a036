// SPDX-License-Identifier: Apache-2.0
// The filters of the statistics. Each is a parameter of the route, so a view can be bookmarked, and Back undoes a step.
import { capitalize } from '../text/format.ts';
import { t, textLanguage } from '../text/language.ts';
import type { Text } from '../text/language.ts';
import { linkName } from '../text/link-name.ts';
import { readableHostOf } from '../text/primary-hosts.ts';
import { readableUrl } from '../text/readable-url.ts';

interface Filter {
  readonly title: Text;
  readonly labelOf: (value: string) => string;
}

const spellings = new Map(Object.entries({ ios: 'iOS', macos: 'macOS' }));
/** The values that are not proper names. */
const words = new Map<string, Text>([
  ['direct', 'Direct'],
  ['other', 'Other'],
  ['unknown', 'Unknown'],
  ['desktop', 'Desktop'],
  ['mobile', 'Mobile'],
  ['tablet', 'Tablet'],
  ['tv', 'TV'],
  ['HTTP client', 'HTTP client'],
]);

function spelled(name: string): string {
  const word = words.get(name);
  return word === undefined ? (spellings.get(name) ?? capitalize(name)) : t(word);
}

function utmLabel(value: string): string {
  if (value === '(unknown)') return t('(unknown)');
  return value === 'none' ? t('Not set') : value;
}

export function sourceLabel(name: string): string {
  return name === 'direct' || name === 'other' ? spelled(name) : name;
}

function countryLabel(code: string): string {
  if (!/^[a-z]{2}$/i.test(code)) return spelled(code);
  return new Intl.DisplayNames(textLanguage(), { type: 'region' }).of(code.toUpperCase()) ?? code;
}

function ruleLabel(name: string): string {
  if (name === 'none') return 'Default destination';
  if (name === 'other') return 'Not recorded';
  return /^(?:rule|destination)-[0-9a-f]{8}$/.test(name)
    ? 'Former destination'
    : readableUrl(name).replace(/^https?:\/\//, '');
}

export const filters = {
  link: { title: 'Link', labelOf: linkName },
  tag: { title: 'Tag', labelOf: String },
  creator: { title: 'Owner', labelOf: String },
  domain: { title: 'Domain', labelOf: readableHostOf },
  utmSource: { title: 'UTM source', labelOf: utmLabel },
  utmMedium: { title: 'UTM medium', labelOf: utmLabel },
  utmCampaign: { title: 'Campaign', labelOf: utmLabel },
  source: { title: 'Source', labelOf: sourceLabel },
  referrer: { title: 'Referrer', labelOf: sourceLabel },
  country: { title: 'Country', labelOf: countryLabel },
  device: { title: 'Device', labelOf: spelled },
  os: { title: 'System', labelOf: spelled },
  browser: { title: 'Browser', labelOf: spelled },
  rule: { title: 'Rule', labelOf: ruleLabel },
  destination: { title: 'Destination', labelOf: ruleLabel },
  scan: { title: 'QR scans', labelOf: (value) => t(value === 'true' ? 'Only' : 'Excluded') },
} as const satisfies Record<string, Filter>;

export type FilterName = keyof typeof filters;
export type Chosen = Readonly<Partial<Record<FilterName, string>>>;

export const visitFilters = ['source', 'referrer', 'country', 'device', 'os', 'browser', 'scan'] as const;
export const utmFilters = ['utmSource', 'utmMedium', 'utmCampaign'] as const;
/** The API accepts either these or a link. They stay in the route while a link is selected, and apply again afterwards. */
export const linkSelectors: readonly FilterName[] = ['tag', 'creator', 'domain'];
/** The filters of Analytics that a comparison also has. */
export const commonFilters: readonly FilterName[] = [...linkSelectors, ...utmFilters, ...visitFilters];

/** Returns those of a screen's filters that the route sets. */
export function chosenIn(params: URLSearchParams, names: readonly FilterName[]): Chosen {
  const hasLink = names.includes('link') && Boolean(params.get('link'));
  const applicable = names.filter((name) => params.get(name) && !(hasLink && linkSelectors.includes(name)));
  return Object.fromEntries(applicable.map((name) => [name, params.get(name)]));
}

/** Returns the parameters of the API. */
export function queryOf({
  link,
  creator,
  scan,
  source,
  referrer,
  country,
  device,
  os,
  browser,
  rule,
  destination,
  ...rest
}: Chosen) {
  const list = (value: string | undefined): string[] | undefined => (value === undefined ? undefined : [value]);
  return {
    ...rest,
    codes: list(link),
    creatorId: creator,
    scan: scan === undefined ? undefined : scan === 'true',
    source: list(source),
    referrer: list(referrer),
    country: list(country),
    device: list(device),
    os: list(os),
    browser: list(browser),
    rule: list(rule),
    destination: list(destination),
  };
}

/** Returns the address of a route with some filters changed. An empty value removes a filter. */
export function hrefWith(
  { path, params: current }: { readonly path: string; readonly params: URLSearchParams },
  changes: Chosen,
): string {
  const params = new URLSearchParams(current);
  if (linkSelectors.some((name) => changes[name])) params.delete('link');
  for (const [name, value] of Object.entries(changes))
    if (value === '') params.delete(name);
    else params.set(name, value);
  return params.size === 0 ? `#${path}` : `#${path}?${params}`;
}
