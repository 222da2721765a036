// SPDX-License-Identifier: Apache-2.0
// The routes between the screens of statistics. Each keeps the filters that its screen has.
import { route } from '../state/route.ts';
import { commonFilters, utmFilters, visitFilters } from './filters.ts';
import type { FilterName } from './filters.ts';
import { withPeriod } from './period-picker.tsx';

type Pairs = readonly [name: string, value: string][];

function current(names: readonly string[]): Pairs {
  return [...route.value.params].filter(([name]) => names.includes(name));
}

/** Analytics, or a comparison if `more` has subjects. */
export function overviewHref(more: Pairs = []): string {
  return withPeriod('/overview', [...current(commonFilters), ...more]);
}

export const linkPageFilters: readonly FilterName[] = [...utmFilters, ...visitFilters];

export function linkPageHref(code: string): string {
  return withPeriod(`/links/${code}`, current(linkPageFilters));
}

/** Campaigns rarely run at the same time, so their comparison opens on all time, aligned at their launches. */
export function campaignComparisonHref(campaigns: readonly string[]): string {
  const kept = current(['tz', ...commonFilters.filter((name) => name !== 'utmCampaign')]);
  const subjects = campaigns.map((name) => ['compareCampaign', name]);
  return `#/overview?${new URLSearchParams([['days', 'all'], ['align', 'first'], ...kept, ...subjects])}`;
}
