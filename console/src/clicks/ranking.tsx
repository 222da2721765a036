// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { CampaignChips, DestinationText } from '../link/destination.tsx';
import { route } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { locale, t } from '../text/language.ts';
import { linkName } from '../text/link-name.ts';
import { Icon } from '../ui/icon.tsx';
import { hrefWith } from './filters.ts';
import type { FilterName } from './filters.ts';

export interface RankedRow {
  /** The value of the filter. A remainder has none, and cannot be selected. */
  readonly value?: string | undefined;
  readonly label: string;
  readonly detail?: string | undefined;
  /** A URL, which is shown with chips for its campaign. */
  readonly destination?: string | undefined;
  readonly picture?: VNode | undefined;
  /** The row's own screen. Referrers are never linked, because visitors choose them. */
  readonly href?: string | undefined;
  readonly clicks: number;
  readonly isLowerBound?: boolean | undefined;
}

export interface Breakdown {
  readonly title: string;
  readonly filter: FilterName;
  readonly rows: readonly RankedRow[];
  /** The rows that complete the total. They are always shown. */
  readonly remainders?: readonly RankedRow[];
  /** Set if the rows overlap. By default, percentages refer to the sum of the rows. */
  readonly total?: number;
  readonly note?: string | undefined;
  readonly emptyText?: string;
  /** Further rows are collapsed. */
  readonly shownRows?: number;
}

export function sumOf(rows: readonly { readonly clicks: number }[]): number {
  return rows.reduce((sum, { clicks }) => sum + clicks, 0);
}

export function countText(count: number, isLowerBound = false): string {
  return `${count.toLocaleString(locale())}${isLowerBound ? '+' : ''}`;
}

/** Bars with their clicks. A row sums those that are collapsed, so that the visible figures add up. */
export function Ranking(breakdown: Breakdown): VNode {
  const {
    filter,
    rows,
    remainders = [],
    total: overlapping,
    note,
    emptyText = t('No clicks'),
    shownRows = 6,
  } = breakdown;
  const [isExpanded, setExpanded] = useState(false);
  const total = overlapping ?? sumOf([...rows, ...remainders]);
  const most = Math.max(1, ...rows.map(({ clicks }) => clicks));
  const canCollapse = rows.length > shownRows + 1;
  const collapsed = canCollapse && !isExpanded ? rows.slice(shownRows) : [];
  const item = (row: RankedRow): VNode => (
    <Row key={row.value ?? row.label} {...row} filter={filter} total={total} most={most} />
  );
  return (
    <>
      {total === 0 && rows.length === 0 && <p class="ranking-empty muted">{emptyText}</p>}
      <ol class="ranking">
        {rows.slice(0, rows.length - collapsed.length).map(item)}
        {canCollapse && (
          <li key="toggle" class={`remainder ${isExpanded ? 'screen-only' : ''}`}>
            <button type="button" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
              <span class="grow">
                {isExpanded ? t('Show fewer') : t('{count} more', { count: collapsed.length })} <Icon name="down" />
              </span>
              {!isExpanded && overlapping === undefined && <Amount clicks={sumOf(collapsed)} total={total} />}
            </button>
          </li>
        )}
        {remainders.filter(({ clicks }) => clicks > 0).map(item)}
      </ol>
      {note && <small>{note}</small>}
    </>
  );
}

function Row(props: RankedRow & { readonly filter: FilterName; readonly total: number; readonly most: number }): VNode {
  const { value, label, detail, destination, picture, href, clicks, isLowerBound, filter, total, most } = props;
  const current = useStore(route);
  const isChosen = value !== undefined && current.params.has(filter, value);
  const content = (
    <>
      {picture}
      {destination === undefined ? (
        <span class="grow ranked-name" title={[label, detail].join(' ').trim()}>
          <bdi class={detail && 'truncate'}>{label}</bdi> {detail && <bdi class="muted">{detail}</bdi>}
        </span>
      ) : (
        <span class="grow ranked-destination">
          {label} <DestinationText url={destination} /> <CampaignChips url={destination} />
        </span>
      )}{' '}
      <Amount clicks={clicks} isLowerBound={isLowerBound} total={total} />
    </>
  );
  if (value === undefined)
    return (
      <li class="remainder">
        <div>{content}</div>
      </li>
    );
  return (
    <li>
      <a
        href={hrefWith(current, { [filter]: isChosen ? '' : value })}
        aria-current={isChosen || undefined}
        style={{ '--share': `${(100 * clicks) / most}%` }}
      >
        {content}
      </a>
      {href !== undefined && (
        <a class="button quiet square" href={href} aria-label={`Open ${linkName(value)}`} title="Open the link’s page">
          <Icon name="open" />
        </a>
      )}
    </li>
  );
}

function Amount({
  clicks,
  isLowerBound,
  total,
}: Pick<RankedRow, 'clicks' | 'isLowerBound'> & { readonly total: number }): VNode {
  const percent = (100 * clicks) / Math.max(1, clicks, total);
  const isTiny = percent > 0 && percent < 1;
  const share = ((isTiny ? 1 : Math.round(percent)) / 100).toLocaleString(locale(), { style: 'percent' });
  return (
    <>
      <span class="amount">{countText(clicks, isLowerBound)}</span>{' '}
      <span class="share muted">{isTiny ? `<${share}` : share}</span>
    </>
  );
}
