// SPDX-License-Identifier: Apache-2.0
// The subjects of a comparison, and its tables.
import type { Api } from '@shortlink/client';
import { linkName } from '../text/link-name.ts';
import { alignedSeries } from './chart-points.ts';
import { chosenIn, commonFilters } from './filters.ts';
import type { Chosen } from './filters.ts';
import type { Launch } from './launch.ts';
import { dateIn } from './time-zone.ts';

export const comparedMax = 5;
const sharesPerSubject = 5;

/** By their parameter in the route. `selector` is that of the API. */
export const subjectKinds = {
  compare: { selector: 'code', nameOf: linkName },
  compareTag: { selector: 'tag', nameOf: (tag: string) => `Tag ${tag}` },
  compareCampaign: { selector: 'utmCampaign', nameOf: (campaign: string) => `Campaign ${campaign}` },
} as const;

export interface Subject {
  readonly param: keyof typeof subjectKinds;
  readonly value: string;
  /** Such as `/launch` or `Tag spring`. */
  readonly id: string;
}

export interface Row extends Subject {
  readonly label: string;
  /** Of the selected period. */
  readonly stats: Api.ClickStats;
  /** Set if the comparison is aligned at the launches. */
  readonly launch: Launch | undefined;
}

export function comparedIn(params: URLSearchParams): readonly Subject[] {
  return (Object.keys(subjectKinds) as Subject['param'][])
    .flatMap((param) =>
      [...new Set(params.getAll(param))].map((value) => ({ param, value, id: subjectKinds[param].nameOf(value) })),
    )
    .slice(0, comparedMax);
}

/** Returns the filters that apply to every subject. Campaigns or tags that are compared take the place of that filter. */
export function comparisonFilters(params: URLSearchParams): Chosen {
  const selectors = new Set<string>(comparedIn(params).map(({ param }) => subjectKinds[param].selector));
  return chosenIn(
    params,
    commonFilters.filter((name) => !selectors.has(name)),
  );
}

/** Returns the statistics that the chart draws. */
export function plottedOf({ stats, launch }: Row): Api.ClickStats {
  return launch?.stats ?? stats;
}

function headingOf({ id, label, launch }: Row): string {
  const name = label === id ? id : `${label} (${id})`;
  return launch?.date === undefined ? name : `${name} from ${launch.date}${launch.isEstimate ? ' (estimated)' : ''}`;
}

/** Returns the names that lead in any of the breakdowns, with their clicks in each. The most clicked comes first. */
export function sideBySide(
  breakdowns: readonly (readonly Api.ClickShare[])[],
): readonly { readonly name: string; readonly clicks: readonly number[] }[] {
  const names = new Set(breakdowns.flatMap((shares) => shares.slice(0, sharesPerSubject).map(({ name }) => name)));
  return [...names]
    .map((name) => ({ name, clicks: breakdowns.map((shares) => shares.find((one) => one.name === name)?.clicks ?? 0) }))
    .toSorted((a, b) => Math.max(...b.clicks) - Math.max(...a.clicks));
}

/** Returns the headings, and one line per hour or day, with one column per subject. */
export function csvCells(rows: readonly Row[]): readonly (readonly (string | number | undefined)[])[] {
  const isAligned = rows[0]?.launch !== undefined;
  const plotted = rows.map(plottedOf);
  const { interval = 'day', timeZone = 'UTC' } = plotted[0]?.period ?? {};
  const all = plotted.map(({ series }) => series);
  const columns = isAligned ? alignedSeries(all, Date.now()) : all;
  const clock = new Intl.DateTimeFormat('en', { timeZone, timeStyle: 'short', hourCycle: 'h23' });
  const timeOf = (ms: number): string => dateIn(timeZone, ms) + (interval === 'hour' ? ` ${clock.format(ms)}` : '');
  const [longest = []] = columns.toSorted((a, b) => b.length - a.length);
  const lines = longest.map(({ start }, i) => [
    isAligned ? i + 1 : timeOf(Date.parse(start)),
    ...columns.map((one) => one[i]?.clicks),
  ]);
  return [[`${interval}${isAligned ? ' from the launch' : ''} (${timeZone})`, ...rows.map(headingOf)], ...lines];
}
