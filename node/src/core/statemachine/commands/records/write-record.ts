// SPDX-License-Identifier: Apache-2.0
// Puts or deletes a record, optionally as a compare-and-set on its revision.
import { limits } from '@shortlink/common/limits.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import { recordKeyProblem, recordKinds, recordRoutingKey, recordTimeMs, unexpired } from '../../rows/record-row.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldCheckOfOneRow, coldField } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { numberField } from '../base/field-problems.ts';
import { findRecord, replaceRecord } from './record-rows.ts';

export interface WriteRecord extends ValueOf<typeof codec> {}
const codec = commandCodec('writeRecord', {
  dedup: dedupField,
  /** See `recordSuffix`. */
  key: field.checked(field.bytes, recordKeyProblem),
  /** Undefined deletes the record. */
  value: field.optional(field.bytes),
  expiresAtMs: field.optional(numberField),
  /** The required revision of the record. 0 requires that it is absent or expired, and undefined skips the check. */
  ifRevision: field.optional(numberField),
  cold: coldField,
});

/**
 * The records that may use the disk's reserve. They are small, and people need them to sign in, to withdraw access and to
 * make a backup. A submitted form belongs to a visit, which a full shard still serves.
 */
const essentialRecords: ReadonlySet<number | undefined> = new Set([
  recordKinds.session,
  recordKinds.user,
  recordKinds.deactivation,
  recordKinds.indexEntry,
  recordKinds.backupState,
  recordKinds.submittedForm,
]);

export const writeRecord: CommandSpec<WriteRecord> = {
  ...codec,
  number: 31,
  problem(command) {
    if (command.key[0] === recordKinds.linkHistory) return 'only link commands write link history';
    if ((command.value?.length ?? 0) > limits.recordValueMaxBytes)
      return `a record must be at most ${limits.recordValueMaxBytes} bytes`;
    return codec.problem(command);
  },
  rows: ({ key }) => [{ namespace: namespaces.record, suffix: key }],
  links: undefined,
  adds({ key, value, ifRevision }) {
    if (essentialRecords.has(key[0])) return undefined;
    // Two other kinds of record write must succeed even on a full disk. One replaces a known revision of a record,
    // which is how an API key is revoked. The other writes an empty value, which is how a purge erases clicks.
    return (value?.length ?? 0) === 0 || (ifRevision ?? 0) > 0 ? undefined : 'rows';
  },
  routingKeys: ({ key }) => [recordRoutingKey(key)],
  coldCheck: coldCheckOfOneRow,
  apply,
};

function apply(context: ApplyContext, { key, value, expiresAtMs, ifRevision, cold }: WriteRecord): CommandResult {
  const stored = findRecord(context, key, cold);
  if (stored === 'lookAgain') return { kind: 'lookAgain' };
  const actual = unexpired(stored, recordTimeMs(key, context.state.timeMs, context.retentionMs))?.revision ?? 0;
  if (ifRevision !== undefined && ifRevision !== actual) return { kind: 'revisionMismatch', actual };
  if (value !== undefined || stored !== undefined) {
    const revision = nextRevision(context);
    replaceRecord(context, key, stored, value && { value, revision, expiresAtMs });
  }
  return { kind: 'kv', revision: context.state.revision, existed: actual !== 0 };
}
