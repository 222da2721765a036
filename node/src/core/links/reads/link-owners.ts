// SPDX-License-Identifier: Apache-2.0
// Determines link creators for watches that filter by creator.
import type { ExistingLink } from '../../statemachine/commands/base/command-effects.ts';
import { specOf } from '../../statemachine/commands/table.ts';
import type { Command } from '../../statemachine/commands/table.ts';
import { linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import { hotGetMany } from '../../statemachine/state/generations.ts';
import type { HotTier } from '../../statemachine/state/generations.ts';
import type { LinkOwner, NoteOwners } from '../commands/note-owners.ts';
import { decodeLinkRow, linkIn } from '../rows/link-row.ts';

/** Returns the links that a command may change, remove or replace. */
export function existingLinksOf(command: Command): readonly ExistingLink[] {
  return specOf(command).links?.existingLinks(command) ?? [];
}

/** Returns whether a command changes an existing link. */
export function isLinkChange(command: Command): boolean {
  return existingLinksOf(command).some(({ isCodeReuse }) => isCodeReuse !== true);
}

/**
 * Builds a `noteOwners` command with the owners of the links that the commands may change, remove or replace. Returns
 * undefined if none is needed.
 * @param seenIndex the last log index that `tier` reflects.
 */
export function ownersNote(commands: readonly Command[], tier: HotTier, seenIndex: number): NoteOwners | undefined {
  const touching = commands.flatMap(existingLinksOf);
  if (touching.length === 0) return undefined;
  const rows = hotGetMany(
    tier,
    namespaces.link,
    touching.map(({ code }) => linkSuffix(code)),
  );
  const owners = touching.flatMap(({ code, cold }, i) => {
    const row = rows[i] ?? cold?.prior;
    const link = row && linkIn(decodeLinkRow(code, row));
    return link === undefined ? [] : [{ code, creatorId: link.creatorId }];
  });
  return owners.length > 0 || commands.some(isLinkChange) ? { type: 'noteOwners', seenIndex, owners } : undefined;
}

/** Returns the creators for whom a command creates, restores or transfers links. */
export function ownersNamedBy(command: Command): readonly LinkOwner[] {
  return specOf(command).links?.newOwners(command) ?? [];
}
