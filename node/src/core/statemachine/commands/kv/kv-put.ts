// SPDX-License-Identifier: Apache-2.0
// Writes the value of a key, optionally conditional on its revision.
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldCheckOfOneRow, coldField } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { numberField } from '../base/field-problems.ts';
import { findPair, hasRevision, keyProblem, kvRowOf, putPair, valueProblem } from './kv-rows.ts';

export interface KvPut extends ValueOf<typeof codec> {}
const codec = commandCodec('kvPut', {
  dedup: dedupField,
  key: field.checked(field.bytes, keyProblem),
  value: field.checked(field.bytes, valueProblem),
  /** The required revision of the key. 0 requires that the key does not exist, and undefined skips the check. */
  ifRevision: field.optional(numberField),
  cold: coldField,
});

export const kvPut: CommandSpec<KvPut> = {
  ...codec,
  number: 5,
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
