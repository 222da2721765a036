// SPDX-License-Identifier: Apache-2.0
// Deletes or trims a stream, deletes one message, sets the fence or retention, or refreshes the TTL.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { ttlMarginLevel } from '../../../stored-levels.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { isPartsName, storedNameProblem } from '../../rows/message-parts.ts';
import { eraseMessage } from '../../rows/stream-batch.ts';
import { noDeletions, withDeletion } from '../../rows/stream-deletions.ts';
import { readSample, ttlMarginMs, writeSample } from '../../rows/stream-head.ts';
import type { StreamHead } from '../../rows/stream-head.ts';
import { streamBatchKey, streamHeadKey, streamPoint, streamPointRow } from '../../rows/stream-keys.ts';
import {
  changedRetention,
  firstKept,
  samplesWith,
  samplesWithout,
  neededSamples,
} from '../../rows/stream-retention.ts';
import type { Retention, RetentionSample } from '../../rows/stream-retention.ts';
import {
  readName,
  readOptional,
  readOptionalNumber,
  writeOptional,
  writeOptionalNumber,
} from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { readColdLookup, coldLookupOf, writeColdLookup } from '../base/cold-lookup.ts';
import type { ColdLookupResult } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { Dedup } from '../base/dedup.ts';
import { findHead, findStreamRow, liveHead, putHead, putStreamRow, streamResult } from './stream-state.ts';
import { streamTextProblem } from './stream-texts.ts';

/** The log stores the array index, so only append to this list. */
const actions = ['delete', 'trim', 'erase', 'fence', 'use', 'keep', 'keepMarked'] as const;

export interface ChangeStream {
  readonly type: 'changeStream';
  readonly dedup: Dedup;
  readonly name: string;
  /**
   * - `trim` deletes the messages before `number`.
   * - `erase` deletes message `number` from the batch that starts at `batch`.
   * - `fence` sets the fencing token to `text`.
   * - `use` refreshes the TTL.
   * - `keep` sets `retention`.
   * - `keepMarked` also sets the retention samples in `marks`. Here, `number` is the stream's deletion count at the
   *   time when the samples were computed.
   */
  readonly action: (typeof actions)[number];
  readonly number: number;
  readonly batch: number;
  readonly text: string | undefined;
  /** An undefined limit is left unchanged; 0 removes the limit. */
  readonly retention: Retention;
  readonly marks?: readonly RetentionSample[];
  readonly cold?: ColdLookupResult | undefined;
  readonly coldBatch?: ColdLookupResult | undefined;
}

export const changeStream: CommandSpec<ChangeStream> = {
  number: 25,
  write,
  read,
  problem: ({ dedup, name, text }) => dedupProblem(dedup) ?? storedNameProblem(name) ?? streamTextProblem('text', text),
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

function write(writer: ByteWriter, command: ChangeStream): void {
  writeDedup(writer, command.dedup);
  writer.text(command.name).uint8(actions.indexOf(command.action)).varint(command.number).varint(command.batch);
  writeOptional(writer, command.text, (text) => writer.text(text));
  const { messages, seconds, bytes } = command.retention;
  for (const limit of [messages, seconds, bytes]) writeOptionalNumber(writer, limit);
  writeColdLookup(writer, command.cold);
  writeColdLookup(writer, command.coldBatch);
  if (command.action !== 'keepMarked') return;
  const { marks = [] } = command;
  writer.varint(marks.length);
  for (const mark of marks) writeSample(writer, mark);
}

function read(reader: ByteReader): ChangeStream {
  const command: ChangeStream = {
    type: 'changeStream',
    dedup: readDedup(reader),
    name: reader.text(),
    action: readName(reader, actions),
    number: reader.varint(),
    batch: reader.varint(),
    text: readOptional(reader, () => reader.text()),
    retention: {
      messages: readOptionalNumber(reader),
      seconds: readOptionalNumber(reader),
      bytes: readOptionalNumber(reader),
    },
    cold: readColdLookup(reader),
    coldBatch: readColdLookup(reader),
  };
  if (command.action !== 'keepMarked') return command;
  const marks: RetentionSample[] = [];
  for (let left = reader.varint(); left > 0; left--) marks.push(readSample(reader));
  return { ...command, marks };
}
