// SPDX-License-Identifier: Apache-2.0
// The screen that Analytics, a link's page and a shared report have in common.
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect } from 'preact/hooks';
import { OwnerFilterNotice } from '../owners/owner-filter-notice.tsx';
import { route, setParam } from '../state/route.ts';
import type { Query } from '../state/use-query.ts';
import { t } from '../text/language.ts';
import { Button } from '../ui/button.tsx';
import { Empty, Loaded } from '../ui/states.tsx';
import { BreakdownCards } from './breakdown-cards.tsx';
import type { BreakdownCard } from './breakdown-cards.tsx';
import { visitBreakdown } from './breakdowns.tsx';
import { caveatsOf, excludedFrom, Footnotes, Warnings } from './caveats.tsx';
import { ClickChart } from './click-chart.tsx';
import { Figures } from './figures.tsx';
import type { ShownStats } from './figures.tsx';
import { FilterChips } from './filter-chips.tsx';
import type { Chosen } from './filters.ts';
import { PeriodPicker, ZonePicker } from './period-picker.tsx';
import { beyondAllTime, missesClicks, presetOf, withoutIdleDays } from './periods.ts';
import { Ranking } from './ranking.tsx';

/** The tag of the links that `shortlink dev --demo` creates. */
export const sampleTag = 'sample-data';

/** The most that the API lists. */
export const topLinksMax = 100;

interface StatisticsProps {
  readonly query: Query<ShownStats>;
  readonly chosen: Chosen;
  /** Shown beside the period. */
  readonly selectors?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly cardsOf: (stats: Api.ClickStats) => readonly BreakdownCard[];
}

export function Statistics({ query, chosen, selectors, actions, cardsOf }: StatisticsProps): VNode {
  const { params } = route.value;
  const loaded = query.isLoading ? undefined : query.data;
  const isFinished = loaded !== undefined && loaded.coverage?.basis !== 'history' && missesClicks(loaded);
  const opensAllTime = isFinished && !params.has('days');
  useLayoutEffect(() => {
    if (opensAllTime) setParam('days', 'all');
  }, [opensAllTime]);
  return (
    <>
      <div class="click-toolbar">
        <PeriodPicker />
        {selectors}
        {actions && <div class="actions">{actions}</div>}
      </div>
      <FilterChips chosen={chosen} />
      {chosen.creator && query.data?.period.clicks === 0 && (
        <OwnerFilterNotice key={chosen.creator} text={chosen.creator} />
      )}
      <Loaded query={query} subject={t('the statistics')}>
        {(stats) => (
          <div class="statistics stack" aria-busy={query.isLoading}>
            <Warnings stats={stats} />
            {isUnvisited(stats) ? (
              <Empty icon="chart" title={t('No clicks yet')}>
                {t('Clicks appear here within seconds of a visit to a short URL or a scan of its QR code.')}
              </Empty>
            ) : (
              <Summary stats={withoutIdleDays(params, stats)} />
            )}
            {isFinished && stats.period.clicks === 0 && presetOf(params) !== 'all' && (
              <Button onClick={() => setParam('days', 'all')}>{t('Show all time')}</Button>
            )}
            {stats.period.clicks > 0 && <BreakdownCards cards={cardsOf(stats)} />}
          </div>
        )}
      </Loaded>
    </>
  );
}

function isUnvisited({ total, bots, previews, period, coverage, hidesTotals }: ShownStats): boolean {
  return total + bots + previews === 0 && (period.fallbacks ?? coverage?.deleted ?? hidesTotals) === undefined;
}

function Summary({ stats }: { readonly stats: ShownStats }): VNode {
  return (
    <section class="card click-summary" aria-label={t('Clicks')}>
      <Figures stats={stats} />
      <ClickChart series={[{ stats }]} />
      <footer>
        <Footnotes
          excluded={[...excludedFrom(stats), ...beyondAllTime(route.value.params, [stats])]}
          caveats={caveatsOf(stats)}
        />
        <ZonePicker zone={stats.period.timeZone} />
      </footer>
    </section>
  );
}

/** A selected source is divided into its referrer hosts. */
function sourcesCard(stats: Api.ClickStats): BreakdownCard {
  const source = route.value.params.get('source');
  const hosts = visitBreakdown(stats, 'referrer');
  const footer = source !== null && hosts.rows.some(({ value }) => value !== source) && (
    <section aria-label={hosts.title}>
      <h2>{hosts.title}</h2>
      <Ranking {...hosts} />
    </section>
  );
  return { breakdowns: [visitBreakdown(stats, 'source')], footer };
}

const cardLayouts = {
  withCountries: { 3: [['country'], ['device', 'browser', 'os']], 4: [['country'], ['device', 'os'], ['browser']] },
  withoutCountries: { 3: [['device', 'os'], ['browser']], 4: [['device'], ['os'], ['browser']] },
} as const;

/** Returns three cards, or four to fill a grid that has no card of links. */
export function visitCards(stats: Api.ClickStats, count: 3 | 4): readonly BreakdownCard[] {
  const hasCountries = stats.countries.some(({ name }) => name !== 'unknown');
  const others = cardLayouts[hasCountries ? 'withCountries' : 'withoutCountries'][count].map((names) => ({
    breakdowns: names.map((name) => visitBreakdown(stats, name)),
  }));
  return [sourcesCard(stats), ...others];
}
