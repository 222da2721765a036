// SPDX-License-Identifier: Apache-2.0
// Restores a link to a version from its history. A deleted or expired link is revived with its original identity.
import { asEdited } from '@shortlink/common/links/import-mark.ts';
import { datedClicks } from '@shortlink/common/links/link-origin.ts';
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupField } from '../../statemachine/commands/base/dedup.ts';
import { numberField } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { withBlock } from '../rows/blocked-link.ts';
import { versionToRestore } from '../rows/link-history.ts';
import { isBlocked, isExpired } from '../rows/link-row.ts';
import { lacksFormerDestinations, recordFormerDestinations } from './destination-rows.ts';
import { findVersions, recordVersion } from './history-rows.ts';
import { codeField, extensionProblem, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { findLink, putLinkRow, updateTimeMs } from './link-rows.ts';

export interface RestoreLink extends ValueOf<typeof codec>, Omit<LinkExtension, 'attributes'> {}
const codec = commandCodec('restoreLink', {
  dedup: dedupField,
  code: codeField,
  /** The version to restore. Defaults to the version before the last change. */
  revision: field.optional(numberField),
  /**
   * The required revision of the link or its tombstone. 0 requires that the link is deleted or expired, and undefined
   * skips the check.
   */
  ifRevision: field.optional(numberField),
  cold: coldField,
});

export const restoreLink: CommandSpec<RestoreLink> = {
  ...linkChangeWith(codec),
  number: 33,
  // The creator must be in the log entry, because watches that filter by creator cannot get it from a tombstone.
  problem: (command) =>
    command.ifCreator === undefined ? 'ifCreator is required' : (codec.problem(command) ?? extensionProblem(command)),
  withDestinations: (command) => ({ destinations: {}, ...command }),
  links: {
    ...changesLink,
    newOwners: ({ code, ifCreator }) => (ifCreator === undefined ? [] : [{ code, creatorId: ifCreator }]),
  },
  adds: () => 'rows',
  apply,
};

function apply(context: ApplyContext, command: RestoreLink): CommandResult {
  const found = findLink(context, command.code, command.cold);
  if (found.kind === 'lookAgain') return found;
  if (found.kind === 'absent') return { kind: 'notFound' };
  const row = found.kind === 'live' ? found : found.row;
  const versions = findVersions(context, command, row);
  const [latest] = versions;
  if (latest === undefined || latest.link.creatorId !== command.ifCreator) return { kind: 'notFound' };
  if (isBlocked(row)) return { kind: 'blocked' };
  const { ifRevision = latest.revision } = command;
  if (ifRevision === 0 ? found.kind === 'live' : ifRevision !== latest.revision)
    return { kind: 'revisionMismatch', actual: latest.revision };
  const wanted = versionToRestore(versions, command.revision)?.link;
  if (wanted === undefined) return { kind: 'versionNotFound' };
  if (lacksFormerDestinations(context, command)) return { kind: 'lookAgain' };
  const { timeMs } = context.state;
  // Do not restore an expiry time that is in the past, because the link would expire again immediately.
  const expiresAtMs = [wanted, latest.link].find((version) => !isExpired(version, timeMs))?.expiresAtMs;
  // A restore undoes no transfer, unblock, reset of clicks or import of visits.
  const { creatorId, resetRevision, origin } = latest.link;
  const link = {
    ...asEdited(withBlock(wanted, false), latest.link),
    creatorId,
    ...(resetRevision !== undefined && { resetRevision }),
    ...(datedClicks(latest.link) !== datedClicks(wanted) && { origin }),
    expiresAtMs,
    updatedAtMs: updateTimeMs(context, wanted),
    revision: nextRevision(context),
  };
  putLinkRow(context, link.code, { kind: 'live', link }, row);
  recordVersion(context, command, row, { action: 'restored', link });
  recordFormerDestinations(context, command, latest.link, link);
  return { kind: 'link', link };
}
