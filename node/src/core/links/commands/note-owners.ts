// SPDX-License-Identifier: Apache-2.0
// Records the creators of links that other commands in the same entry change or remove. It has no effect on state:
// watches read it from the log, because a tombstone does not record the creator.
import type { LinkOwner } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';

export type { LinkOwner };

export interface NoteOwners {
  readonly type: 'noteOwners';
  /**
   * The log index at which the leader read the links. Entries after that index may have reassigned one of the codes to
   * another creator.
   */
  readonly seenIndex: number;
  /** A code that is not listed had no owner. */
  readonly owners: readonly LinkOwner[];
}

export const noteOwners: CommandSpec<NoteOwners> = {
  number: 26,
  write(writer, { seenIndex, owners }) {
    writer.varint(seenIndex).varint(owners.length);
    for (const { code, creatorId } of owners) writer.text(code).text(creatorId);
  },
  read: (reader) => {
    const seenIndex = reader.varint();
    const owners: LinkOwner[] = [];
    for (let left = reader.varint(); left > 0; left--) owners.push({ code: reader.text(), creatorId: reader.text() });
    return { type: 'noteOwners', seenIndex, owners };
  },
  problem: () => undefined,
  rows: () => [],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply: () => ({ kind: 'nothing' }),
};
