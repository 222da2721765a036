// SPDX-License-Identifier: Apache-2.0
// Records the creators of links that other commands in the same entry change or remove. It has no effect on state:
// watches read it from the log, because a tombstone does not record the creator.
import type { LinkOwner } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';

export type { LinkOwner };

export interface NoteOwners extends ValueOf<typeof codec> {}
const codec = commandCodec('noteOwners', {
  /**
   * The log index at which the leader read the links. Entries after that index may have reassigned one of the codes to
   * another creator.
   */
  seenIndex: field.varint,
  /** A code that is not listed had no owner. */
  owners: field.list<LinkOwner>(field.struct({ code: field.text, creatorId: field.text })),
});

export const noteOwners: CommandSpec<NoteOwners> = {
  ...codec,
  number: 26,
  rows: () => [],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply: () => ({ kind: 'nothing' }),
};
