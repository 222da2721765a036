// SPDX-License-Identifier: Apache-2.0
// Deletes an expired stream. If the TTL has been refreshed, reschedules the stream's expiry check (its reminder)
// instead.
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import { encodeKvValue } from '../../rows/kv-row.ts';
import { headAt } from '../../rows/stream-head.ts';
import { reminderKey } from '../../rows/stream-index.ts';
import { streamHeadKey, streamNameProblem, streamPoint, streamPointRow } from '../../rows/stream-keys.ts';
import { nextRevision, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldCheckOfOneRow, coldField } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { numberField } from '../base/field-problems.ts';
import { findHead, putHead } from './stream-state.ts';

/**
 * The outcome depends only on the stream's head and on shard time, so early, duplicate and outdated commands are
 * harmless.
 */
export interface CollectStream extends ValueOf<typeof codec> {}
const codec = commandCodec('collectStream', {
  name: field.checked(field.text, streamNameProblem),
  dueMs: numberField,
  cold: coldField,
});

export const collectStream: CommandSpec<CollectStream> = {
  ...codec,
  number: 29,
  rows: ({ name }) => [streamPointRow(streamHeadKey(name))],
  links: undefined,
  adds: () => undefined,
  routingKeys: ({ name }) => [streamPoint(name)],
  coldCheck: coldCheckOfOneRow,
  apply,
};

function apply(context: ApplyContext, command: CollectStream): CommandResult {
  const found = findHead(context, command.name, command.cold);
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  const revision = nextRevision(context);
  const tombstone = encodeKvValue({ value: undefined, createRevision: revision, revision, version: 0 });
  removeRow(context, namespaces.streamByName, reminderKey(command), tombstone);
  const before = found.value;
  if (before === undefined) return { kind: 'nothing' };
  const head = headAt(before, context.retentionMs) ?? { ...before, isDeleted: true, first: before.next };
  // A stream that is still live is re-indexed with its current expiry.
  putHead(context, command.name, { head, wasLiving: false }, revision);
  return { kind: 'nothing' };
}
