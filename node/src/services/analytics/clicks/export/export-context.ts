// SPDX-License-Identifier: Apache-2.0
// Describes what the figures of a file cover, because the file is passed on without the request that produced it.
import { utmFields } from '../../../../ports/utm-values.ts';
import type { LinkSelector } from '../query/link-selection.ts';
import type { ClickFilter } from '../read/click-filter.ts';
import type { Period } from '../read/click-period.ts';
import { LocalDays } from '../read/local-days.ts';

export type Filters = LinkSelector & ClickFilter;

const linkFields = ['code', 'codes', 'tag', 'tags', 'creatorId', 'domain', 'currentLinks'] as const;
const visitFields = [
  'country',
  'device',
  'os',
  'browser',
  'referrer',
  'source',
  'rule',
  'destination',
  'scan',
] as const;

/** Returns an entry such as `country=DE,AT` for each selector and filter that is set. */
export function filterTexts(filters: Filters): string[] {
  const texts = [...linkFields, ...utmFields, ...visitFields].flatMap((name) => {
    const text = String(filters[name] ?? '');
    return text === '' ? [] : `${name}=${text}`;
  });
  return filters.testStart === undefined ? texts : [...texts, `testStart=${new Date(filters.testStart).toISOString()}`];
}

/** Returns the parameters that select the same days again. */
export function datesOf({
  fromMs,
  toMs,
  timeZone,
}: Pick<Period, 'fromMs' | 'toMs' | 'timeZone'>): Record<'from' | 'to' | 'timeZone', string> {
  const local = new LocalDays(timeZone);
  return { from: local.format(fromMs).slice(0, 10), to: local.format(toMs - 1).slice(0, 10), timeZone };
}
