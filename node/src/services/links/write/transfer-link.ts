// SPDX-License-Identifier: Apache-2.0
// Assigns a link to another creator.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { checkRevision } from '../../shared/check-revision.ts';
import { readHolders } from '../../shared/code-holders.ts';
import type { MutationOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { requestDedup, writeOptionalNumber } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf } from '../../shared/result-errors.ts';
import { claimExternalId, recordExternalIds, recordWritten } from '../external-ids/id-claims.ts';
import { checkCreatorId } from '../fields/link-fields.ts';
import type { OwnerRestriction } from '../fields/link-fields.ts';
import { checkTransfer } from './write-rules.ts';

export interface TransferOptions extends MutationOptions, OwnerRestriction {
  readonly ifRevision?: Revision | undefined;
  /** Set by a merge. The link stays with the same person, so a ban of that person does not prevent it. */
  readonly isSamePerson?: true;
}

/** @throws ServiceError */
export async function transferLink(
  dependencies: ServiceDependencies,
  code: string,
  creatorId: string,
  options: TransferOptions,
): Promise<Link> {
  const { ifRevision, ifCreator } = options;
  checkCreatorId(creatorId);
  checkRevision(ifRevision);
  if (options.isSamePerson !== true) checkTransfer(dependencies, { code, creatorId, ifCreator }, options.actor);
  // The fingerprint omits `ifCreator`, which a retry may derive from the link that the first attempt transferred.
  const canonical = writeOptionalNumber(new ByteWriter().text('transferLink').text(code).text(creatorId), ifRevision);
  const dedup = requestDedup(dependencies, options, canonical.finish());
  const command = { type: 'transferLink', dedup, code, creatorId, ifRevision, ifCreator } as const;
  await claimForReceiver(dependencies, code, creatorId, options);
  const result = await proposeCommand(dependencies.shards, command, options);
  if (result.kind !== 'link') throw failureOf(result);
  await recordWritten(dependencies, [result.link], options);
  return result.link;
}

/** A link in the trash may share its ID. @throws ServiceError */
async function claimForReceiver(
  dependencies: ServiceDependencies,
  code: string,
  creatorId: string,
  options: TransferOptions,
): Promise<void> {
  const { link, removal } = (await readHolders(dependencies, [code], options)).get(code) ?? {};
  // The shard rejects this transfer, and an error from here would reveal the link's ID.
  if (link === undefined || (options.ifCreator ?? link.creatorId) !== link.creatorId) return;
  const received = { ...link, creatorId };
  if (removal === 'deleted') await recordExternalIds(dependencies, [received], options);
  else await claimExternalId(dependencies, received, options);
}
