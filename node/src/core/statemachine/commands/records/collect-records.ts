// SPDX-License-Identifier: Apache-2.0
// Removes expired records from a shard without chunks. In other shards, chunk merges remove them.
import { namespaces } from '../../rows/keys.ts';
import { recordKeyProblem, unexpired } from '../../rows/record-row.ts';
import { readList, writeList } from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { findRecord, replaceRecord } from './record-rows.ts';

export interface CollectRecords {
  readonly type: 'collectRecords';
  /** Each expiry is checked again at apply time, so late or duplicate commands are harmless. */
  readonly keys: readonly Uint8Array[];
}

export const collectedRecordsMax = 500;

export const collectRecords: CommandSpec<CollectRecords> = {
  number: 32,
  write: (writer, { keys }) => writeList(writer, keys, (_, key) => writer.bytes(key)),
  read: (reader) => ({ type: 'collectRecords', keys: readList(reader, () => reader.bytes()) }),
  problem: ({ keys }) =>
    keys.length > collectedRecordsMax
      ? `more than ${collectedRecordsMax} records`
      : keys.map(recordKeyProblem).find((problem) => problem !== undefined),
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
