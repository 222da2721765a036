// SPDX-License-Identifier: Apache-2.0
// Puts or deletes a record, optionally as a compare-and-set on its revision.
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { namespaces } from '../../rows/keys.ts';
import { recordKeyProblem, recordKinds, recordRoutingKey, recordTimeMs, unexpired } from '../../rows/record-row.ts';
import { readOptional, readOptionalNumber, writeOptional, writeOptionalNumber } from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldCheckOfOneRow, readColdLookup, writeColdLookup } from '../base/cold-lookup.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { Dedup } from '../base/dedup.ts';
import { numberProblem } from '../base/field-problems.ts';
import { findRecord, replaceRecord } from './record-rows.ts';

export interface WriteRecord {
  readonly type: 'writeRecord';
  readonly dedup: Dedup;
  /** See `recordSuffix`. */
  readonly key: Uint8Array;
  /** Undefined deletes the record. */
  readonly value: Uint8Array | undefined;
  readonly expiresAtMs: number | undefined;
  /** The required revision of the record. 0 requires that it is absent or expired, and undefined skips the check. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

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
  number: 31,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.bytes(command.key);
    writeOptional(writer, command.value, (value) => writer.bytes(value));
    writeOptionalNumber(writer, command.expiresAtMs);
    writeOptionalNumber(writer, command.ifRevision);
    writeColdLookup(writer, command.cold);
  },
  read: (reader) => ({
    type: 'writeRecord',
    dedup: readDedup(reader),
    key: reader.bytes(),
    value: readOptional(reader, () => reader.bytes()),
    expiresAtMs: readOptionalNumber(reader),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem({ dedup, key, value, expiresAtMs, ifRevision }) {
    if (key[0] === recordKinds.linkHistory) return 'only link commands write link history';
    if ((value?.length ?? 0) > limits.recordValueMaxBytes)
      return `a record must be at most ${limits.recordValueMaxBytes} bytes`;
    return (
      dedupProblem(dedup) ??
      recordKeyProblem(key) ??
      numberProblem('expiresAtMs', expiresAtMs) ??
      numberProblem('ifRevision', ifRevision)
    );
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
