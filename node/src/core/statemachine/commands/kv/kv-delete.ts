// SPDX-License-Identifier: Apache-2.0
// Deletes a key, optionally conditional on its revision.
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
import { findPair, hasRevision, kvRowOf, pairProblem, removePair } from './kv-rows.ts';

export interface KvDelete {
  readonly type: 'kvDelete';
  readonly dedup: Dedup;
  readonly key: Uint8Array;
  /** The required revision of the key. 0 requires that the key does not exist, and undefined skips the check. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

export const kvDelete: CommandSpec<KvDelete> = {
  number: 6,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.bytes(command.key);
    writeOptionalNumber(writer, command.ifRevision);
    writeColdLookup(writer, command.cold);
  },
  read: (reader) => ({
    type: 'kvDelete',
    dedup: readDedup(reader),
    key: reader.bytes(),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem: (command) => dedupProblem(command.dedup) ?? pairProblem(command),
  rows: ({ key }) => [kvRowOf(key)],
  links: undefined,
  adds: () => undefined,
  routingKeys: ({ key }) => [key],
  coldCheck: coldCheckOfOneRow,
  apply,
};

/** Deleting a missing key has no effect, and returns the shard's current revision. */
function apply(context: ApplyContext, { key, ifRevision, cold }: KvDelete): CommandResult {
  const found = findPair(context, key, cold);
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  const before = found.row;
  if (!hasRevision(before, ifRevision)) return { kind: 'revisionMismatch', actual: before?.revision ?? 0 };
  if (before === undefined) return { kind: 'kv', revision: context.state.revision, existed: false };
  const revision = nextRevision(context);
  removePair(context, key, revision);
  return { kind: 'kv', revision, existed: true };
}
