// SPDX-License-Identifier: Apache-2.0
// Deletes or trims a stream, deletes one message, sets the fence or retention, or refreshes the TTL.
import { ttlMarginLevel } from '../../../stored-levels.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { isPartsName, storedNameProblem } from '../../rows/message-parts.ts';
import { eraseMessage } from '../../rows/stream-batch.ts';
import { noDeletions, withDeletion } from '../../rows/stream-deletions.ts';
import { readSample, ttlMarginMs, writeSample } from '../../rows/stream-head.ts';
import type { StreamHead } from '../../rows/stream-head.ts';
import { streamBatchKey, streamHeadKey, streamPoint, streamPointRow } from '../../rows/stream-keys.ts';
import {
  changedRetention,
  firstKept,
  neededSamples,
  samplesWith,
  samplesWithout,
} from '../../rows/stream-retention.ts';
import type { RetentionSample } from '../../rows/stream-retention.ts';
import { readList, writeList } from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { coldField, coldLookupOf } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { findHead, findStreamRow, liveHead, putHead, putStreamRow, streamResult } from './stream-state.ts';
import { streamTextProblem } from './stream-texts.ts';

/** The log stores the array index, so only append to this list. */
const actions = ['delete', 'trim', 'erase', 'fence', 'use', 'keep', 'keepMarked'] as const;
const limitField = field.optional(field.varint);

export interface ChangeStream extends ValueOf<typeof codec> {
  /** Encoded after the other fields, and only for `keepMarked`. */
  readonly marks?: readonly RetentionSample[];
}
const codec = commandCodec('changeStream', {
  dedup: dedupField,
  name: field.checked(field.text, storedNameProblem),
  /**
   * - `trim` deletes the messages before `number`.
   * - `erase` deletes message `number` from the batch that starts at `batch`.
   * - `fence` sets the fencing token to `text`.
   * - `use` refreshes the TTL.
   * - `keep` sets `retention`.
   * - `keepMarked` also sets the retention samples in `marks`. Here, `number` is the stream's deletion count at the
   *   time when the samples were computed.
   */
  action: field.oneOf(actions),
  number: field.varint,
  batch: field.varint,
  text: field.optional(field.checked(field.text, (text, name) => streamTextProblem(name, text))),
  /** An undefined limit is left unchanged; 0 removes the limit. */
  retention: field.struct({ messages: limitField, seconds: limitField, bytes: limitField }),
  cold: coldField,
  coldBatch: coldField,
});

export const changeStream: CommandSpec<ChangeStream> = {
  ...codec,
  number: 25,
  write(writer, command) {
    codec.write(writer, command);
    if (command.action === 'keepMarked') writeList(writer, command.marks ?? [], writeSample);
  },
  read(reader) {
    const command = codec.read(reader);
    return command.action === 'keepMarked' ? { ...command, marks: readList(reader, readSample) } : command;
  },
  rows: ({ name, action, batch }) => [
    streamPointRow(streamHeadKey(name)),
    ...(action === 'erase' ? [streamPointRow(streamBatchKey(name, batch))] : []),
  ],
  isHeavy: ({ action }) => action === 'erase',
  links: undefined,
  adds: () => undefined,
  routingKeys: ({ name }) => [streamPoint(name)],
  coldCheck: {
    hasGeneratedCode: () => false,
    withColdRows: (command, [head, batch]) => ({
      ...command,
      cold: coldLookupOf(head),
      coldBatch: coldLookupOf(batch),
    }),
  },
  apply,
};

function apply(context: ApplyContext, command: ChangeStream): CommandResult {
  const { name, action } = command;
  const found = findHead(context, name, command.cold);
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  // Deleting a hidden stream must report how many parts to free, so use the stored head even if the stream has expired.
  const isEnd = action === 'delete' && isPartsName(name);
  const head = isEnd ? found.value : liveHead(context, found.value);
  if (head === undefined) return streamResult('notFound', undefined);
  if (action === 'erase') return erase(context, command, head);
  const after = { ...head, ...changed(head, command, context) };
  putHead(context, name, { head: after, wasLiving: true }, nextRevision(context));
  return streamResult('done', after, { first: after.first });
}

function changed(head: StreamHead, command: ChangeStream, context: ApplyContext): Partial<StreamHead> {
  const { action, number, text } = command;
  if (action === 'delete') return { isDeleted: true, first: head.next };
  if (action === 'trim') return { first: Math.min(head.next, Math.max(head.first, number)) };
  if (action === 'keep' || action === 'keepMarked') return withRetention(head, command, context.retentionMs);
  if (action === 'fence') return { fence: text };
  const { timeMs, level } = context.state;
  return { usedMs: timeMs + (level < ttlMarginLevel ? 0 : ttlMarginMs(head)) };
}

function withRetention(head: StreamHead, command: ChangeStream, timeMs: number): Partial<StreamHead> {
  const { marks: denserSamples = [], number: deletions } = command;
  const retention = changedRetention(head.retention, command.retention);
  const end = denserSamples.at(-1)?.number ?? 0;
  // Use the new samples only if no message has been deleted since their sizes were computed, and if they belong to this
  // incarnation of the stream.
  const areSamplesValid = deletions === (head.deletions?.count ?? 0) && end > head.first && end <= head.next;
  const marks = areSamplesValid ? samplesWith(head.marks, denserSamples) : head.marks;
  const first = firstKept({ ...head, retention, marks }, timeMs);
  return { retention, first, marks: areSamplesValid ? neededSamples(marks, first) : marks };
}

function erase(context: ApplyContext, command: ChangeStream, head: StreamHead): CommandResult {
  const { name, number, batch: first } = command;
  const key = streamBatchKey(name, first);
  // Rewriting the row must not bring back trimmed messages.
  const cut = Math.max(0, head.first - first);
  const found = findStreamRow(context, key, command.coldBatch, (batch) => eraseMessage(batch, number - first, cut));
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  if (found.value === undefined) return streamResult('notFound', head);
  const { bytes, freedBytes } = found.value;
  const revision = nextRevision(context);
  putStreamRow(context, key, bytes, revision);
  // Record the deletion in the stream's head, where consumers look for it.
  const deletions = withDeletion(head.deletions ?? noDeletions, number);
  const after = { ...head, deletions, marks: samplesWithout(head.marks, number, freedBytes) };
  putHead(context, name, { head: after, wasLiving: true }, revision);
  return streamResult('done', head, { first: number });
}
