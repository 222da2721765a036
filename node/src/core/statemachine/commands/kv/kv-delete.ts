// SPDX-License-Identifier: Apache-2.0
// Deletes a key, optionally conditional on its revision.
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldCheckOfOneRow, coldField } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { numberField } from '../base/field-problems.ts';
import { findPair, hasRevision, keyProblem, kvRowOf, removePair } from './kv-rows.ts';

export interface KvDelete extends ValueOf<typeof codec> {}
const codec = commandCodec('kvDelete', {
  dedup: dedupField,
  key: field.checked(field.bytes, keyProblem),
  /** The required revision of the key. 0 requires that the key does not exist, and undefined skips the check. */
  ifRevision: field.optional(numberField),
  cold: coldField,
});

export const kvDelete: CommandSpec<KvDelete> = {
  ...codec,
  number: 6,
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
