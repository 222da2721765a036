// SPDX-License-Identifier: Apache-2.0
// Names the creators of links that other commands of the same entry change or remove. It changes nothing: it is there for those who follow the log, since
// a tombstone does not name its creator.
import type { CommandSpec } from '../base/command-spec.ts';

export interface LinkOwner {
  readonly code: string;
  readonly creatorId: string;
}

export interface NoteOwners {
  readonly type: 'noteOwners';
  /** The leader saw the rows at this index. Entries after it were on their way, and may have given the codes to others. */
  readonly seenIndex: number;
  /** A code that is missing here belonged to nobody. */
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
  routingKeys: () => [],
  coldCheck: undefined,
  apply: () => ({ kind: 'nothing' }),
};
