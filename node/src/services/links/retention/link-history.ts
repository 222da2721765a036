// SPDX-License-Identifier: Apache-2.0
// Reads the history of a link and restores one of its versions.
import { defined } from '@shortlink/common/assert.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { changedFields } from '../../../core/links/rows/changed-fields.ts';
import { versionToRestore } from '../../../core/links/rows/link-history.ts';
import type { LinkVersion } from '../../../core/links/rows/link-history.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { checkRevision } from '../../shared/check-revision.ts';
import type { MutationOptions, QueryOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { requestDedup, writeOptionalNumber } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf, foreignLink, gone, notFound } from '../../shared/result-errors.ts';
import { recordAliases } from '../aliases/alias-records.ts';
import { recordWritten } from '../external-ids/id-claims.ts';
import type { OwnerRestriction } from '../fields/link-fields.ts';
import type { CreateContext } from '../write/new-links.ts';
import { checkRestore } from '../write/write-rules.ts';

export interface HistoryEntry extends LinkVersion {
  /** The API names of the fields that differ from the previous version. Empty for the oldest version. */
  readonly changed: readonly string[];
}

export interface RestoreOptions extends MutationOptions, OwnerRestriction {
  /** The version to restore. If undefined, the last change is undone. */
  readonly revision?: Revision | undefined;
  /** The revision that the latest version must have, or 0 if the link must be deleted or expired. */
  readonly ifRevision?: Revision | undefined;
}

/** Returns at least one version, newest first. @throws ServiceError */
export async function linkHistory(
  dependencies: ServiceDependencies,
  code: string,
  { ifCreator, ...options }: QueryOptions & OwnerRestriction,
): Promise<readonly HistoryEntry[]> {
  const { shards } = dependencies;
  const shard = shardOfCode(currentMap(shards), code);
  const [result] = await shards.read(shard, [{ type: 'linkHistory', code }], options);
  if (result?.kind === 'gone' && ifCreator === undefined)
    throw new ServiceError('gone', `${gone(result.reason).message}, and it has no history to restore it from`);
  if (result?.kind !== 'linkHistory') throw notFound();
  const { versions } = result;
  if (ifCreator !== undefined && versions[0]?.link.creatorId !== ifCreator) throw notFound();
  return versions.map((version, i) => ({ ...version, changed: changedFields(version.link, versions[i + 1]?.link) }));
}

export async function restoreLink(context: CreateContext, code: string, options: RestoreOptions): Promise<Link> {
  const { ifRevision, deadlineMs } = options;
  checkRevision(options.revision, 'revision');
  checkRevision(ifRevision);
  const canonical = writeOptionalNumber(new ByteWriter().text('restoreLink').text(code), options.revision);
  const dedup = requestDedup(context, options, writeOptionalNumber(canonical, ifRevision).finish());
  const versions = await linkHistory(context, code, {
    deadlineMs,
    consistency: 'linearizable',
    ifCreator: options.actor?.writeOwner === undefined ? options.ifCreator : options.actor.owner,
  });
  const latest = defined(versions[0], 'latest version');
  if ((options.ifCreator ?? latest.link.creatorId) !== latest.link.creatorId) throw foreignLink();
  const beforeResets = options.revision === undefined ? revisionBeforeResets(versions) : undefined;
  const revision = options.revision ?? beforeResets;
  // If the version is not found, still propose the command: this may be a retry, for which the shard has a stored result.
  const wanted = versionToRestore(versions, revision);
  if (wanted !== undefined) {
    await checkRestore(context, latest, wanted.link, options);
    await recordAliases(context, [wanted.link], options);
  }
  // When a link expires, the history first reports the expiry with the link's last revision. After the expired link has
  // been garbage-collected, the history reports the expiry with a new revision. Accept either revision, so that garbage
  // collection does not cause the caller's precondition to fail.
  const isSameExpiry = latest.action === 'expired' && ifRevision === latest.link.revision;
  // A revision that was chosen here must not also undo a concurrent edit.
  const isPinned = beforeResets !== undefined && ifRevision === undefined;
  const conditions = {
    ifRevision: isSameExpiry || isPinned ? latest.revision : ifRevision,
    ifCreator: latest.link.creatorId,
  };
  const command = { type: 'restoreLink', dedup, code, revision, ...conditions } as const;
  const result = await proposeCommand(context.shards, command, options);
  if (result.kind !== 'link') throw failureOf(result);
  await recordWritten(context, [result.link], options);
  return result.link;
}

/** Brings back an owner's link only if a restore of the cluster, and not a person, deleted it. @throws ServiceError */
export async function recoverLink(
  context: CreateContext,
  code: string,
  options: MutationOptions & { readonly ifCreator: string },
): Promise<Link> {
  // With an owner, a link without a history is also not found.
  const [latest] = await linkHistory(context, code, { ...options, consistency: 'linearizable' });
  if (latest?.action !== 'deleted' || latest.actor !== undefined || latest.link.block !== undefined) throw notFound();
  return restoreLink(context, code, { ...options, ifRevision: latest.revision });
}

/** A reset of clicks cannot be undone. If the latest changes are resets, returns the version before the preceding edit. */
function revisionBeforeResets(versions: readonly HistoryEntry[]): Revision | undefined {
  const resets = versions.findIndex(({ changed }) => !changed.includes('clicksReset'));
  return resets > 0 ? versions[resets + 1]?.revision : undefined;
}
