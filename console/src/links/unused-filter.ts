// SPDX-License-Identifier: Apache-2.0
// The filter for links without a recent click. The route holds a local date, so that a bookmark keeps its meaning.
import { dayMs } from '@shortlink/common/durations.ts';
import { formatDate, toLocalInput } from '../text/format.ts';

const offeredDays = [30, 90, 180, 365];

/** Returns the start of the chosen day. An invalid date is passed on, so that the server rejects it. */
export function unusedSinceOf(params: URLSearchParams): string | undefined {
  const date = params.get('unused');
  return date === null ? undefined : (startOf(date) ?? date);
}

export function unusedOptions(params: URLSearchParams): (readonly [value: string, text: string])[] {
  const dateOf = (days: number): string => toLocalInput(new Date(Date.now() - days * dayMs).toISOString()).slice(0, 10);
  const options = new Map([
    ['', 'Any activity'],
    ...offeredDays.map((days) => [dateOf(days), `Unused ${days} days`] as const),
  ]);
  for (const date of params.getAll('unused')) {
    const start = startOf(date);
    if (!options.has(date)) options.set(date, `Unused since ${start === undefined ? date : formatDate(start)}`);
  }
  return [...options];
}

function startOf(date: string): string | undefined {
  const start = new Date(`${date}T00:00`);
  return Number.isNaN(start.getTime()) ? undefined : start.toISOString();
}
