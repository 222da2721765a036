// SPDX-License-Identifier: Apache-2.0
import type { Link } from '../../core/statemachine/rows/link.ts';
import type { CallOptions } from '../../ports/shards.ts';
import { newChangeService } from '../changes/changes.ts';
import type { LinkPolicy, OwnerRestriction } from '../links/link-fields.ts';
import { newCreateMany } from '../links/propose-links.ts';
import { usedVisits } from '../links/visit-limits.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { linksAfter } from './export-links.ts';
import type { LinkRange } from './export-links.ts';
import { newImportLinks } from './import-links.ts';
import type { ImportLinks } from './import-links.ts';

/** Imports and exports links in bulk. */
export interface TransferService {
  readonly import: ImportLinks;
  /** Returns a page of the links whose codes follow `after`. */
  export(after: string, options: CallOptions & OwnerRestriction): Promise<LinkRange>;
  /** Returns the visits of each link that count towards its `maxVisits`. */
  usedVisits(links: readonly Link[], options: CallOptions): Promise<readonly number[]>;
}

export function newTransferService(dependencies: ServiceDependencies, policy: LinkPolicy): TransferService {
  const writers = { createMany: newCreateMany(dependencies, policy), changes: newChangeService(dependencies, policy) };
  return {
    import: newImportLinks({ ...dependencies, ...writers, policy }),
    export: async (after, options) => linksAfter(dependencies, after, options),
    usedVisits: async (links, options) => usedVisits(dependencies.shards, links, options),
  };
}
