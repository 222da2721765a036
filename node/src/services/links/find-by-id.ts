// SPDX-License-Identifier: Apache-2.0
// Looks up the links that have an external ID.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { OwnedId } from '../../core/links/rows/id-record.ts';
import type { CallOptions } from '../../ports/shards.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { unrecordedError } from './external-ids/id-claims.ts';
import { useIdRecords } from './external-ids/id-records.ts';
import type { IdRecord, KeptLink } from './external-ids/id-records.ts';
import { anonymousCreatorId, checkCreatorId } from './fields/link-fields.ts';
import type { OwnerRestriction } from './fields/link-fields.ts';
import { externalIdFilter } from './fields/link-filters.ts';
import { ownerFilter } from './fields/owner-filter.ts';

export interface IdQuery {
  readonly externalId: string;
  /** By default, the owner of the caller's new links. */
  readonly creatorId?: string | undefined;
}

/** Returns the live or expired link with the ID. @throws ServiceError */
export async function findByExternalId(
  dependencies: ServiceDependencies,
  { externalId, creatorId: given }: IdQuery,
  options: WriteOptions & OwnerRestriction,
): Promise<KeptLink> {
  const creatorId = ownerFilter(given, options) ?? options.actor?.creatorId ?? anonymousCreatorId;
  const unscanned = await unrecordedError(dependencies, options);
  const found = (await readIdRecord(dependencies, { creatorId, externalId }, options)).current();
  if (found !== undefined) return found;
  if (unscanned !== undefined) throw unscanned;
  throw new ServiceError('notFound', `the owner "${creatorId}" has no link with the external ID "${externalId}"`);
}

/** @throws ServiceError */
export async function readIdRecord(
  dependencies: ServiceDependencies,
  { creatorId, externalId: given }: OwnedId,
  { deadlineMs }: CallOptions,
): Promise<IdRecord> {
  checkCreatorId(creatorId);
  const externalId = externalIdFilter(given);
  const [record] = await useIdRecords(dependencies, [{ creatorId, externalId }], { deadlineMs }, (one) => one);
  return defined(record, 'record of an ID');
}
