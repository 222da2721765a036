// SPDX-License-Identifier: Apache-2.0
// Says what the figures on a screen leave out.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { setParam } from '../state/route.ts';
import { formatNumber, plural } from '../text/format.ts';
import { isTranslated, t, textLanguage } from '../text/language.ts';
import type { Text } from '../text/language.ts';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/states.tsx';
import type { ShownStats } from './figures.tsx';

interface Props {
  readonly stats: ShownStats;
}

type Caveat = NonNullable<Api.ClickStats['caveats']>[number];

const footnotes: Readonly<Partial<Record<Caveat, Text>>> = {
  roundedOffset: 'Older clicks are stored per UTC hour, so their days start up to 30 minutes from midnight.',
  destinationAssumed:
    'Older clicks did not record their destination, so they count towards the link’s current URL and UTM values.',
  retention: 'The oldest days of this period are no longer kept.',
};

/** The API reports assumed destinations as a caveat only if they affect a filter, but breakdowns need the note too. */
export function caveatsOf({ caveats = [], assumedClicks }: Api.ClickStats): readonly Caveat[] {
  return assumedClicks === undefined ? caveats : [...new Set<Caveat>([...caveats, 'destinationAssumed'])];
}

function countOf({ links, complete }: Api.ExcludedLinks, noun: string): string {
  return `${complete ? '' : 'at least '}${plural(links, noun)}`;
}

/** Lists the visits that the figures do not count as clicks. */
export function excludedFrom({
  period,
  coverage: { deleted } = { basis: 'links' },
}: Api.ClickStats): readonly string[] {
  const visits = [
    period.bots > 0 && t('{count} bot visit|{count} bot visits', { count: period.bots }),
    period.previews > 0 && t('{count} link preview|{count} link previews', { count: period.previews }),
    period.fallbacks !== undefined &&
      t('{count} visit sent to the fallback URL after expiry|{count} visits sent to the fallback URL after expiry', {
        count: period.fallbacks,
      }),
  ].filter((text) => text !== false);
  if (!deleted?.total) return deleted?.complete === false ? [...visits, 'deleted links'] : visits;
  const clicks = `${plural(deleted.clicks ?? 0, 'click')} in this period, ${formatNumber(deleted.total)} in all`;
  return [...visits, `${countOf(deleted, 'deleted link')} (${clicks})`];
}

export function Footnotes(props: { readonly excluded: readonly string[]; readonly caveats: readonly Caveat[] }): VNode {
  const list = new Intl.ListFormat(isTranslated() ? textLanguage() : 'en-GB').format(props.excluded);
  const notes = props.caveats.flatMap((one) => footnotes[one] ?? []);
  return (
    <small class="grow">
      {list !== '' && `${t('Not included: {list}.', { list })} `}
      {notes.map((note) => t(note)).join(' ')}
    </small>
  );
}

function omissionOf({ coverage, omittedLinks }: ShownStats): string {
  const { overLimit } = coverage ?? {};
  if (overLimit?.links)
    return `These figures leave out ${countOf(overLimit, 'matching link')} with ${plural(overLimit.total, 'click')} of all time. The CSV of links has all of them.`;
  if (omittedLinks !== undefined)
    return t('These figures leave out at least {count} link.|These figures leave out at least {count} links.', {
      count: omittedLinks,
    });
  return t('These figures may leave out links, because too many match or the search index is incomplete.');
}

export function Warnings({ stats }: Props): VNode {
  const { counting, partial, clicksHeld, caveats = [], warnings } = stats;
  return (
    <>
      {warnings && <Notice tone="warn">Note: {warnings.join('; ')}.</Notice>}
      {!counting && (
        <Notice tone="warn">
          {t('Click counting is off. An administrator can turn it on with the clicks.enabled option.')}
        </Notice>
      )}
      {clicksHeld !== undefined && (
        <Notice tone="warn">
          Recent clicks are missing until the server can store them. The cause is: {clicksHeld}.
        </Notice>
      )}
      {partial && clicksHeld === undefined && (
        <Notice tone="warn">{t('Part of the cluster is unavailable, so recent clicks may be missing.')}</Notice>
      )}
      {caveats.includes('linksOmitted') && <Notice tone="warn">{omissionOf(stats)}</Notice>}
      {caveats.includes('importsOmitted') && (
        <Notice tone="warn">
          All time may lack imported clicks, because the search index is incomplete or disabled.
        </Notice>
      )}
      {caveats.includes('utcBreakdowns') && (
        <Notice tone="warn" action={<Button onClick={() => setParam('tz', 'UTC')}>{t('Show in UTC')}</Button>}>
          {t(
            'Older QR scans, bot visits and breakdowns are stored per UTC day, so they include clicks outside this period. In UTC, all figures agree.',
          )}
        </Notice>
      )}
      {caveats.includes('filterIncomplete') && (
        <Notice tone="warn">
          {t('These figures leave out the clicks that were recorded without the filtered detail.')}
        </Notice>
      )}
    </>
  );
}
