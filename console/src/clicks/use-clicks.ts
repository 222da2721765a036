// SPDX-License-Identifier: Apache-2.0
import { route } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import type { Query } from '../state/use-query.ts';
import { periodOf } from './periods.ts';
import type { Period } from './periods.ts';
import { withKnownZone } from './time-zone.ts';

/** Loads statistics for the route's period and the previous one, again whenever that period or `selection` changes. */
export function useClicks<T>(
  selection: unknown,
  load: (period: Period & { readonly includePrevious: true }, options: { signal: AbortSignal }) => Promise<T>,
  settings?: Parameters<typeof useQuery>[2],
): Query<T> {
  const { params } = useStore(route);
  const key = JSON.stringify([selection, ['days', 'from', 'to', 'tz'].map((name) => params.get(name))]);
  return useQuery(
    key,
    async (options) =>
      withKnownZone(params, async () => load({ ...periodOf(params, Date.now()), includePrevious: true }, options)),
    settings,
  );
}
