// SPDX-License-Identifier: Apache-2.0
import { route } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { useQuery } from '../state/use-query.ts';
import type { Query } from '../state/use-query.ts';
import { periodOf, periodParams, presetOf, previousByOf } from './periods.ts';
import type { Period, PreviousBy } from './periods.ts';
import { withKnownZone } from './time-zone.ts';

interface ComparedPeriod extends Period {
  readonly includePrevious: boolean;
  readonly previousBy?: PreviousBy | undefined;
}

/** Loads statistics for the route's period and the previous one, again whenever that period or `selection` changes. */
export function useClicks<T>(
  selection: unknown,
  load: (period: ComparedPeriod, options: { signal: AbortSignal }) => Promise<T>,
  settings?: Parameters<typeof useQuery>[2],
): Query<T> {
  const { params } = useStore(route);
  const key = JSON.stringify([selection, periodParams.map((name) => params.get(name))]);
  return useQuery(
    key,
    async (options) =>
      withKnownZone(params, async () => {
        const period = { ...periodOf(params, Date.now()), includePrevious: presetOf(params) !== 'all' };
        return load({ ...period, previousBy: previousByOf(params, period) }, options);
      }),
    settings,
  );
}
