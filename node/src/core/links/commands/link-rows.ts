// SPDX-License-Identifier: Apache-2.0
// Decides whether a link is absent, live, deleted or expired, and writes its row and index entries.
import type { Revision } from '@shortlink/common/ids.ts';
import { findRow, nextRevision, putRow } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import type { ColdLookupResult } from '../../statemachine/commands/base/cold-lookup.ts';
import { updateIndexes } from '../../statemachine/commands/base/update-indexes.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import type { PointRow } from '../../statemachine/rows/keys.ts';
import { coldExpiryLevel, expiredLinkLevel } from '../../stored-levels.ts';
import { linkIndexes } from '../rows/indexes.ts';
import {
  decodeLinkRow,
  encodeLinkRow,
  isBlocked,
  isExpired,
  keptRow,
  linkIn,
  remainsOf,
  revisionOf,
} from '../rows/link-row.ts';
import type { LinkRow } from '../rows/link-row.ts';
import type { DeadReason, Link } from '../rows/link.ts';
import { findVersions, recordVersion, rewriteHistory } from './history-rows.ts';
import type { LinkChange } from './link-extension.ts';

/** The state of a code at the entry's time. An expired link counts as dead even before it is collected. */
type FoundLink =
  | { readonly kind: 'absent' }
  | { readonly kind: 'live'; readonly link: Link }
  | { readonly kind: 'dead'; readonly reason: DeadReason; readonly row: LinkRow }
  | { readonly kind: 'lookAgain' };

export function findLink(context: ApplyContext, code: string, cold: ColdLookupResult | undefined): FoundLink {
  const found = findRow(context, namespaces.link, linkSuffix(code), cold);
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  const { value } = found;
  if (value === undefined) return { kind: 'absent' };
  const row = decodeLinkRow(code, value);
  if (row.kind === 'dead') return { kind: 'dead', reason: row.dead.reason, row };
  if (isExpired(row.link, context.state.timeMs)) return { kind: 'dead', reason: 'expired', row };
  return { kind: 'live', link: row.link };
}

/** Returns whether an expired link must remain uncollected, because its expiry may be due to a wrong clock. */
export function isExpiryHeld({ linkExpiryMs }: ApplyContext, row: LinkRow): boolean {
  return row.kind === 'live' && !isExpired(row.link, linkExpiryMs);
}

/** Identifies the link to change, with the client's preconditions. */
interface LinkTarget extends LinkChange {
  /** The required revision of the link. Undefined skips the check. */
  readonly ifRevision: Revision | undefined;
}

/** A live or expired link, with the row that holds it. */
interface ChangeableLink {
  readonly kind: 'changeable';
  readonly link: Link;
  readonly row: LinkRow;
}

/** Returns the link if commands can change it. In a shard whose tombstones keep no fields, expiry removes a link. */
export function changeable({ state }: ApplyContext, row: LinkRow): ChangeableLink | undefined {
  const link = linkIn(row);
  const isRemoved = row.kind === 'live' && isExpired(row.link, state.timeMs) && state.level < expiredLinkLevel;
  return link === undefined || isRemoved ? undefined : { kind: 'changeable', link, row };
}

/** Finds the link that a client wants to change. If it cannot be changed, returns the result to send to the client. */
export function findLinkToChange(context: ApplyContext, command: LinkTarget): ChangeableLink | CommandResult {
  const { code, ifRevision, ifCreator, cold } = command;
  const found = findLink(context, code, cold);
  if (found.kind === 'lookAgain') return found;
  if (found.kind === 'absent') return { kind: 'notFound' };
  const row = found.kind === 'live' ? found : found.row;
  // If a tombstone does not record the creator, take it from the link's history.
  if (ifCreator !== undefined && (linkIn(row) ?? findVersions(context, command, row)[0]?.link)?.creatorId !== ifCreator)
    return { kind: 'notFound' };
  const target = changeable(context, row);
  if (target === undefined) return { kind: 'gone', reason: row.kind === 'dead' ? row.dead.reason : 'expired' };
  if (isBlocked(row)) return { kind: 'blocked' };
  // Collecting an expired link gives its row a new revision, but does not change the link.
  if (ifRevision !== undefined && ifRevision !== target.link.revision && ifRevision !== revisionOf(row))
    return { kind: 'revisionMismatch', actual: target.link.revision };
  return target;
}

export function linkRowOf(code: string): PointRow {
  return { namespace: namespaces.link, suffix: linkSuffix(code) };
}

/** Writes the row of a link and updates its indexes. `before` is the currently indexed row, if any. */
export function putLinkRow(context: ApplyContext, code: string, row: LinkRow, before?: LinkRow): void {
  putRow(context, namespaces.link, linkSuffix(code), encodeLinkRow(row, context.runMark));
  updateIndexes(context, linkIndexes(context.state), before, row);
}

/** A row cannot store an update before the creation, which may be in the future after a correction of the time. */
export function updateTimeMs({ state }: ApplyContext, { createdAtMs }: Link): number {
  return Math.max(state.timeMs, createdAtMs);
}

/** Writes a new version of a live or expired link, and returns it. */
export function changeLink(context: ApplyContext, command: LinkChange, { row }: ChangeableLink, changed: Link): Link {
  const { timeMs } = context.state;
  const link = { ...changed, updatedAtMs: updateTimeMs(context, changed), revision: nextRevision(context) };
  // An expired link remains uncollected, so that it still gets its `link.expired` event. In a shard that collects no
  // links in chunks, one that expired there gets none.
  const hasNoEvent = command.cold?.prior !== undefined && context.state.level < coldExpiryLevel;
  const isCollected = row.kind === 'dead' || (hasNoEvent && isExpired(row.link, timeMs));
  const after: LinkRow =
    isCollected && isExpired(link, context.linkExpiryMs) ? keptRow(link, link.revision) : { kind: 'live', link };
  putLinkRow(context, link.code, after, row);
  recordVersion(context, command, row, { action: 'updated', link });
  return link;
}

/** Writes the tombstone that keeps an expired link. */
export function keepLink(context: ApplyContext, command: LinkChange, before: LinkRow, link: Link): void {
  putLinkRow(context, link.code, keptRow(link, nextRevision(context)), before);
  rewriteHistory(context, command);
}

/** Replaces a link by a tombstone without its fields. Returns the revision of the change. */
export function tombstoneLink(
  context: ApplyContext,
  command: LinkChange,
  { link, row }: Pick<ChangeableLink, 'link' | 'row'>,
  reason: DeadReason,
): Revision {
  const revision = nextRevision(context);
  const remains = reason === 'expired' ? remainsOf(link) : undefined;
  const dead = { reason, timeMs: context.state.timeMs, revision, ...remains };
  putLinkRow(context, link.code, { kind: 'dead', dead }, row);
  recordVersion(context, command, row, { action: reason, link });
  return revision;
}
