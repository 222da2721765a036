// SPDX-License-Identifier: Apache-2.0
// Decides whether a link is absent, live, deleted or expired, and writes its rows. Each link has a row by its code, one
// in the index by creator, and one in the index by expiry if it expires. The functions here, and create-links.ts for
// batches, keep the three together.
import { utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { encodeIndexRow, indexTombstone } from '../../rows/index-row.ts';
import { creatorIndexSuffix, expiryIndexSuffix, linkSuffix, namespaces } from '../../rows/keys.ts';
import type { PointRow } from '../../rows/keys.ts';
import { decodeLinkRow, encodeDeadLink, encodeLiveLink, isExpired } from '../../rows/link-row.ts';
import type { DeadReason, Link } from '../../rows/link.ts';
import { findRow, nextRevision, putRow, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';

/** The state of a code at the time of the entry. A link is dead from its expiry on, collected or not. */
type FoundLink =
  | { readonly kind: 'absent' }
  | { readonly kind: 'live'; readonly link: Link }
  /** `expired`: the link, if it has expired and still has its rows. */
  | { readonly kind: 'dead'; readonly reason: DeadReason; readonly expired: Link | undefined }
  | { readonly kind: 'lookAgain' };

export function findLink(context: ApplyContext, code: string, cold: ColdLookupResult | undefined): FoundLink {
  const found = findRow(context, namespaces.link, linkSuffix(code), cold);
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  const { value } = found;
  if (value === undefined) return { kind: 'absent' };
  const row = decodeLinkRow(code, value);
  if (row.kind === 'dead') return { kind: 'dead', reason: row.dead.reason, expired: undefined };
  if (isExpired(row.link, context.state.timeMs)) return { kind: 'dead', reason: 'expired', expired: row.link };
  return { kind: 'live', link: row.link };
}

/** What a client says of the link that it wants to change. */
interface WantedLink {
  readonly code: string;
  /** Revision that the link must have; undefined: any. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

/** Finds the link that a client wants to change. Returns the answer to the client if the link may not be changed. */
export function findWantedLink(
  context: ApplyContext,
  { code, ifRevision, cold }: WantedLink,
): Extract<FoundLink, { kind: 'live' }> | CommandResult {
  const found = findLink(context, code, cold);
  if (found.kind === 'absent') return { kind: 'notFound' };
  if (found.kind === 'dead') return { kind: 'gone', reason: found.reason };
  if (found.kind === 'live' && ifRevision !== undefined && ifRevision !== found.link.revision)
    return { kind: 'revisionMismatch', actual: found.link.revision };
  return found;
}

export function linkRowOf(code: string): PointRow {
  return { namespace: namespaces.link, suffix: linkSuffix(code) };
}

export function putNewLink(context: ApplyContext, link: Link): void {
  const code = linkSuffix(link.code);
  putRow(context, namespaces.link, code, encodeLiveLink(link));
  const creator = creatorIndexSuffix(utf8(link.creatorId), link.createRevision);
  putRow(context, namespaces.linkByCreator, creator, encodeIndexRow(code));
  putExpiry(context, link);
}

export function putChangedLink(context: ApplyContext, link: Link, before: Link): void {
  putRow(context, namespaces.link, linkSuffix(link.code), encodeLiveLink(link));
  if (link.expiresAtMs !== before.expiresAtMs) removeExpiry(context, before);
  // Also when the expiry is unchanged: the leader finds expired links only where the link and its index row by expiry lie in
  // one generation.
  putExpiry(context, link);
}

/** Replaces a link by its permanent tombstone. Returns the revision of the change. */
export function tombstoneLink(context: ApplyContext, link: Link, reason: DeadReason): Revision {
  const revision = nextRevision(context);
  const tombstone = encodeDeadLink({ reason, timeMs: context.state.timeMs, revision });
  putRow(context, namespaces.link, linkSuffix(link.code), tombstone);
  removeIndexRows(context, link);
  return revision;
}

export function removeIndexRows(context: ApplyContext, link: Link): void {
  const { creatorId, createRevision } = link;
  removeRow(context, namespaces.linkByCreator, creatorIndexSuffix(utf8(creatorId), createRevision), indexTombstone);
  removeExpiry(context, link);
}

function putExpiry(context: ApplyContext, { code, expiresAtMs }: Link): void {
  if (expiresAtMs === undefined) return;
  const suffix = linkSuffix(code);
  putRow(context, namespaces.linkByExpiry, expiryIndexSuffix(expiresAtMs, suffix), encodeIndexRow(suffix));
}

function removeExpiry(context: ApplyContext, { code, expiresAtMs }: Link): void {
  if (expiresAtMs === undefined) return;
  removeRow(context, namespaces.linkByExpiry, expiryIndexSuffix(expiresAtMs, linkSuffix(code)), indexTombstone);
}
