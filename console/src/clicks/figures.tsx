// SPDX-License-Identifier: Apache-2.0
// The numbers and notes around a chart.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { Notice } from '../ui/states.tsx';

type Caveat = NonNullable<Api.ClickStats['caveats']>[number];

const percent = new Intl.NumberFormat('en', { style: 'percent', signDisplay: 'exceptZero' });

const footnotes: Readonly<Partial<Record<Caveat, string>>> = {
  utcBreakdowns:
    'Older QR scans, bots, previews and breakdowns cover whole UTC days, so they include some hours outside the period.',
  roundedOffset: 'Older clicks are stored per UTC hour, so their days start up to 30 minutes from midnight.',
  retention: 'The oldest days of this period are no longer kept.',
};

/** The change against the previous period. It renders nothing if that period had no clicks. */
export function Change({ stats: { period, previous } }: { readonly stats: Api.ClickStats }): VNode | null {
  if (!previous?.clicks) return null;
  const title = `${previous.clicks.toLocaleString('en')} in the previous period`;
  return (
    <span class={`change ${period.clicks < previous.clicks ? 'down' : ''}`} title={title}>
      {percent.format(period.clicks / previous.clicks - 1)}
    </span>
  );
}

/** `hasImports` is false for sums that nodes keep while they count, which lack the click totals of imported links. */
export function Figures({
  stats,
  hasImports,
}: {
  readonly stats: Api.ClickStats;
  readonly hasImports: boolean;
}): VNode {
  const { total, period, previous } = stats;
  const figures = {
    Clicks: period.clicks,
    'Previous period': previous?.clicks,
    'QR scans': period.scans,
    [hasImports ? 'All time' : 'All time, without imports']: total,
  };
  return (
    <dl class="click-figures">
      {Object.entries(figures).map(
        ([label, value]) =>
          value !== undefined && (
            <div key={label}>
              <dt>{label}</dt>
              <dd>
                {value.toLocaleString('en')} {label === 'Clicks' && <Change stats={stats} />}
              </dd>
            </div>
          ),
      )}
    </dl>
  );
}

export function Footnotes({
  stats: { period, caveats = [], omitted = [] },
}: {
  readonly stats: Api.ClickStats;
}): VNode {
  return (
    <small>
      Times are in {period.timeZone?.replaceAll('_', ' ') ?? 'UTC'}.{' '}
      {caveats.map((caveat) => footnotes[caveat]).join(' ')}
      {omitted.some(({ name }) => name === 'referrer') &&
        ' Some rare combinations of visitors are counted as Other or Unknown.'}
    </small>
  );
}

export function Warnings({ stats: { counting, partial, caveats = [] } }: { readonly stats: Api.ClickStats }): VNode {
  return (
    <>
      {!counting && (
        <Notice tone="warn">
          Click counting is off. An administrator can turn it on with the <code>clicks.enabled</code> option.
        </Notice>
      )}
      {partial && <Notice tone="warn">Part of the cluster is unavailable, so recent clicks may be missing.</Notice>}
      {caveats.includes('linksOmitted') && (
        <Notice tone="warn">
          These figures do not cover every matching link. Choose at most 2,000 links and a shorter period, or wait until
          the search index is complete.
        </Notice>
      )}
    </>
  );
}
