// SPDX-License-Identifier: Apache-2.0
// The numbers above a chart.
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { route } from '../state/route.ts';
import { locale, t } from '../text/language.ts';
import { hrefWith } from './filters.ts';
import { isYearEarlier, spanText, utcDaysOf } from './periods.ts';
import { countText } from './ranking.tsx';

export type ShownStats = Api.ClickStats & Pick<Api.SharedStats, 'hidesTotals' | 'omittedLinks'>;

/** The change against the previous period. It renders nothing if that period had no clicks. */
export function Change({ stats: { period, previous } }: { readonly stats: Api.ClickStats }): VNode | null {
  if (!previous?.clicks) return null;
  const title = t('{count} in {dates}', { count: previous.clicks, dates: spanText(previous, period.timeZone) });
  const change = period.clicks / previous.clicks - 1;
  return (
    <span class={`change ${period.clicks < previous.clicks ? 'down' : ''}`} title={title}>
      {change.toLocaleString(locale(), { style: 'percent', signDisplay: 'exceptZero' })}
    </span>
  );
}

export function Figures({ stats }: { readonly stats: ShownStats }): VNode {
  const { importedClicks, period, previous, caveats = [] } = stats;
  const { scans = 0, timeZone } = period;
  const scanNote = caveats.includes('utcBreakdowns') ? `${spanText(utcDaysOf(period))}, UTC` : t('Included in clicks');
  const totalNote = importedClicks
    ? t('Includes {count} imported', { count: importedClicks })
    : t('Clicks in any period');
  const count = (value: number): string => countText(value, caveats.includes('linksOmitted'));
  const clicks = count(period.clicks);
  const qr = count(scans);
  return (
    <dl class="click-figures">
      <Figure label={t('Clicks')} color="series-0" note={spanText(period, timeZone)}>
        {clicks} <Change stats={stats} />
      </Figure>
      {previous && previous.clicks > 0 && (
        <Figure
          label={t(isYearEarlier(stats) ? 'A year earlier' : 'Previous period')}
          color="series-previous"
          note={spanText(previous, timeZone)}
        >
          {count(previous.clicks)}
        </Figure>
      )}
      <Figure label={t('QR scans')} note={scanNote}>
        {scans === 0 ? (
          qr
        ) : (
          <a href={hrefWith(route.value, { scan: 'true' })} title={t('Show only QR scans')}>
            {qr}
          </a>
        )}
      </Figure>
      {!stats.hidesTotals && (
        <Figure label={t('All time')} note={caveats.includes('totalsUnfiltered') ? t('Without filters') : totalNote}>
          {count(stats.total)}
        </Figure>
      )}
    </dl>
  );
}

interface FigureProps {
  readonly label: string;
  /** The class of the figure's line in the chart. */
  readonly color?: string;
  readonly note: string;
  readonly children: ComponentChildren;
}

function Figure({ label, color, note, children }: FigureProps): VNode {
  return (
    <div>
      <dt class={color && `legend ${color}`}>{label}</dt>
      <dd>{children}</dd>
      <dd>{note}</dd>
    </div>
  );
}
