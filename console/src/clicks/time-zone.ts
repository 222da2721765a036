// SPDX-License-Identifier: Apache-2.0
// Chooses the time zone of the statistics: the route's or the viewer's, or UTC if the browser or node does not know it.
import { ShortlinkError } from '@shortlink/client';

const rejected = new Set<string>();

/** Browsers that cannot identify the system's zone report `Etc/Unknown`, or nothing. */
export function ownZone(): string {
  return usable(Intl.DateTimeFormat().resolvedOptions().timeZone);
}

export function zoneOf(params: URLSearchParams): string {
  return params.get('tz') ? usable(params.get('tz')) : ownZone();
}

function usable(zone: string | null | undefined): string {
  if (!zone || rejected.has(zone)) return 'UTC';
  try {
    return Intl.DateTimeFormat('en', { timeZone: zone }) && zone;
  } catch {
    return 'UTC';
  }
}

/** Runs a request, and repeats it if the node rejects the time zone. `zoneOf` then returns UTC instead of that zone. */
export async function withKnownZone<T>(params: URLSearchParams, request: () => Promise<T>): Promise<T> {
  const zone = zoneOf(params);
  try {
    return await request();
  } catch (error) {
    if (!(error instanceof ShortlinkError) || error.field !== 'timeZone') throw error;
    rejected.add(zone);
    return request();
  }
}

export function zoneLabel(zone: string): string {
  return zone.replaceAll('_', ' ');
}

const dayFormats = new Map<string, Intl.DateTimeFormat>();

/** Returns the date of an instant in a zone, as YYYY-MM-DD. */
export function dateIn(timeZone: string, timeMs: number): string {
  const format =
    dayFormats.get(timeZone) ??
    new Intl.DateTimeFormat('en', { timeZone, year: 'numeric', month: '2-digit', day: '2-digit' });
  dayFormats.set(timeZone, format);
  const parts = Object.fromEntries(format.formatToParts(timeMs).map(({ type, value }) => [type, value]));
  return `${parts['year']}-${parts['month']}-${parts['day']}`;
}
