// SPDX-License-Identifier: Apache-2.0
// Applies the retention policy to one expired link, in the hot tier or in a chunk. A link whose retention has ended
// loses its fields, unless it has `expiredUrl`. Any other link is kept in its tombstone. If that tombstone has no
// fields, they come from the link's history. Visitors are never affected.
import { unownedCreatorId } from '@shortlink/common/links/link-status.ts';
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { numberField } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { coldExpiryLevel } from '../../stored-levels.ts';
import { withAttributeChanges } from '../rows/attribute-block.ts';
import { withBlock } from '../rows/blocked-link.ts';
import { isExpired, linkIn, remainsOf } from '../rows/link-row.ts';
import type { DeadLink } from '../rows/link-row.ts';
import { freshLink } from '../rows/link.ts';
import type { Link } from '../rows/link.ts';
import { findVersions } from './history-rows.ts';
import { codeField, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { findLink, keepLink, putLinkRow } from './link-rows.ts';

export interface RetainExpired extends ValueOf<typeof codec>, Omit<LinkExtension, 'attributes' | 'ifCreator'> {}
const codec = commandCodec('retainExpired', {
  code: codeField,
  /** How long a link is kept after its expiry, in shard time. Undefined means indefinitely. */
  keepMs: field.optional(numberField),
  cold: coldField,
});

export const retainExpired: CommandSpec<RetainExpired> = {
  ...linkChangeWith(codec),
  number: 49,
  // Visitors and watches already see the link as expired.
  links: undefined,
  adds: () => undefined,
  apply,
};

function apply(context: ApplyContext, command: RetainExpired): CommandResult {
  const found = findLink(context, command.code, command.cold);
  if (found.kind === 'lookAgain') return found;
  if (found.kind !== 'dead' || found.reason !== 'expired') return { kind: 'nothing' };
  const { row } = found;
  // A link that is about to be collected is left alone, because that records its `link.expired` event.
  const isCollectable = command.cold?.prior === undefined || context.state.level >= coldExpiryLevel;
  if (row.kind === 'live' && isCollectable) return { kind: 'nothing' };
  const link = row.kind === 'live' ? row.link : (row.dead.link ?? recoverLink(context, command, row.dead));
  if (link === undefined) return { kind: 'nothing' };
  const { expiresAtMs: timeMs = 0 } = link;
  if (link.expiredUrl === undefined && timeMs + (command.keepMs ?? Infinity) <= context.retentionMs) {
    const dead = { reason: 'expired', timeMs, revision: nextRevision(context), ...remainsOf(link) } as const;
    putLinkRow(context, command.code, { kind: 'dead', dead }, row);
  } else if (row.kind === 'live' || linkIn(row) === undefined) keepLink(context, command, row, link);
  return { kind: 'nothing' };
}

/** Returns the link of a tombstone without fields, or undefined if it has neither a history nor a redirect. */
function recoverLink(context: ApplyContext, command: RetainExpired, dead: DeadLink): Link | undefined {
  const { expiredUrl } = dead.block ?? dead;
  const timeMs = Math.min(dead.timeMs, context.state.timeMs);
  const unowned = { code: command.code, creatorId: unownedCreatorId, createdAtMs: timeMs, revision: dead.revision };
  const last =
    findVersions(context, command, { kind: 'dead', dead })[0]?.link ??
    (expiredUrl === undefined ? undefined : freshLink({ ...unowned, url: expiredUrl, expiresAtMs: timeMs }));
  if (last === undefined) return undefined;
  // An imported history can contradict its tombstone, which is what visitors see.
  const link = { ...withBlock(last, false), expiresAtMs: isExpired(last, timeMs) ? last.expiresAtMs : timeMs };
  const isSame = remainsOf(link).expiredUrl === expiredUrl;
  const served = isSame ? link : withAttributeChanges({ ...link, disabled: false }, { expiredUrl: expiredUrl ?? '' });
  return withBlock(served, dead.block !== undefined, last.blockCause);
}
