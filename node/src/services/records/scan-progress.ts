// SPDX-License-Identifier: Apache-2.0
// Stores how far `AliasScan` has recorded the aliases and external IDs of existing links.
import { isCount, isFlag, isObjectOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import type { CallOptions, Shards } from '../../ports/shards.ts';
import { linearizable } from '../shared/dependencies.ts';
import type { ServiceDependencies } from '../shared/dependencies.ts';
import { currentMap } from '../shared/find-shard.ts';
import { jsonRecords } from './json-records.ts';
import { newRecordStore } from './records.ts';

export interface Progress extends Checked<typeof isProgress> {}
const isProgress = isObjectOf({
  /** The cluster's restore count. Any other count restarts the scan. */
  rebuilds: isCount,
  /** The last code that was scanned. Undefined once the scan has reached the end. */
  after: isOptional(isText),
  /** In a cluster that was formed without alias records, set until the links of the first `settleMs` are scanned again. */
  startedAtMs: isOptional(isCount),
  /** Whether the scan has reached the end once. */
  isComplete: isFlag,
});

export const progressRecords = jsonRecords('aliasScan', isProgress);
export const progressId = 'scan';

/** For each client of the shards, the restore count whose scan is complete. It then need not be read again. */
const completeRebuilds = new WeakMap<Shards, number>();

/** Returns false while the scan after an upgrade or a restore has not finished. @throws ServiceError */
export async function areAliasesRecorded(dependencies: ServiceDependencies, options: CallOptions): Promise<boolean> {
  const { shards } = dependencies;
  const { policy } = currentMap(shards);
  const rebuilds = policy.rebuilt?.count ?? 0;
  if (rebuilds === policy.aliasRecordRebuilds || rebuilds === completeRebuilds.get(shards)) return true;
  const stored = await newRecordStore(dependencies, progressRecords).get(progressId, linearizable(options));
  if (stored?.value.isComplete === true) completeRebuilds.set(shards, stored.value.rebuilds);
  return rebuilds === completeRebuilds.get(shards);
}
