// SPDX-License-Identifier: Apache-2.0
// Converts the filters of a query, as people type them, to the names that are stored. A value that can match no visit
// is rejected, because zero clicks would look like a result.
import { ServiceError } from '@shortlink/common/errors.ts';
import { tagFilter, urlFilter } from '../../../links/fields/link-filters.ts';
import { referrerHost } from '../../visitors/referrer.ts';
import { sourceNames, sourceOf } from '../../visitors/sources.ts';
import type { ClickFilter } from '../read/click-filter.ts';
import type { LinkSelector } from './link-selection.ts';

const valuesMax = { tags: 20, browser: 50, referrer: 50, source: 50 } as const;
/** Geolocation databases also use AP for Asia-Pacific, and the codes that ISO 3166-1 leaves to its users. */
const unofficialCountry = /^(?:A[AP]|Q[M-Z]|X[A-Z]|ZZ)$/;

/** @throws ServiceError invalid */
export async function withStoredNames<Query extends ClickFilter & LinkSelector>(query: Query): Promise<Query> {
  const stored = (values: readonly string[] | undefined, convert: (given: string) => string | readonly string[]) =>
    values?.flatMap((value) => convert(value));
  // Loaded on demand, because the parsers are large and this thread has no other use for them.
  const browserNames = query.browser === undefined ? [] : (await import('../../visitors/user-agent.ts')).browserNames;
  return {
    ...query,
    tags: stored(valuesOf(query, 'tags'), tagFilter),
    country: stored(query.country, countriesOf),
    browser: stored(valuesOf(query, 'browser'), (name) => browserOf(name, browserNames)),
    referrer: stored(valuesOf(query, 'referrer'), (name) => referrersOf(name, 'referrer')),
    source: stored(valuesOf(query, 'source'), (name) => referrersOf(name, 'source').map((one) => sourceOf(one))),
    rule: stored(query.rule, (name) => (/^(?:none|[a-z]+-[\da-f]{8})$/i.test(name) ? name : urlFilter(name, 'rule'))),
  };
}

/** None of these names can contain a comma, so it separates values. */
function valuesOf(query: ClickFilter & LinkSelector, field: keyof typeof valuesMax): readonly string[] | undefined {
  const values = query[field]?.flatMap((text) => text.split(',').map((one) => one.trim())).filter(Boolean);
  // An empty list would select everything.
  if (values === undefined || values.length === 0) return query[field];
  if (values.length <= valuesMax[field]) return values;
  throw new ServiceError('invalid', `${field} must have 1 to ${valuesMax[field]} values`, { field });
}

function countriesOf(given: string): readonly string[] {
  const code = given.toUpperCase();
  if (code === 'UNKNOWN') return [given];
  // Imported visits may have either code.
  if (code === 'UK') return ['GB', code];
  const name = new Intl.DisplayNames('en', { type: 'region', fallback: 'none' }).of(code);
  if (name !== undefined || unofficialCountry.test(code)) return [code];
  throw new ServiceError('invalid', `${code} is not an ISO 3166-1 country code, such as GB or JP`, {
    field: 'country',
  });
}

/** Accepts a name with fewer or more words, such as Edge or Mozilla Firefox, if only one browser fits. */
function browserOf(given: string, browserNames: readonly string[]): string {
  const exact = findName(['unknown', ...browserNames], given);
  if (exact !== undefined) return exact;
  const has = (text: string, words: string): boolean => ` ${text} `.toLowerCase().includes(` ${words} `.toLowerCase());
  const similar = browserNames.filter((name) => has(name, given) || has(given, name));
  if (similar[0] !== undefined && similar.length === 1) return similar[0];
  const examples = similar.length > 0 ? similar.slice(0, 5) : ['Chrome', 'Safari', 'Microsoft Edge'];
  const message = `no browser is named ${JSON.stringify(given)}; use a name from the statistics, such as ${examples.join(', ')}`;
  throw new ServiceError('invalid', message, { field: 'browser' });
}

function referrersOf(given: string, field: 'referrer' | 'source'): readonly string[] {
  const named = findName(['direct', 'other', ...sourceNames], given);
  if (named !== undefined) return [named];
  const host = referrerHost(URL.parse(given.includes('://') ? given : `https://${given}`)?.href ?? '');
  if (host === undefined) {
    const message = `${field} must be a host name, a source such as Facebook, or direct, got ${JSON.stringify(given)}`;
    throw new ServiceError('invalid', message, { field });
  }
  // A single word may be an intranet host, or another name of a service, such as Twitter.
  const service = host.includes('.') ? undefined : findName(sourceNames, sourceOf(`${host}.com`));
  return service === undefined ? [host] : [host, service];
}

function findName(names: readonly string[], given: string): string | undefined {
  return names.find((name) => name.toLowerCase() === given.toLowerCase());
}
