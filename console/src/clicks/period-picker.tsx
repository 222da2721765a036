// SPDX-License-Identifier: Apache-2.0
// Chooses the period and the time zone. Both are in the route, so a view can be bookmarked.
import type { VNode } from 'preact';
import { route, setParam } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { t } from '../text/language.ts';
import { DateInput } from '../ui/date-input.tsx';
import { ToolbarSelect } from '../ui/select.tsx';
import {
  addDays,
  daysOfWeek,
  fitsInYear,
  periodMaxDays,
  periodOf,
  periodParams,
  presetOf,
  presets,
  weekOf,
} from './periods.ts';
import { ownZone, zoneLabel } from './time-zone.ts';

const baselines = [
  ['', 'vs. period before'],
  ['year', 'vs. year before'],
] as const;

/** Bookmarks and shared reports may select the other presets. */
const offered = new Set([
  '1',
  'yesterday',
  '7',
  'last-week',
  '30',
  'month',
  'last-month',
  'last-quarter',
  'year',
  'last-year',
  'all',
  'custom',
]);

export function PeriodPicker(): VNode {
  const { params } = useStore(route);
  const preset = presetOf(params);
  const period = periodOf(params, Date.now());
  const isAgainstYear = params.has('previous', 'year');
  const choose = (value: string): void => {
    for (const name of ['from', 'to'] as const) setParam(name, value === 'custom' ? period[name] : '');
    if (!isAgainstYear) setParam('previous');
    setParam('days', value);
  };
  /** Moves the other end if the range would otherwise be reversed or too long. */
  const setDate = (name: 'from' | 'to', date: string): void => {
    const [other, sign] = name === 'from' ? (['to', 1] as const) : (['from', -1] as const);
    const [, nearest = ''] = [date, period[other], addDays(date, sign * (periodMaxDays - 1))].toSorted();
    setParam(other, nearest);
    setParam(name, date);
  };
  const dateInput = (name: 'from' | 'to', label: string): VNode => (
    <DateInput
      label={label}
      value={period[name]}
      min="1970-01-01"
      max="2999-12-31"
      onChange={(date) => setDate(name, date)}
    />
  );
  const setWeek = (week: string): void => {
    const days = daysOfWeek(week);
    if (days === undefined) return;
    setParam('from', days[0]);
    setParam('to', days[1]);
  };
  const options = presets
    .filter(([key]) => offered.has(key) || key === preset)
    .map(([key, label]) => [key, t(label)] as const);
  return (
    <div class="period-picker">
      <ToolbarSelect label={t('Period')} value={preset} options={options} onChange={choose} />
      {preset === 'custom' && dateInput('from', t('First day'))}
      {preset === 'custom' && dateInput('to', t('Last day'))}
      {preset === 'custom' && (
        <input
          type="week"
          aria-label={t('Week')}
          placeholder="2030-W09"
          ref={(input) => {
            if (input && input !== document.activeElement) input.value = weekOf(period);
          }}
          onChange={({ currentTarget }) => setWeek(currentTarget.value)}
        />
      )}
      {fitsInYear(period) && (
        <ToolbarSelect
          label={t('Baseline')}
          value={isAgainstYear ? 'year' : ''}
          options={baselines.map(([unit, label]) => [unit, t(label)] as const)}
          onChange={(unit) => setParam('previous', unit)}
        />
      )}
    </div>
  );
}

/** `zone` is that of the displayed statistics. */
export function ZonePicker({ zone = 'UTC' }: { readonly zone: string | undefined }): VNode {
  const zones = new Set([ownZone(), 'UTC', ...[...Intl.supportedValuesOf('timeZone'), zone].toSorted()]);
  return (
    <div class="zone-picker">
      <ToolbarSelect
        label={t('Time zone')}
        value={zone}
        options={[...zones].map((one) => [one, zoneLabel(one)] as const)}
        onChange={(one) => setParam('tz', one)}
      />
      <span class="print-only">{zoneLabel(zone)}</span>
    </div>
  );
}

/** Returns the address of a route with the current period. */
export function withPeriod(path: string, more: readonly [string, string][] = []): string {
  const period = [...route.value.params].filter(([name]) => periodParams.includes(name));
  const params = new URLSearchParams([...period, ...more]);
  return params.size === 0 ? `#${path}` : `#${path}?${params}`;
}
