// SPDX-License-Identifier: Apache-2.0
// Marks a log entry as audited. The leader adds this command last, and `link-events.ts` writes the events while the
// other commands are applied. It lists the codes, because checkpoints and splits find changed rows through `rows`.
import { eventIdProblem, eventSuffix } from '../../rows/event-row.ts';
import { namespaces } from '../../rows/keys.ts';
import { readList, writeList } from '../../rows/wire-fields.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { keepProblem } from './event-rows.ts';

export interface RecordEvents {
  readonly type: 'recordEvents';
  /** Random. It is the prefix of the IDs of this entry's events. */
  readonly id: string;
  readonly keepMs: number;
  /** The links that each command of the entry may change, in order. Each item reserves one event ID. */
  readonly codes: readonly string[];
  /** Absent in the basic form of the command, whose events record the link's URL but no other destination. */
  readonly hasDestinations?: boolean | undefined;
}

export function eventIdAt({ id }: Pick<RecordEvents, 'id'>, index: number): string {
  return id + index.toString(36);
}

export const recordEvents: CommandSpec<RecordEvents> = {
  number: 70,
  write: (writer, { id, keepMs, codes }) =>
    writeList(writer.text(id).varint(keepMs), codes, (_, code) => writer.text(code)),
  read: (reader) => ({
    type: 'recordEvents',
    id: reader.text(),
    keepMs: reader.varint(),
    codes: readList(reader, () => reader.text()),
  }),
  extension: {
    isUsed: ({ hasDestinations }) => hasDestinations === true,
    write: () => undefined,
    read: (_reader, command) => ({ ...command, hasDestinations: true }),
  },
  problem: ({ id, keepMs }) => eventIdProblem(id) ?? keepProblem(keepMs),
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
