// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { api, download } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import { capitalize } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import { Card } from '../ui/layout.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { ClickChart } from './click-chart.tsx';
import { defaultPeriod, periodQuery, periods } from './periods.ts';
import { Ranking } from './ranking.tsx';

/** The tag of the links that `shortlink dev --demo` creates. */
export const sampleTag = 'sample-data';

const regions = new Intl.DisplayNames('en', { type: 'region' });

const breakdowns = [
  ['Referrers', 'referrers', (name) => (name === 'direct' || name === 'other' ? capitalize(name) : name)],
  ['Countries', 'countries', (name) => (name === 'unknown' ? 'Unknown' : (regions.of(name) ?? name))],
  ['Devices', 'devices', (name) => (name === 'tv' ? 'TV' : capitalize(name))],
  ['Browsers', 'browsers', capitalize],
] as const satisfies readonly (readonly [string, keyof Api.ClickStats, (name: string) => string])[];

interface StatisticsProps {
  /** Without a code, the statistics cover all links that the user can see. */
  readonly code?: string;
  /** Shown between the chart and the breakdowns. */
  readonly children?: ComponentChildren;
}

/** The chart and breakdowns of clicks. The period is in the route, so a view can be bookmarked. */
export function Statistics({ code, children }: StatisticsProps): VNode {
  const chosen = useStore(route).params.get('days') ?? '';
  const days = Object.hasOwn(periods, chosen) ? chosen : defaultPeriod;
  const parameters = () => ({ ...periodQuery(Number(days), Date.now()), ...(code !== undefined && { code }) });
  const query = useQuery(`${code} ${days}`, async (options) => api.getClicks(parameters(), options));
  const saveCsv = async (): Promise<void> =>
    download(`api/v1/clicks?${new URLSearchParams({ ...parameters(), format: 'csv' })}`);
  return (
    <Loaded query={query} subject="the statistics">
      {(stats) => (
        <>
          {!stats.counting && (
            <Notice tone="warn">
              Click counting is off. An administrator can turn it on with the <code>clicks.enabled</code> option.
            </Notice>
          )}
          {stats.partial && (
            <Notice tone="warn">Part of the cluster is unavailable, so recent clicks may be missing.</Notice>
          )}
          <section class="card stack" aria-label="Clicks" aria-busy={query.isLoading}>
            <div class="chart-header">
              <Figures stats={stats} />
              <div class="actions">
                <PeriodSelect days={days} />
                <Button icon="download" label="Download CSV" onClick={saveCsv}>
                  CSV
                </Button>
              </div>
            </div>
            <ClickChart stats={stats} />
          </section>
          {children}
          {stats.period.clicks > 0 && (
            <div class="rankings">
              {breakdowns.map(([title, field, labelOf]) => (
                <Card key={field} title={title}>
                  <Ranking rows={stats[field].map(({ name, clicks }) => ({ label: labelOf(name), clicks }))} />
                </Card>
              ))}
            </div>
          )}
        </>
      )}
    </Loaded>
  );
}

function Figures({ stats: { total, period } }: { readonly stats: Api.ClickStats }): VNode {
  const figures = { Clicks: period.clicks, Bots: period.bots, Previews: period.previews, 'All-time clicks': total };
  return (
    <dl class="click-figures">
      {Object.entries(figures).map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value.toLocaleString('en')}</dd>
        </div>
      ))}
    </dl>
  );
}

function PeriodSelect({ days }: { readonly days: string }): VNode {
  return (
    <div class="select">
      <select aria-label="Period" value={days} onChange={(event) => setParam('days', event.currentTarget.value)}>
        {Object.entries(periods).map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </select>
      <Icon name="down" />
    </div>
  );
}
