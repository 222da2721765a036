// SPDX-License-Identifier: Apache-2.0
// Blocks or unblocks a live, deleted or expired link (`rows/blocked-link.ts`). A removed link can be blocked too, because
// it can be restored, and an expired one may still redirect to its `expiredUrl`.
import type { Revision } from '@shortlink/common/ids.ts';
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupField } from '../../statemachine/commands/base/dedup.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { individualCause, withBlock } from '../rows/blocked-link.ts';
import { isBlocked, linkIn, revisionOf } from '../rows/link-row.ts';
import type { DeadLink, LinkRow } from '../rows/link-row.ts';
import type { Link } from '../rows/link.ts';
import { amendRemoval, findVersions } from './history-rows.ts';
import { codeField, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { changeable, changeLink, findLink, putLinkRow, tombstoneLink } from './link-rows.ts';

export interface BlockLink extends ValueOf<typeof codec>, Omit<LinkExtension, 'attributes' | 'ifCreator'> {
  /** An individual block replaces any other cause. Unblocking with a cause leaves an individual block in place. */
  readonly attributes?: Pick<Link, 'blockCause'> | undefined;
}
const codec = commandCodec('blockLink', {
  dedup: dedupField,
  code: codeField,
  /** False unblocks. If the link is already in this state, the command succeeds without a change. */
  blocked: field.flag,
  cold: coldField,
});

export const blockLink: CommandSpec<BlockLink> = {
  ...linkChangeWith(codec),
  number: 48,
  links: changesLink,
  adds: () => undefined,
  apply,
};

/** Returns a result of kind `link` for a live link, and of kind `deleted` for a removed one. */
function apply(context: ApplyContext, command: BlockLink): CommandResult {
  const found = findLink(context, command.code, command.cold);
  if (found.kind === 'lookAgain') return found;
  if (found.kind === 'absent') return { kind: 'notFound' };
  const row = found.kind === 'live' ? found : found.row;
  if (!hasEffect(context, command, row))
    return found.kind === 'live' ? { kind: 'link', link: found.link } : { kind: 'deleted', revision: revisionOf(row) };
  const target = changeable(context, row);
  if (target === undefined) return { kind: 'deleted', revision: blockRemoved(context, command, row) };
  const link = changeLink(context, command, target, changed(target.link, command));
  return found.kind === 'live' ? { kind: 'link', link } : { kind: 'deleted', revision: link.revision };
}

function hasEffect(context: ApplyContext, command: BlockLink, row: LinkRow): boolean {
  const cause = command.attributes?.blockCause;
  if (cause === undefined || !isBlocked(row)) return isBlocked(row) !== command.blocked;
  // The cause of a deleted link's block is in its history, like the fields that a ban matches.
  const link = linkIn(row) ?? (command.history && findVersions(context, command, row)[0]?.link);
  if (link === undefined || link.blockCause === individualCause) return false;
  return !command.blocked || cause === individualCause;
}

function changed(link: Link, { blocked, attributes }: BlockLink): Link {
  return withBlock(link, blocked, attributes?.blockCause);
}

function blockRemoved(context: ApplyContext, command: BlockLink, row: LinkRow): Revision {
  if (row.kind === 'dead') return blockTombstone(context, command, row.dead);
  const link = changed(row.link, command);
  return tombstoneLink(context, command, { link, row: { kind: 'live', link } }, 'expired');
}

function blockTombstone(context: ApplyContext, command: BlockLink, before: DeadLink): Revision {
  const { expiredUrl } = before.block ?? before;
  const remains = command.blocked ? { block: { expiredUrl } } : { expiredUrl };
  const dead = { reason: before.reason, timeMs: before.timeMs, revision: nextRevision(context), ...remains };
  putLinkRow(context, command.code, { kind: 'dead', dead });
  amendRemoval(context, command, before, (link) => changed(link, command));
  return dead.revision;
}
