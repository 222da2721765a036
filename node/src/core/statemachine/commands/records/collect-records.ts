// SPDX-License-Identifier: Apache-2.0
// Removes expired records from a shard without chunks. In other shards, chunk merges remove them.
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import { recordKeyProblem, unexpired } from '../../rows/record-row.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { findRecord, replaceRecord } from './record-rows.ts';

export interface CollectRecords extends ValueOf<typeof codec> {}
const codec = commandCodec('collectRecords', {
  /** Each expiry is checked again at apply time, so late or duplicate commands are harmless. */
  keys: field.list(field.checked(field.bytes, recordKeyProblem)),
});

export const collectedRecordsMax = 500;

export const collectRecords: CommandSpec<CollectRecords> = {
  ...codec,
  number: 32,
  problem: (command) =>
    command.keys.length > collectedRecordsMax ? `more than ${collectedRecordsMax} records` : codec.problem(command),
  rows: ({ keys }) => keys.map((suffix) => ({ namespace: namespaces.record, suffix })),
  isHeavy: () => true,
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply(context, { keys }) {
    nextRevision(context);
    for (const key of keys) {
      const stored = findRecord(context, key, undefined);
      if (stored === 'lookAgain' || stored === undefined) continue;
      if (unexpired(stored, context.retentionMs) === undefined) replaceRecord(context, key, stored, undefined);
    }
    return { kind: 'nothing' };
  },
};
