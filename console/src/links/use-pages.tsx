// SPDX-License-Identifier: Apache-2.0
// Pages through a list with cursors, so that new links never shift or repeat rows. The page number is in the route.
// The cursor of a page that was not reached from the previous one, as after a reload, is found by skipping links.
import type { VNode } from 'preact';
import { route, setParam } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import type { Query } from '../state/use-query.ts';
import { formatNumber } from '../text/format.ts';
import { Pager } from '../ui/pager.tsx';
import { pageMax, totalMax } from './find-links.ts';

const pageSize = 50;

interface Page {
  readonly links: readonly unknown[];
  readonly nextCursor?: string | undefined;
  readonly total?: number | undefined;
}

type Load<T> = (page: { limit: number; cursor: string | undefined }, options: { signal: AbortSignal }) => Promise<T>;

interface Start {
  readonly cursor: string | undefined;
  /** The number of links on earlier pages. */
  readonly offset: number;
}

interface Pages<T> extends Query<T & Start> {
  /** Such as "1–50 of 5,031". */
  readonly range: string;
  readonly pager: VNode | undefined;
}

/** The pages of the last list, which outlive the screen. */
let known = { key: '', starts: new Map<number, Start>() };

export function usePages<T extends Page>(key: string, load: Load<T>): Pages<T> {
  const { params } = useStore(route);
  const number = Math.min(totalMax / pageSize, Math.max(1, Math.trunc(Number(params.get('page'))) || 1));
  const query = useQuery(`${key} ${number}`, async (options) => {
    if (known.key !== key) known = { key, starts: new Map() };
    const { starts } = known;
    const start = starts.get(number) ?? (await skip((number - 1) * pageSize, load, options));
    const page = start && (await load({ limit: pageSize, cursor: start.cursor }, options));
    if (start === undefined || page === undefined || (number > 1 && page.links.length === 0 && !page.nextCursor)) {
      // The page no longer exists, for example because its links were deleted.
      options.signal.throwIfAborted();
      goTo(start === undefined ? 1 : number - 1);
      return undefined;
    }
    starts.set(number, start);
    if (page.nextCursor === undefined) starts.delete(number + 1);
    else starts.set(number + 1, { cursor: page.nextCursor, offset: start.offset + page.links.length });
    return { ...page, ...start };
  });
  const range = query.data ? rangeOf(query.data) : '';
  const hasNext = query.data?.nextCursor !== undefined;
  const pager =
    query.data && (number > 1 || hasNext) ? (
      <Pager
        page={number}
        onPrevious={() => goTo(number - 1)}
        onNext={hasNext && !query.isLoading ? () => goTo(number + 1) : undefined}
      />
    ) : undefined;
  return { ...query, range, pager };
}

function goTo(page: number): void {
  setParam('page', page > 1 ? String(page) : '');
  scrollTo(0, 0);
}

/** Returns undefined if the list is shorter. */
async function skip<T extends Page>(
  count: number,
  load: Load<T>,
  options: { signal: AbortSignal },
): Promise<Start | undefined> {
  let start: Start = { cursor: undefined, offset: 0 };
  while (start.offset < count) {
    const page = await load({ limit: Math.min(pageMax, count - start.offset), cursor: start.cursor }, options);
    if (page.nextCursor === undefined) return undefined;
    start = { cursor: page.nextCursor, offset: start.offset + page.links.length };
  }
  return start;
}

function rangeOf({ links: { length }, total, nextCursor, offset }: Page & Start): string {
  // Links may have been added to or removed from earlier pages since they were shown.
  const last =
    total === undefined || total === totalMax
      ? offset + length
      : nextCursor === undefined
        ? total
        : Math.min(total, offset + length);
  const shown = `${formatNumber(Math.max(1, last - length + 1))}–${formatNumber(last)}`;
  return total === undefined ? shown : `${shown} of ${formatNumber(total)}${total === totalMax ? '+' : ''}`;
}
