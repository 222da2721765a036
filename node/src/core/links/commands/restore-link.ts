// SPDX-License-Identifier: Apache-2.0
// Restores a link to a version from its history. A deleted or expired link is revived with its original identity.
import type { Revision } from '@shortlink/common/ids.ts';
import { asEdited } from '@shortlink/common/links/import-mark.ts';
import { datedClicks } from '@shortlink/common/links/link-origin.ts';
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../../statemachine/commands/base/dedup.ts';
import type { Dedup } from '../../statemachine/commands/base/dedup.ts';
import { numberProblem } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { readOptionalNumber, writeOptionalNumber } from '../../statemachine/rows/wire-fields.ts';
import { codeProblem } from '../codes/link-code.ts';
import { withBlock } from '../rows/blocked-link.ts';
import { versionToRestore } from '../rows/link-history.ts';
import { isBlocked, isExpired } from '../rows/link-row.ts';
import { lacksFormerDestinations, recordFormerDestinations } from './destination-rows.ts';
import { findVersions, recordVersion } from './history-rows.ts';
import { extensionProblem, linkChangeSpec } from './link-extension.ts';
import type { LinkChange } from './link-extension.ts';
import { findLink, putLinkRow, updateTimeMs } from './link-rows.ts';

export interface RestoreLink extends Omit<LinkChange, 'attributes'> {
  readonly type: 'restoreLink';
  readonly dedup: Dedup;
  /** The version to restore. Defaults to the version before the last change. */
  readonly revision: Revision | undefined;
  /**
   * The required revision of the link or its tombstone. 0 requires that the link is deleted or expired, and undefined
   * skips the check.
   */
  readonly ifRevision: Revision | undefined;
}

export const restoreLink: CommandSpec<RestoreLink> = {
  ...linkChangeSpec,
  number: 33,
  withDestinations: (command) => ({ destinations: {}, ...command }),
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.text(command.code);
    writeOptionalNumber(writer, command.revision);
    writeOptionalNumber(writer, command.ifRevision);
    writeColdLookup(writer, command.cold);
  },
  read: (reader) => ({
    type: 'restoreLink',
    dedup: readDedup(reader),
    code: reader.text(),
    revision: readOptionalNumber(reader),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem: (command) =>
    // The creator must be in the log entry, because watches that filter by creator cannot get it from a tombstone.
    (command.ifCreator === undefined ? 'ifCreator is required' : undefined) ??
    dedupProblem(command.dedup) ??
    codeProblem(command.code) ??
    numberProblem('revision', command.revision) ??
    numberProblem('ifRevision', command.ifRevision) ??
    extensionProblem(command),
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
