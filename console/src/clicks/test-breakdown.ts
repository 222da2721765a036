// SPDX-License-Identifier: Apache-2.0
// The card of a running A/B test. It counts from the start of the test, whichever period is selected.
import type { Api } from '@shortlink/client';
import { firstVariantOf } from '@shortlink/client/ab-tests.gen.ts';
import { ShortlinkError } from '@shortlink/client/errors.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { variantsOf } from '../link/variants.ts';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { errorText } from '../text/error-text.ts';
import { formatTime } from '../text/format.ts';
import { destinationRows } from './breakdowns.tsx';
import { queryOf } from './filters.ts';
import type { Chosen } from './filters.ts';
import { periodMaxDays } from './periods.ts';
import type { Breakdown } from './ranking.tsx';
import { testStartOf } from './test-start.ts';
import type { TestStart } from './test-start.ts';

const card = { title: 'A/B test', filter: 'destination' } as const;
const startTexts: Readonly<Record<TestStart['kind'], string>> = {
  exact: 'when the test started',
  nextQuarter: 'the first full quarter hour of this split',
  earliestKnown: 'although the test may have started earlier',
};

/** Returns undefined if the link has no test, and until its clicks are loaded. */
export function useTestBreakdown(link: Api.Link, chosen: Chosen): Breakdown | undefined {
  const variants = variantsOf(link);
  // Selecting one variant must not hide the clicks of the others.
  const selection = { ...queryOf(chosen), rule: undefined, destination: undefined, code: link.code };
  const { data, error } = useQuery(JSON.stringify([selection, link.revision]), async (options) => {
    if (variants.length === 0) return undefined;
    const { atMs, kind } = await loadStart(link, options);
    const testStart = new Date(atMs).toISOString();
    const split = variants.map(({ share }) => share).join('/');
    if (kind === 'nextQuarter' && atMs > Date.now()) {
      const emptyText = `Results start at ${formatTime(testStart)}. Visitors already get the ${split} split, but until then, their clicks cannot be told from those of the previous one.`;
      return { ...card, rows: [], emptyText };
    }
    // The viewer's clock may be ahead of the cluster's, and a period cannot start in the future.
    const from = new Date(atMs - dayMs).toISOString().slice(0, 10);
    const stats = await api.getClicks({ ...selection, from, testStart }, options);
    const note =
      `Counted from ${formatTime(testStart)}, ${startTexts[kind]}. Clicks only reflect the ${split} split. ` +
      'To find the winner, compare conversions in your site’s analytics.';
    const { rules = [] } = link;
    // The row of a variant names any other rule that adds clicks to its URL.
    const sharing = rules
      .slice(0, firstVariantOf(rules))
      .map(({ url }, i) => ({ url, name: `Rule ${i + 1}` }))
      .filter(({ url }) => variants.some((variant) => variant.url === url));
    return { ...card, rows: destinationRows(stats, [...variants, ...sharing]), note };
  });
  if (variants.length === 0) return undefined;
  if (data !== undefined || error === undefined) return data;
  return { ...card, rows: [], emptyText: errorText(error) };
}

async function loadStart(link: Api.Link, options: { signal: AbortSignal }): Promise<TestStart> {
  const { versions } = await api.linkHistory({ code: link.code }, options).catch((error: unknown) => {
    // A key with individual grants may read clicks, but no histories.
    if (error instanceof ShortlinkError && error.status === 403) return { versions: [] };
    throw error;
  });
  const start = testStartOf(link, versions);
  const earliestMs = Date.now() - (periodMaxDays - 3) * dayMs;
  return start.atMs < earliestMs ? { atMs: earliestMs, kind: 'earliestKnown' } : start;
}
