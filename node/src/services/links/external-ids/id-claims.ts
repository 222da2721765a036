// SPDX-License-Identifier: Apache-2.0
// Keeps an external ID unique among the links of one owner that are not deleted. See `id-records.ts`.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { OwnedId } from '../../../core/links/rows/id-record.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { areAliasesRecorded } from '../../records/scan-progress.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { claimMs, useIdRecords } from './id-records.ts';
import type { IdRecord } from './id-records.ts';

/** A link as a write will leave it, but with its revision before that write. */
export type Claimant = Pick<Link, 'code' | 'creatorId' | 'externalId' | 'revision'>;

export function hasExternalId<T extends Pick<Link, 'externalId'>>(link: T): link is T & Pick<OwnedId, 'externalId'> {
  return link.externalId !== undefined;
}

/** The message omits the other link's code, because a caller that may write cannot always read. */
export function idInUse(externalId: string): ServiceError {
  const message = `another link of the same owner has the external ID "${externalId}"; change or delete that link first`;
  return new ServiceError('conflict', message, { field: 'externalId' });
}

export function claimPending(externalId: string): ServiceError {
  const message = `another request is assigning the external ID "${externalId}"; retry in a moment`;
  return new ServiceError('unavailable', message, { field: 'externalId', retryAfterMs: 1000 });
}

/**
 * Returns the error for an ID that seems to be free, if a restore may have left its link without an entry. Call it before
 * reading the record. @throws ServiceError
 */
export async function unrecordedError(
  dependencies: ServiceDependencies,
  options: CallOptions,
): Promise<ServiceError | undefined> {
  const { rebuilt } = currentMap(dependencies.shards).policy;
  return rebuilt?.hasIdRecords === true ? undefined : unscannedError(dependencies, options);
}

/** Like `unrecordedError`, but also covers the links in the trash, which only the scan records. @throws ServiceError */
export async function unscannedError(
  dependencies: ServiceDependencies,
  options: CallOptions,
): Promise<ServiceError | undefined> {
  if (currentMap(dependencies.shards).policy.rebuilt === undefined) return undefined;
  if (await areAliasesRecorded(dependencies, options)) return undefined;
  const message = 'the restored cluster is still indexing its external IDs; try again later';
  return new ServiceError('unavailable', message, { retryAfterMs: 1000 });
}

/**
 * Claims the IDs of links that are about to be written, and returns the error that rejects each link. A dry run stores
 * no claim. @throws ServiceError
 */
export async function claimErrors(
  dependencies: ServiceDependencies,
  links: readonly Claimant[],
  options: WriteOptions & { readonly dryRun?: boolean | undefined },
): Promise<ReadonlyMap<Claimant, ServiceError | undefined>> {
  const identified = links.filter(hasExternalId);
  const unscanned = identified.length === 0 ? undefined : await unrecordedError(dependencies, options);
  /** The code that an earlier one of these links has claimed in each record. */
  const claimed = new Map<IdRecord, string>();
  const errors = await useIdRecords(dependencies, identified, options, (record, { code, revision, externalId }) => {
    if (record.links().some(({ link, removal }) => link.code === code && removal !== 'deleted')) return undefined;
    if (record.current() !== undefined || (claimed.get(record) ?? code) !== code) return idInUse(externalId);
    if (unscanned !== undefined) return unscanned;
    claimed.set(record, code);
    if (options.dryRun === true) return undefined;
    if (record.pending().some((other) => other.code !== code)) return claimPending(externalId);
    return record.add({ code, revision }, claimMs(dependencies, options));
  });
  return new Map(identified.map((link, i) => [link, errors[i]]));
}

/** Call it before a write that gives a link an ID or an owner, or takes it out of the trash. @throws ServiceError */
export async function claimExternalId(
  dependencies: ServiceDependencies,
  link: Claimant,
  options: WriteOptions,
): Promise<void> {
  const error = (await claimErrors(dependencies, [link], options)).get(link);
  if (error !== undefined) throw error;
}

/** Makes links findable by their IDs, even if other links have the same. @throws ServiceError */
export async function recordExternalIds(
  dependencies: ServiceDependencies,
  links: readonly Claimant[],
  options: CallOptions,
): Promise<void> {
  await useIdRecords(dependencies, links.filter(hasExternalId), options, (record, { code, revision }) => {
    if (!record.entries.some((entry) => entry.code === code)) record.add({ code, revision }, 0);
  });
}

/**
 * Records a link after a write, because a concurrent write may have changed its owner or ID since the claim. The write
 * has succeeded, so a failure is ignored.
 */
export async function recordWritten(
  dependencies: ServiceDependencies,
  links: readonly Claimant[],
  options: CallOptions,
): Promise<void> {
  await recordExternalIds(dependencies, links, options).catch(asServiceError);
}

/** Removes purged links from their records. @throws ServiceError */
export async function forgetExternalIds(
  dependencies: ServiceDependencies,
  links: readonly Claimant[],
  options: WriteOptions,
): Promise<void> {
  await useIdRecords(dependencies, links.filter(hasExternalId), options, (record, { code }) => record.remove(code));
}
