// SPDX-License-Identifier: Apache-2.0
// Derives the audit log's events from the effects of commands. In an audited entry, the link rows that a command names
// are compared before and after it is applied, and each row that differs yields one event in the same write batch. A
// rejected command or a retry changes no row and therefore yields none. A new command needs no code here, unless it
// has its own event type.
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { equalBytes, fromUtf8, toHex } from '@shortlink/common/bytes.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { Destination } from '@shortlink/common/links/link-destinations.ts';
import type { Random } from '@shortlink/common/random.ts';
import { actorAt } from '../../statemachine/commands/base/actors.ts';
import { findRow, NewRows } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import type { ColdLookupResult } from '../../statemachine/commands/base/cold-lookup.ts';
import { putEvent } from '../../statemachine/commands/events/event-rows.ts';
import { eventIdAt } from '../../statemachine/commands/events/record-events.ts';
import type { RecordEvents } from '../../statemachine/commands/events/record-events.ts';
import { isMaintenance, specOf } from '../../statemachine/commands/table.ts';
import type { Command } from '../../statemachine/commands/table.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { ownerHash } from '../../statemachine/rows/event-row.ts';
import type { AuditEvent } from '../../statemachine/rows/event-row.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { clickEventLevel } from '../../stored-levels.ts';
import { codeOfRow } from '../codes/code-list.ts';
import { findVersions } from '../commands/history-rows.ts';
import { changedFields } from '../rows/changed-fields.ts';
import { decodeLinkRow, linkIn, revisionOf } from '../rows/link-row.ts';
import type { LinkRow } from '../rows/link-row.ts';
import type { Link } from '../rows/link.ts';

/** From this level, every event of a link has its creator ID. Below it, only a change of the owner has. */
const namedOwnerLevel = 13;

type ApplyCommand = (context: ApplyContext, command: Command) => CommandResult;

/** Returns the commands followed by `recordEvents`, or unchanged if none of them can change a link. */
export function withEvents(
  commands: readonly Command[],
  settings: Pick<RecordEvents, 'keepMs' | 'hasDestinations'>,
  random: Pick<Random, 'bytes'>,
): readonly Command[] {
  const codes = commands.flatMap(linksOf).map(({ code }) => fromUtf8(code));
  if (codes.length === 0) return commands;
  return [...commands, { type: 'recordEvents', id: toHex(random.bytes(10)), codes, ...settings }];
}

/** A link that a command may change. `item` is its index in a batch. */
interface NamedLink {
  readonly code: Uint8Array;
  readonly item: number;
}

function linksOf(command: Command): readonly NamedLink[] {
  if (command.type === 'createLinks') {
    const links: NamedLink[] = [];
    for (let item = 0; item < command.count; item++) {
      const code = codeOfRow(command, item);
      if (code !== undefined) links.push({ code, item });
    }
    return links;
  }
  // A visit only reads its link, and resharding only copies links.
  if (
    command.type === 'countVisit' ||
    command.type === 'addCounts' ||
    command.type === 'appendClicks' ||
    command.type === 'foldClicks' ||
    isMaintenance(command)
  )
    return [];
  // An expired link has had its event, whatever retention does to its row.
  if (command.type === 'recordEvents' || command.type === 'retainExpired') return [];
  // Any other command changes at most one link, because all of its rows have one routing key.
  const row = specOf(command)
    .rows(command)
    .find(({ namespace }) => namespace === namespaces.link);
  return row === undefined ? [] : [{ code: row.suffix, item: 0 }];
}

/**
 * Wraps `apply` for the commands of one audited entry. Events are written right after their command, because a later
 * command of the entry may close the shard.
 */
