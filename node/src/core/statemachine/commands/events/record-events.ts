// SPDX-License-Identifier: Apache-2.0
// Marks a log entry as audited. The leader adds this command last, and `link-events.ts` writes the events while the
// other commands are applied. It lists the codes, because checkpoints and splits find changed rows through `rows`.
import { eventSuffix } from '../../rows/event-row.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { eventIdField, keepField } from './event-rows.ts';

export interface RecordEvents extends ValueOf<typeof codec> {
  /** Absent in the basic form of the command, whose events record the link's URL but no other destination. */
  readonly hasDestinations?: boolean | undefined;
}
export const recordEventsFields = {
  /** Random. It is the prefix of the IDs of this entry's events. */
  id: eventIdField,
  keepMs: keepField,
  /** The links that each command of the entry may change, in order. Each item reserves one event ID. */
  codes: field.list(field.text),
};
const codec = commandCodec('recordEvents', recordEventsFields);

export function eventIdAt({ id }: Pick<RecordEvents, 'id'>, index: number): string {
  return id + index.toString(36);
}

export const recordEvents: CommandSpec<RecordEvents> = {
  ...codec,
  number: 70,
  extension: {
    isUsed: ({ hasDestinations }) => hasDestinations === true,
    write: () => undefined,
    read: (_reader, command) => ({ ...command, hasDestinations: true }),
  },
  rows: (command) =>
    command.codes.map((code, i) => ({
      namespace: namespaces.record,
      suffix: eventSuffix(code, eventIdAt(command, i)),
    })),
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply: () => ({ kind: 'nothing' }),
};
