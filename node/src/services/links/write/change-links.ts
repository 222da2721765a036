// SPDX-License-Identifier: Apache-2.0
// Validates link updates and deletions, and builds their commands.
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { confirmationOfUpdate } from '@shortlink/common/links/confirmation.ts';
import { publicAttributeNames, settableOptionNames } from '@shortlink/common/links/link-attributes.ts';
import type { LinkAttributeChanges } from '@shortlink/common/links/link-attributes.ts';
import { levelOf } from '../../../core/cluster/cluster-map.ts';
import type { DeleteLink } from '../../../core/links/commands/delete-link.ts';
import { linkExtension } from '../../../core/links/commands/link-extension.ts';
import type { LinkExtension } from '../../../core/links/commands/link-extension.ts';
import type { UpdateLink } from '../../../core/links/commands/update-link.ts';
import { checkRevision } from '../../shared/check-revision.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { requestDedup, writeOptionalNumber, writeOptionalText } from '../../shared/idempotency-keys.ts';
import type { Keyed } from '../../shared/idempotency-keys.ts';
import { checkLinkUrl } from '../fields/allowed-urls.ts';
import { checkAttributes, checkValidity, pathOptionsProblem } from '../fields/check-attributes.ts';
import { knownCode } from '../fields/link-codes.ts';
import { storedExpiry } from '../fields/link-fields.ts';
import type { CompatibleWrite, OwnerRestriction } from '../fields/link-fields.ts';
import type { PasswordChange } from '../fields/passwords.ts';
import type { CreateContext } from './new-links.ts';

export interface LinkChanges extends LinkAttributeChanges, PasswordChange, Omit<CompatibleWrite, 'reuseRules'> {
  readonly url?: string | undefined;
  /** Null removes the expiry; undefined leaves it as it is. */
  readonly expiresAtMs?: number | null | undefined;
  readonly disabled?: boolean | undefined;
  readonly ifRevision?: Revision | undefined;
}

/** @throws ServiceError */
export function updateCommand(
  context: CreateContext,
  given: string,
  changes: LinkChanges,
  options: Keyed & OwnerRestriction,
): UpdateLink {
  const { expiresAtMs: expiry, disabled, ifRevision } = changes;
  const attributes = checkAttributes(changes, context.policy.destinations);
  const extension = { attributes, ifCreator: options.ifCreator };
  if (
    changes.url === undefined &&
    extension.attributes === undefined &&
    expiry === undefined &&
    disabled === undefined
  ) {
    const fields = ['url', 'expiresAt', 'disabled', ...publicAttributeNames, ...settableOptionNames].join(', ');
    throw new ServiceError('invalid', `nothing to change; specify at least one of: ${fields}`);
  }
  const code = knownCode(given);
  const pathProblem = pathOptionsProblem(code, extension.attributes);
  if (pathProblem !== undefined) throw pathProblem;
  checkRevision(ifRevision);
  const url = changes.url === undefined ? undefined : checkLinkUrl(changes.url, context.policy.destinations);
  const expiresAtMs = typeof expiry === 'number' ? storedExpiry(expiry, context.clock.nowMs(), changes) : expiry;
  checkValidity({ validFromMs: changes.validFromMs, expiresAtMs });
  const canonical = new ByteWriter().text('updateLink').text(code);
  writeOptionalText(canonical, url).uint8(expiresAtMs === null ? 1 : 0);
  writeOptionalNumber(canonical, expiresAtMs ?? undefined).uint8(disabled === undefined ? 2 : Number(disabled));
  writeOptionalNumber(canonical, ifRevision);
  const dedup = requestDedup(context, options, withExtension(canonical, extension));
  const { redirectStatus, forwardQuery } = extension.attributes ?? {};
  const mayCombine = (redirectStatus ?? forwardQuery) !== undefined;
  const keepsConfirmation = changes.limitsWithoutConfirmation === true && Boolean(changes.maxVisits);
  // These depend on the feature level, so the fingerprint excludes them.
  const implied = keepsConfirmation ? undefined : confirmationOfUpdate(changes, levelOf(currentMap(context.shards)));
  const all = attributes && { ...attributes, ...implied };
  const command = {
    type: 'updateLink',
    dedup,
    code,
    url,
    expiresAtMs,
    disabled,
    ifRevision,
    ...extension,
    attributes: all,
  } as const;
  return mayCombine ? { ...command, allowsQueryStatus: true } : command;
}

/** @throws ServiceError */
export function deleteCommand(
  dependencies: ServiceDependencies,
  given: string,
  options: Keyed & OwnerRestriction & { readonly ifRevision?: Revision | undefined },
): DeleteLink {
  const { ifRevision, ifCreator } = options;
  const code = knownCode(given);
  checkRevision(ifRevision);
  const canonical = writeOptionalNumber(new ByteWriter().text('deleteLink').text(code), ifRevision);
  const dedup = requestDedup(dependencies, options, withExtension(canonical, { ifCreator }));
  return { type: 'deleteLink', dedup, code, ifRevision, ifCreator };
}

/**
 * Finishes the encoding that the fingerprint is computed from, appending `extension` only if the request uses its
 * fields. Shards store fingerprints, so a change to this encoding would make retries fail.
 */
function withExtension(canonical: ByteWriter, extension: LinkExtension): Uint8Array {
  if (linkExtension.isUsed(extension)) linkExtension.write(canonical, extension);
  return canonical.finish();
}
