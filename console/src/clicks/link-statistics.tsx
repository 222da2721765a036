// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { variantsOf } from '../link/variants.ts';
import { api } from '../state/api.ts';
import { route } from '../state/route.ts';
import { useStore } from '../state/store.ts';
import { destinationBreakdown } from './breakdowns.tsx';
import { EndTestButton } from './end-test.tsx';
import { ExportMenu } from './export-menu.tsx';
import { chosenIn, queryOf } from './filters.ts';
import { linkPageFilters } from './routes.ts';
import { ShareButton } from './share-dialog.tsx';
import { Statistics, visitCards } from './statistics.tsx';
import { useTestBreakdown } from './test-breakdown.ts';
import { useClicks } from './use-clicks.ts';

/** The statistics of one link, with its clicks per destination if it has had several. */
export function LinkStatistics({ link, canEdit }: { readonly link: Api.Link; readonly canEdit: boolean }): VNode {
  const chosen = chosenIn(useStore(route).params, [...linkPageFilters, 'rule', 'destination']);
  const selection = { ...queryOf(chosen), code: link.code };
  const query = useClicks(selection, async (period, options) => api.getClicks({ ...period, ...selection }, options));
  const test = useTestBreakdown(link, chosen);
  const hasTest = variantsOf(link).length > 0;
  return (
    <Statistics
      query={query}
      chosen={chosen}
      actions={
        <>
          {canEdit && hasTest && <EndTestButton link={link} />}
          {canEdit && <ShareButton subject={{ code: link.code }} />}
          <ExportMenu selection={selection} />
        </>
      }
      cardsOf={(stats) => {
        const destinations = destinationBreakdown(stats, link);
        return [
          { breakdowns: test === undefined ? [] : [test], isWide: true },
          { breakdowns: destinations.rows.length > (hasTest ? 0 : 1) ? [destinations] : [], isWide: true },
          ...visitCards(stats, 4),
        ];
      }}
    />
  );
}
