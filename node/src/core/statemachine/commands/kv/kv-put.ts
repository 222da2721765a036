// SPDX-License-Identifier: Apache-2.0
// Writes the value of a key, optionally conditional on its revision.
import type { Revision } from '@shortlink/common/ids.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { readOptionalNumber, writeOptionalNumber } from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldCheckOfOneRow, readColdLookup, writeColdLookup } from '../base/cold-lookup.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { Dedup } from '../base/dedup.ts';
import { findPair, hasRevision, kvRowOf, pairProblem, putPair } from './kv-rows.ts';

export interface KvPut {
  readonly type: 'kvPut';
  readonly dedup: Dedup;
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  /** The required revision of the key. 0 requires that the key does not exist, and undefined skips the check. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

export const kvPut: CommandSpec<KvPut> = {
  number: 5,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.bytes(command.key).bytes(command.value);
    writeOptionalNumber(writer, command.ifRevision);
    writeColdLookup(writer, command.cold);
  },
  read: (reader) => ({
    type: 'kvPut',
    dedup: readDedup(reader),
    key: reader.bytes(),
    value: reader.bytes(),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem: (command) => dedupProblem(command.dedup) ?? pairProblem(command),
  rows: ({ key }) => [kvRowOf(key)],
  links: undefined,
  adds: () => 'rows',
  routingKeys: ({ key }) => [key],
  coldCheck: coldCheckOfOneRow,
  apply,
};

function apply(context: ApplyContext, { key, value, ifRevision, cold }: KvPut): CommandResult {
  const found = findPair(context, key, cold);
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  const before = found.row;
  if (!hasRevision(before, ifRevision)) return { kind: 'revisionMismatch', actual: before?.revision ?? 0 };
  const revision = nextRevision(context);
  putPair(context, key, { value, before, revision });
  return { kind: 'kv', revision, existed: before !== undefined };
}
