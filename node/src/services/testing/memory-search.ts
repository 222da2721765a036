// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { linkMatcher } from '../../adapters/search/link-matcher.ts';
import { SqliteIndex } from '../../adapters/search/sqlite-index.ts';
import { newIndexRouter } from '../links/search/index-router.ts';
import { Indexer } from '../links/search/indexer.ts';
import { newSearchService } from '../links/search/search.ts';
import type { SearchService } from '../links/search/search.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';

/**
 * Creates a search service over an in-memory index. Timers never fire, so only queries update the index and no cleanup
 * is needed.
 */
export function memorySearch(given: ServiceDependencies, maxLinks = 10_000): SearchService {
  const dependencies = { ...given, matcherOf: linkMatcher, historyMs: 30 * 24 * 3_600_000 };
  const { query } = new Indexer({
    ...dependencies,
    timers: new ManualClock(),
    storage: {
      open: (source) => new SqliteIndex(':memory:', source, maxLinks),
      isUnusable: () => false,
      remove: () => {},
      hasSpace: () => true,
    },
    onFailure: (error) => {
      throw error;
    },
  });
  return newSearchService(dependencies, newIndexRouter(dependencies, { local: query, nodes: [], remote: () => query }));
}
