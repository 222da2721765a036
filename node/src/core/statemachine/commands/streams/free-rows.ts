// SPDX-License-Identifier: Apache-2.0
// Removes obsolete batch and producer rows from shards that have no chunks. In other shards, chunk merges remove them.
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { namespaces } from '../../rows/keys.ts';
import { decodeKvValue } from '../../rows/kv-row.ts';
import { parseStreamKey, streamPointRow } from '../../rows/stream-keys.ts';
import { hasOlderRows } from '../../state/shard-state.ts';
import { findRow, nextRevision, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { numberProblem } from '../base/field-problems.ts';

/** Obsolete rows never become live again, so late or duplicate commands are harmless. */
export interface FreeRows {
  readonly type: 'freeRows';
  readonly keys: readonly Uint8Array[];
  /**
   * The shard revision at which the leader saw the rows. Rows with a higher revision are kept, because the stream may
   * have been recreated and a producer may have written to it in the meantime.
   */
  readonly revision: Revision;
}

export const freedRowsMax = 1000;

export const freeRows: CommandSpec<FreeRows> = {
  number: 30,
  write(writer, { revision, keys }) {
    writer.varint(revision).varint(keys.length);
    for (const key of keys) writer.bytes(key);
  },
  read(reader) {
    const revision = reader.varint();
    const keys: Uint8Array[] = [];
    for (let left = reader.varint(); left > 0; left--) keys.push(reader.bytes());
    return { type: 'freeRows', revision, keys };
  },
  problem: ({ revision, keys }) =>
    numberProblem('revision', revision) ??
    (keys.length <= freedRowsMax ? undefined : `at most ${freedRowsMax} rows are allowed, got ${keys.length}`) ??
    (keys.every(isFreeable) ? undefined : 'only batch and producer rows can be freed'),
  rows: ({ keys }) => keys.map(streamPointRow),
  isHeavy: () => true,
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply,
};

function isFreeable(key: Uint8Array): boolean {
  const kind = parseStreamKey(key)?.kind;
  return kind === 'batch' || kind === 'producer';
}

function apply(context: ApplyContext, command: FreeRows): CommandResult {
  // If an object store has been configured since the proposal, leave these rows to chunk merges, which drop them
  // without writing tombstones.
  if (hasOlderRows(context.state)) return { kind: 'nothing' };
  nextRevision(context);
  for (const key of command.keys) {
    const found = findRow(context, namespaces.stream, key, undefined);
    if (found === 'lookAgain' || found.value === undefined) continue;
    if (decodeKvValue(found.value).revision <= command.revision) removeRow(context, namespaces.stream, key, emptyBytes);
  }
  return { kind: 'nothing' };
}
