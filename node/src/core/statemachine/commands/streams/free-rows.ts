// SPDX-License-Identifier: Apache-2.0
// Removes obsolete batch and producer rows from shards that have no chunks. In other shards, chunk merges remove them.
import { emptyBytes } from '@shortlink/common/bytes.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import { decodeKvValue } from '../../rows/kv-row.ts';
import { parseStreamKey, streamPointRow } from '../../rows/stream-keys.ts';
import { hasOlderRows } from '../../state/shard-state.ts';
import { findRow, nextRevision, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { numberField } from '../base/field-problems.ts';

/** Obsolete rows never become live again, so late or duplicate commands are harmless. */
export interface FreeRows extends ValueOf<typeof codec> {}
const codec = commandCodec('freeRows', {
  /**
   * The shard revision at which the leader saw the rows. Rows with a higher revision are kept, because the stream may
   * have been recreated and a producer may have written to it in the meantime.
   */
  revision: numberField,
  keys: field.checked(field.list(field.bytes), keysProblem),
});

export const freedRowsMax = 1000;

export const freeRows: CommandSpec<FreeRows> = {
  ...codec,
  number: 30,
  rows: ({ keys }) => keys.map(streamPointRow),
  isHeavy: () => true,
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [],
  coldCheck: undefined,
  apply,
};

function keysProblem(keys: readonly Uint8Array[]): string | undefined {
  if (keys.length > freedRowsMax) return `at most ${freedRowsMax} rows are allowed, got ${keys.length}`;
  return keys.every(isFreeable) ? undefined : 'only batch and producer rows can be freed';
}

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
