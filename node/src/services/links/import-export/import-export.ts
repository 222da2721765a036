// SPDX-License-Identifier: Apache-2.0
import type { Link } from '../../../core/links/rows/link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { LinkPolicy, OwnerRestriction } from '../fields/link-fields.ts';
import type { FinderDependencies } from '../reuse/link-finder.ts';
import type { SearchQuery, SearchService } from '../search/search.ts';
import { usedVisits } from '../visit/visit-limits.ts';
import { exportMatches, exportPage } from './export-links.ts';
import type { ExportPage } from './export-links.ts';
import { newImportLinks } from './import-links.ts';
import type { ImportLinks } from './import-links.ts';

/** Imports and exports links in bulk. */
export interface ImportExportService {
  readonly import: ImportLinks;
  /** `after` is empty, or the cursor of the previous page. */
  export(after: string, options: CallOptions & OwnerRestriction): Promise<ExportPage>;
  exportMatches(
    search: Pick<SearchService, 'links'>,
    query: Omit<SearchQuery, 'limit'>,
    options: CallOptions & OwnerRestriction,
  ): Promise<ExportPage>;
  /** Returns, for each link, the number of visits that count towards the link's `maxVisits`. */
  usedVisits(links: readonly Link[], options: CallOptions): Promise<readonly number[]>;
}

export function newImportExportService(dependencies: FinderDependencies, policy: LinkPolicy): ImportExportService {
  return {
    import: newImportLinks({ ...dependencies, policy }),
    export: async (after, options) => exportPage({ ...dependencies, policy }, after, options),
    exportMatches: async (search, query, options) => exportMatches({ ...dependencies, policy }, search, query, options),
    usedVisits: async (links, options) => usedVisits(dependencies.shards, links, options),
  };
}
