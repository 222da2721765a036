// SPDX-License-Identifier: Apache-2.0
import { dayMs } from '@shortlink/common/durations.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import type { CallOptions } from '../../../../ports/shards.ts';
import { newRecordStore } from '../../../records/records.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { asServiceError } from '../../../shared/result-errors.ts';
import { listedDays, unknownCodeRecords, unknownCodesId, utcDayOf } from '../storage/attention-records.ts';
import type { TrackedCode } from './frequent-codes.ts';

/** A path may contain a secret, so it stays in memory until one node has seen it this often. */
const seenMin = 3;
const codesPerDay = 100;

/**
 * Moves pending requests into today's record of a domain. Those of a code that does not rank high enough stay pending,
 * so that it can overtake the stored ones later.
 * @throws ServiceError, also if another node has changed the record meanwhile
 */
export async function storeUnknownCodes(
  dependencies: ServiceDependencies & { readonly keepDays: number },
  domain: string,
  codes: readonly TrackedCode[],
  options: CallOptions,
): Promise<void> {
  const store = newRecordStore(dependencies, unknownCodeRecords);
  const today = utcDayOf(dependencies.clock.nowMs());
  const id = unknownCodesId(domain, today);
  const stored = await store.get(id, linearizable(options));
  const counts = new Map(stored?.value.map((one) => [one.path, one]));
  const additions = codes
    .map((tracked) => ({ tracked, ...tracked, path: splitCode(tracked.code).path }))
    .filter(({ seen, path }) => seen >= seenMin || counts.has(path));
  for (const { path, pending, pendingScripted } of additions) {
    const { requests = 0, scripted = 0 } = counts.get(path) ?? {};
    counts.set(path, { path, requests: requests + pending, scripted: scripted + pendingScripted });
  }
  const value = [...counts.values()].sort((a, b) => b.requests - a.requests).slice(0, codesPerDay);
  const kept = new Set(value.map(({ path }) => path));
  const accepted = additions.filter(({ path }) => kept.has(path));
  if (accepted.length === 0) return;
  const expiresAtMs = (today + listedDays(dependencies.keepDays)) * dayMs;
  await store.put(id, value, { ...options, ifRevision: stored?.revision ?? 0, expiresAtMs }).catch((error: unknown) => {
    // The write may have been applied, and repeating it would count the requests twice.
    if (asServiceError(error).kind !== 'timeout') throw error;
  });
  // More requests may have arrived during the write.
  for (const { tracked, pending, pendingScripted } of accepted) {
    tracked.pending -= pending;
    tracked.pendingScripted -= pendingScripted;
  }
}
