// SPDX-License-Identifier: Apache-2.0
// Determines link creators for watches that filter by creator.
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { flattenCommands } from '../commands/flatten-commands.ts';
import type { CreateLink } from '../commands/links/create-link.ts';
import type { LinkOwner, NoteOwners } from '../commands/links/note-owners.ts';
import type { Command } from '../commands/table.ts';
import { linkSuffix, namespaces } from '../rows/keys.ts';
import { decodeLinkRow, linkIn } from '../rows/link-row.ts';
import { NewLinkReader } from '../rows/new-link-rows.ts';
import { hotGetMany } from '../state/generations.ts';
import type { HotTier } from '../state/generations.ts';

const changeTypes = [
  'updateLink',
  'deleteLink',
  'restoreLink',
  'replaceLink',
  'purgeLink',
  'transferLink',
  'blockLink',
  'collectExpired',
  'expireLink',
] as const;
type LinkChange = Extract<Command, { readonly type: (typeof changeTypes)[number] }>;

/** Returns whether a command changes an existing link. */
export function isLinkChange(command: Command): command is LinkChange {
  return (changeTypes as readonly string[]).includes(command.type);
}

/**
 * Builds a `noteOwners` command with the owners of the links that the commands may change, remove or replace. Returns
 * undefined if none is needed.
 * @param seenIndex the last log index that `tier` reflects.
 */
export function ownersNote(commands: readonly Command[], tier: HotTier, seenIndex: number): NoteOwners | undefined {
  const touching = flattenCommands(commands).filter((command) => isLinkChange(command) || mayReplace(command));
  if (touching.length === 0) return undefined;
  const rows = hotGetMany(
    tier,
    namespaces.link,
    touching.map(({ code }) => linkSuffix(code)),
  );
  const owners = touching.flatMap((command, i) => {
    const row = rows[i] ?? ('cold' in command ? command.cold?.prior : undefined);
    const link = row && linkIn(decodeLinkRow(command.code, row));
    return link === undefined ? [] : [{ code: command.code, creatorId: link.creatorId }];
  });
  return owners.length > 0 || touching.some(isLinkChange) ? { type: 'noteOwners', seenIndex, owners } : undefined;
}

/**
 * Returns whether the command may replace an existing link by reusing its code. Generated codes are excluded, because
 * collisions are too rare to justify a lookup for each.
 */
function mayReplace(command: Command): command is CreateLink & { readonly code: string } {
  return command.type === 'createLink' && command.reuseDeadCodes && !command.generated && command.code !== undefined;
}

/** Returns the creators for whom a command creates, restores or transfers links. */
export function ownersNamedBy(command: Command): readonly LinkOwner[] {
  if (command.type === 'atomicChange') return command.parts.flatMap(ownersNamedBy);
  if (command.type === 'createLink' && command.code !== undefined)
    return [{ code: command.code, creatorId: command.creatorId }];
  if ((command.type === 'importLink' || command.type === 'replaceLink') && command.link !== undefined)
    return [{ code: command.code, creatorId: command.link.creatorId }];
  if (command.type === 'restoreLink' && command.ifCreator !== undefined)
    return [{ code: command.code, creatorId: command.ifCreator }];
  if (command.type === 'transferLink') return [{ code: command.code, creatorId: command.creatorId }];
  if (command.type !== 'createLinks' || command.codes === undefined) return [];
  const reader = new NewLinkReader(command.rows);
  const { codes, codeLength, count } = command;
  return Array.from({ length: count }, (_, i) => ({
    code: fromUtf8(codes.subarray(i * codeLength, (i + 1) * codeLength)),
    creatorId: fromUtf8(reader.next().creatorId),
  }));
}
