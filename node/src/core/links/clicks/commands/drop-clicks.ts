// SPDX-License-Identifier: Apache-2.0
// Removes click records without reading them: folded segments, and the rows of purged links or of days past the
// retention. Repeating the command is harmless.
import { nextRevision } from '../../../statemachine/commands/base/apply-context.ts';
import { coldCheckOfOneRow, readColdLookup, writeColdLookup } from '../../../statemachine/commands/base/cold-lookup.ts';
import type { ColdLookupResult } from '../../../statemachine/commands/base/cold-lookup.ts';
import type { CommandSpec } from '../../../statemachine/commands/base/command-spec.ts';
import { findRecord, replaceRecord } from '../../../statemachine/commands/records/record-rows.ts';
import { recordRows } from '../../../statemachine/commands/series/series-rows.ts';
import { namespaces } from '../../../statemachine/rows/keys.ts';
import { recordKeyProblem, recordKinds } from '../../../statemachine/rows/record-row.ts';
import { routingKeyOfRow } from '../../../statemachine/rows/row-owner.ts';
import { readList, readOptional, writeList, writeOptional } from '../../../statemachine/rows/wire-fields.ts';
import { floorKey } from '../rows/click-records.ts';

export interface DropClicks {
  readonly type: 'dropClicks';
  readonly keys: readonly Uint8Array[];
  /** Replaces the floor, if that still has the given revision. A missing floor has revision 0. */
  readonly floor: { readonly ifRevision: number; readonly value: Uint8Array } | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

const droppedRecordsMax = 200;
const kinds: readonly (number | undefined)[] = [
  recordKinds.clickSegment,
  recordKinds.clickRow,
  recordKinds.seriesBucket,
];

export const dropClicks: CommandSpec<DropClicks> = {
  number: 40,
  isBoundToShard: true,
  write(writer, { keys, floor, cold }) {
    writeList(writer, keys, (_, key) => writer.bytes(key));
    writeOptional(writer, floor, ({ ifRevision, value }) => writer.varint(ifRevision).bytes(value));
    writeColdLookup(writer, cold);
  },
  read: (reader) => ({
    type: 'dropClicks',
    keys: readList(reader, () => reader.bytes()),
    floor: readOptional(reader, () => ({ ifRevision: reader.varint(), value: reader.bytes() })),
    cold: readColdLookup(reader),
  }),
  problem: ({ keys }) =>
    keys.length > droppedRecordsMax || keys.some((key) => !kinds.includes(key[0]))
      ? `only up to ${droppedRecordsMax} segments, rows and buckets can be dropped`
      : keys.map(recordKeyProblem).find((problem) => problem !== undefined),
  rows: ({ keys }) => recordRows([floorKey, ...keys]),
  links: undefined,
  adds: () => undefined,
  routingKeys: ({ keys }) => keys.flatMap((key) => routingKeyOfRow(namespaces.record, key) ?? []),
  coldCheck: coldCheckOfOneRow,
  apply(context, { keys, floor, cold }) {
    const stored = findRecord(context, floorKey, cold);
    if (stored === 'lookAgain') return { kind: 'lookAgain' };
    const revision = nextRevision(context);
    for (const key of keys) replaceRecord(context, key, undefined, undefined);
    if (floor?.ifRevision === (stored?.revision ?? 0))
      replaceRecord(context, floorKey, undefined, { value: floor.value, revision, expiresAtMs: undefined });
    return { kind: 'nothing' };
  },
};

/** Divides the keys among commands. The last one also replaces the floor. */
export function dropCommands(keys: readonly Uint8Array[], floor?: DropClicks['floor']): DropClicks[] {
  const commands: DropClicks[] = [];
  for (let end = droppedRecordsMax; end - droppedRecordsMax < keys.length; end += droppedRecordsMax) {
    const part = keys.slice(end - droppedRecordsMax, end);
    commands.push({ type: 'dropClicks', keys: part, floor: end >= keys.length ? floor : undefined });
  }
  return commands;
}