export function recordingEvents(audit: RecordEvents, apply: ApplyCommand): ApplyCommand {
  let reserved = 0;
  return (context, command) => {
    const links = linksOf(command);
    if (links.length === 0) return apply(context, command);
    const first = reserved;
    reserved += links.length;
    const cold = coldLookupOf(command);
    const before = links.map(({ code }) => storedRow(context, code, cold));
    const hasOwners = context.state.level >= clickEventLevel;
    const removed = hasOwners ? removedLink(context, command, before[0]) : undefined;
    const result = apply(context, command);
    const rows = new NewRows(context);
    for (const [i, { code, item }] of links.entries()) {
      const old = before[i];
      const row = storedRow(context, code, cold);
      const subject = audit.codes[first + i];
      if (row === undefined || subject === undefined || (old !== undefined && equalBytes(old, row))) continue;
      const after = decodeLinkRow(subject, row);
      const oldRow = old && decodeLinkRow(subject, old);
      const { type, revision, fields, url, creatorId } = describeChange(command, oldRow, after);
      const oldLink = (oldRow && linkIn(oldRow)) ?? removed;
      const link = linkIn(after) ?? oldLink;
      const { name: actor, credential, isRestricted } = actorAt(command, item) ?? {};
      const otherDestinations = audit.hasDestinations === true ? otherDestinationsOf(after, type) : undefined;
      // Webhooks do not receive imports by default, which must not let a member hide a destination from a scanner.
      const isCreate = type === 'link.imported' && isRestricted === true && (url ?? otherDestinations) !== undefined;
      const named = hasOwners && type !== 'link.purged' ? link : undefined;
      const event: AuditEvent = {
        id: eventIdAt(audit, first + i),
        type: isCreate ? 'link.created' : type,
        timeMs: context.state.timeMs,
        offsetMs: context.state.correction?.offsetMs,
        revision,
        actor,
        credential,
        subject,
        fields,
        url,
        otherDestinations,
        creatorId: ownerIn(context, named, creatorId),
        externalId: named?.externalId,
        owners: hasOwners && link !== undefined ? ownersOf(link, oldLink) : undefined,
      };
      putEvent(rows, event, audit.keepMs);
    }
    rows.count();
    return result;
  };
}

function ownerIn({ state }: ApplyContext, link: Link | undefined, newOwner: string | undefined): string | undefined {
  return state.level >= namedOwnerLevel ? link?.creatorId : newOwner;
}

/** A tombstone has no owner, so the commands that change one take the link from its history. */
function removedLink(context: ApplyContext, command: Command, stored: Uint8Array | undefined): Link | undefined {
  if (stored === undefined || (command.type !== 'purgeLink' && command.type !== 'blockLink')) return undefined;
  return findVersions(context, command, decodeLinkRow(command.code, stored))[0]?.link;
}

/** An earlier link with the same code is another link, whose owner must not learn of this one. */
function ownersOf(link: Link, old: Link | undefined): readonly number[] {
  const isTransfer = old?.createRevision === link.createRevision && old.creatorId !== link.creatorId;
  return isTransfer ? [ownerHash(link.creatorId), ownerHash(old.creatorId)] : [ownerHash(link.creatorId)];
}

/** Returns undefined for a tombstone that redirects nowhere. */
function otherDestinationsOf(row: LinkRow, type: EventType): readonly Destination[] | undefined {
  const link = type === 'link.expired' ? undefined : linkIn(row);
  if (link !== undefined) return destinationsOf(link).filter(({ field }) => field !== 'url');
  const { expiredUrl } = row.kind === 'live' ? row.link : (row.dead.block ?? row.dead);
  return expiredUrl === undefined ? undefined : destinationsOf({ expiredUrl });
}

function coldLookupOf(command: Command): ColdLookupResult | undefined {
  const part = command.type === 'atomicChange' ? command.parts.find((one) => 'code' in one) : command;
  return part !== undefined && 'code' in part && 'cold' in part ? part.cold : undefined;
}

function storedRow(
  context: ApplyContext,
  code: Uint8Array,
  cold: ColdLookupResult | undefined,
): Uint8Array | undefined {
  const found = findRow(context, namespaces.link, code, cold);
  return found === 'lookAgain' ? undefined : found.value;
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
