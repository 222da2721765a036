// SPDX-License-Identifier: Apache-2.0
// Hides links from click queries.
import type { Link } from '../../../../core/links/rows/link.ts';
import { notFound } from '../../../shared/result-errors.ts';
import type { SelectionDependencies } from './link-selection.ts';

type Sources = Pick<SelectionDependencies, 'links' | 'search'>;

/**
 * Returns sources in which only the unblocked links that pass the test exist. Summaries and the click index cannot
 * apply the test, so a query must name its links, or have selectors that imply the test.
 */
export function restrictLinks({ links, search }: Sources, test: (link: Link) => boolean): Sources {
  const isIncluded = (link: Link): boolean => link.block === undefined && test(link);
  return {
    links: {
      get: async (code, options) => {
        const link = await links.get(code, options);
        if (!isIncluded(link)) throw notFound();
        return link;
      },
      history: async (code, options) => {
        const versions = await links.history(code, options);
        if (versions[0] === undefined || !isIncluded(versions[0].link)) throw notFound();
        return versions;
      },
    },
    search: {
      summarize: async (query, options) => search.summarize({ ...query, excludeBlocked: true }, options),
      byCodes: async (codes, options) =>
        new Map([...(await search.byCodes(codes, options))].filter(([, link]) => isIncluded(link))),
      links: async (query, options) => {
        const { links: found, nextCursor, complete } = await search.links(query, options);
        return { links: found.filter(isIncluded), nextCursor, complete };
      },
    },
  };
}
