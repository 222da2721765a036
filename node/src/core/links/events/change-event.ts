// SPDX-License-Identifier: Apache-2.0
// Describes the change of a link as an event, given the command and the link's rows before and after it.
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { Destination } from '@shortlink/common/links/link-destinations.ts';
import { actorAt } from '../../statemachine/commands/base/actors.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import type { Command } from '../../statemachine/commands/table.ts';
import { ownerHash } from '../../statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../statemachine/rows/event-row.ts';
import type { RunMember } from '../../statemachine/rows/event-run.ts';
import { clickEventLevel } from '../../stored-levels.ts';
import { findVersions } from '../commands/history-rows.ts';
import { changedFields } from '../rows/changed-fields.ts';
import { decodeLinkRow, linkIn, revisionOf } from '../rows/link-row.ts';
import type { LinkRow } from '../rows/link-row.ts';
import type { Link } from '../rows/link.ts';
import { otherDestinationsOf } from './link-origin.ts';

/** From this level, every event of a link has its creator ID. Below it, only a change of the owner has. */
const namedOwnerLevel = 13;

interface LinkChange {
  readonly command: Command;
  /** The link's index in a batch. */
  readonly item: number;
  readonly id: string;
  readonly subject: string;
  readonly old: Uint8Array | undefined;
  readonly row: Uint8Array;
  /** The result of `removedLink` before the command. */
  readonly removed: Link | undefined;
  readonly hasDestinations: boolean;
}

export function changeEvent({ state }: ApplyContext, change: LinkChange): AuditEvent {
  const { command, item, id, subject, old, row, removed, hasDestinations } = change;
  const hasOwners = state.level >= clickEventLevel;
  const after = decodeLinkRow(subject, row);
  const oldRow = old && decodeLinkRow(subject, old);
  const { type, revision, fields, url, creatorId } = describeChange(command, oldRow, after);
  const oldLink = (oldRow && linkIn(oldRow)) ?? removed;
  const link = linkIn(after) ?? oldLink;
  const { name: actor, credential, isRestricted } = actorAt(command, item) ?? {};
  const otherDestinations = hasDestinations ? destinationsAfter(after, type) : undefined;
  const kept = type === 'link.purged' ? undefined : link;
  return {
    id,
    type: (url ?? otherDestinations) === undefined ? type : reportedType(type, isRestricted),
    timeMs: state.timeMs,
    offsetMs: state.correction?.offsetMs,
    revision,
    actor,
    credential,
    subject,
    fields,
    url,
    otherDestinations,
    creatorId: state.level >= namedOwnerLevel ? kept?.creatorId : creatorId,
    externalId: hasOwners ? kept?.externalId : undefined,
    owners: hasOwners && link !== undefined ? ownersOf(link, oldLink) : undefined,
  };
}

/** Returns what a run records about a live link that the command has created. */
export function runMember(command: Command, item: number, code: Uint8Array, revision: number): RunMember {
  const { name: actor, credential, isRestricted } = actorAt(command, item) ?? {};
  return { type: reportedType(ownTypeOf(command) ?? 'link.created', isRestricted), actor, credential, revision, code };
}

/** Webhooks do not receive imports by default, which must not let a member hide a destination from a scanner. */
function reportedType(type: EventType, isRestricted: boolean | undefined): EventType {
  return type === 'link.imported' && isRestricted === true ? 'link.created' : type;
}

/** A tombstone has no owner, so the commands that change one take the link from its history. */
export function removedLink(context: ApplyContext, command: Command, stored: Uint8Array | undefined): Link | undefined {
  if (stored === undefined || (command.type !== 'purgeLink' && command.type !== 'blockLink')) return undefined;
  return findVersions(context, command, decodeLinkRow(command.code, stored))[0]?.link;
}

/** An earlier link with the same code is another link, whose owner must not learn of this one. */
function ownersOf(link: Link, old: Link | undefined): readonly number[] {
  const isTransfer = old?.createRevision === link.createRevision && old.creatorId !== link.creatorId;
  return isTransfer ? [ownerHash(link.creatorId), ownerHash(old.creatorId)] : [ownerHash(link.creatorId)];
}

/** Returns undefined for a tombstone that redirects nowhere. */
function destinationsAfter(row: LinkRow, type: EventType): readonly Destination[] | undefined {
  const link = type === 'link.expired' ? undefined : linkIn(row);
  if (link !== undefined) return otherDestinationsOf(link);
  const { expiredUrl } = row.kind === 'live' ? row.link : (row.dead.block ?? row.dead);
  return expiredUrl === undefined ? undefined : destinationsOf({ expiredUrl });
}

/** The event types that cannot be derived from the rows. */
const typesOfCommands: Partial<Record<Command['type'], EventType>> = {
  importLink: 'link.imported',
  restoreLink: 'link.restored',
  purgeLink: 'link.purged',
  collectExpired: 'link.expired',
  expireLink: 'link.expired',
};

function ownTypeOf(command: Command): EventType | undefined {
  if (command.type === 'blockLink') return command.blocked ? 'link.blocked' : 'link.unblocked';
  if (command.type === 'createLinks' && command.chosen?.isImport === true) return 'link.imported';
  if (command.type === 'replaceLink' && command.restores) return 'link.restored';
  return typesOfCommands[command.type];
}

function describeChange(
  command: Command,
  before: LinkRow | undefined,
  after: LinkRow,
): Pick<AuditEvent, 'type' | 'revision' | 'fields' | 'url' | 'creatorId'> {
  const type = ownTypeOf(command);
  const old = before && linkIn(before);
  const link = linkIn(after);
  if (link === undefined || type === 'link.expired')
    return { type: type ?? 'link.deleted', revision: revisionOf(after), fields: [] };
  const { revision, url } = link;
  if (old === undefined || revision === link.createRevision)
    return { type: type ?? 'link.created', revision, fields: [], url };
  const fields = changedFields(link, old);
  if (link.creatorId === old.creatorId) return { type: type ?? 'link.updated', revision, fields, url };
  // A subscriber to updates must not miss a new destination because an import also changed the owner.
  const isUpdate = command.type === 'replaceLink' && fields.length > 1;
  return { type: isUpdate ? 'link.updated' : 'link.transferred', revision, fields, url, creatorId: link.creatorId };
}
