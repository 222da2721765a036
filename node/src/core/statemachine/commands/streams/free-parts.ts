// SPDX-License-Identifier: Apache-2.0
// Frees the parts of a deleted large message in batches, then removes the hidden stream that held them.
import { utf8 } from '@shortlink/common/bytes.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import { encodeKvValue } from '../../rows/kv-row.ts';
import { isPartsName, storedNameProblem } from '../../rows/message-parts.ts';
import { streamBatchKey, streamHeadKey, streamPoint, streamPointRow } from '../../rows/stream-keys.ts';
import { nextRevision, removeRow } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { numberProblem } from '../base/field-problems.ts';

/**
 * The hidden stream must already be deleted, so that no message can reference these parts again. The command is
 * therefore idempotent, and does not need to inspect the rows of the parts, which are large.
 */
export interface FreeParts extends ValueOf<typeof codec> {}
const codec = commandCodec('freeParts', {
  /** The name of the hidden stream. */
  name: field.text,
  /** Number of the first part. */
  from: field.varint,
  count: field.varint,
  /** True for the last batch, which also removes the hidden stream. */
  isLast: field.flag,
});

/** The maximum number of parts per command. It bounds memory use, because each row is read when it is removed. */
export const freedPartsMax = 16;

export const freeParts: CommandSpec<FreeParts> = {
  ...codec,
  number: 28,
  problem: ({ name, from, count }) =>
    (isPartsName(name) ? storedNameProblem(name) : 'only hidden streams have parts') ??
    numberProblem('from', from + count) ??
    (count <= freedPartsMax ? undefined : `at most ${freedPartsMax} parts are allowed, got ${count}`),
  rows: (command) => keysOf(command).map(streamPointRow),
  links: undefined,
  adds: () => undefined,
  routingKeys: ({ name }) => [streamPoint(name)],
  coldCheck: undefined,
  apply,
};

function keysOf({ name, from, count, isLast }: FreeParts): Uint8Array[] {
  const parts = Array.from({ length: count }, (_, i) => streamBatchKey(name, from + i));
  return isLast ? [...parts, streamHeadKey(name)] : parts;
}

function apply(context: ApplyContext, command: FreeParts): CommandResult {
  const revision = nextRevision(context);
  const tombstone = encodeKvValue({ value: undefined, createRevision: revision, revision, version: 0 });
  for (const key of keysOf(command)) removeRow(context, namespaces.stream, key, tombstone);
  if (command.isLast) removeRow(context, namespaces.streamByName, utf8(command.name), tombstone);
  return { kind: 'nothing' };
}
