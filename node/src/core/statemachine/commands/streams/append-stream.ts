// SPDX-License-Identifier: Apache-2.0
// Creates, appends to or closes a stream, in any combination.
import { defined } from '@shortlink/common/assert.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { ttlMarginLevel } from '../../../stored-levels.ts';
import type { CommandResult } from '../../results/command-result.ts';
import { partsName, storedNameProblem } from '../../rows/message-parts.ts';
import { countOfMessages, encodeBatch } from '../../rows/stream-batch.ts';
import type { StreamHead, StreamSettings } from '../../rows/stream-head.ts';
import { streamHeadKey, streamPoint, streamPointRow, streamProducerKey } from '../../rows/stream-keys.ts';
import { decodeProducer, encodeProducer } from '../../rows/stream-producer.ts';
import type { ProducerState } from '../../rows/stream-producer.ts';
import { keepAll, samplesAfter } from '../../rows/stream-retention.ts';
import {
  readFlag,
  readOptional,
  readOptionalNumber,
  writeFlag,
  writeOptional,
  writeOptionalNumber,
} from '../../rows/wire-fields.ts';
import { nextRevision } from '../base/apply-context.ts';
import type { ApplyContext } from '../base/apply-context.ts';
import { readColdLookup, coldLookupOf, writeColdLookup } from '../base/cold-lookup.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { AppendStream } from './append-command.ts';
import { validateMessages, checkAppend, unmetCondition } from './append-conditions.ts';
import { applyLarge, partsProblem } from './large-message.ts';
import {
  addBatch,
  continueNumbering,
  findHead,
  findStreamRow,
  hasNumbersFor,
  liveHead,
  putHead,
  putStreamRow,
  streamResult,
} from './stream-state.ts';
import { streamTextProblem } from './stream-texts.ts';

export const appendStream: CommandSpec<AppendStream> = {
  number: 24,
  write,
  read,
  problem: ({ dedup, name, messages, producer, contentType, create, order, fence }) =>
    dedupProblem(dedup) ??
    storedNameProblem(name) ??
    streamTextProblem('producer', producer?.id) ??
    streamTextProblem('contentType', contentType) ??
    streamTextProblem('create.contentType', create?.contentType) ??
    streamTextProblem('order', order) ??
    streamTextProblem('fence', fence) ??
    (messages.length > limits.streamBatchMaxBytes
      ? `messages must total at most ${limits.streamBatchMaxBytes} bytes, got ${messages.length}`
      : undefined),
  expensiveProblem: partsProblem,
  rows: ({ name, producer, parts }) => [
    streamPointRow(streamHeadKey(name)),
    ...(parts === undefined ? [] : [streamPointRow(streamHeadKey(partsName(name, parts.id)))]),
    ...(producer === undefined ? [] : [streamPointRow(streamProducerKey(name, producer.id))]),
  ],
  appends: ({ name, messages }) => [{ name, count: countOfMessages(messages) }],
  links: undefined,
  adds: ({ create, messages }) => (create === undefined && countOfMessages(messages) === 0 ? undefined : 'streams'),
  routingKeys: ({ name }) => [streamPoint(name)],
  coldCheck: {
    hasGeneratedCode: () => false,
    withColdRows(command, [head, ...others]) {
      const coldParts = command.parts === undefined ? undefined : coldLookupOf(others.shift());
      return { ...command, cold: coldLookupOf(head), coldParts, coldProducer: coldLookupOf(others[0]) };
    },
  },
  apply: (context, command) =>
    command.parts === undefined ? apply(context, command) : applyLarge(context, command, apply),
};

/** The existing state that an append builds on. */
interface PriorState {
  /** Undefined if the append creates the stream. */
  readonly living: StreamHead | undefined;
  /** The head of the previous stream with this name, which was deleted or has expired. */
  readonly former: StreamHead | undefined;
  readonly known: ProducerState | undefined;
}

function apply(context: ApplyContext, command: AppendStream): CommandResult {
  const prior = loadPriorState(context, command);
  if ('kind' in prior) return prior;
  const { name, messages, parts, maxBytes } = command;
  const { timeMs } = context.state;
  const base = prior.living ?? newHead(prior.former, command, timeMs);
  const count = countOfMessages(messages);
  const head = count === 0 ? base : continueNumbering(base, command);
  if (!hasNumbersFor(head, count)) return streamResult('noNumbers', prior.living);
  const unmet = unmetCondition(command, head);
  // If `expected` does not match, report the number that the next message would get. After a restore, that number
  // differs from the stream's end.
  if (unmet !== undefined) return streamResult(unmet, unmet === 'expected' ? head : prior.living);
  const violation = validateMessages(command, base, timeMs);
  if (violation !== undefined) return streamResult(violation, prior.living);
  const bytes = messages.length + (parts?.bytes ?? 0);
  const revision = nextRevision(context);
  if (count > 0) addBatch(context, name, { number: head.next, batch: encodeBatch(timeMs, messages) }, revision);
  const after: StreamHead = {
    ...head,
    next: head.next + count,
    isClosed: head.isClosed || command.closes,
    // The margin of a refresh stays, so that a live reader does not cause a refresh after every append.
    usedMs: context.state.level < ttlMarginLevel ? timeMs : Math.max(timeMs, head.usedMs),
    order: command.order ?? head.order,
    marks: count === 0 ? head.marks : samplesAfter(head, { number: head.next + count, timeMs, bytes }, maxBytes),
  };
  putHead(context, name, { head: after, wasLiving: prior.living !== undefined }, revision);
  const { epoch = 0, sequence = 0 } = command.producer ?? {};
  if (command.producer !== undefined)
    storeProducerResult(context, command, { head: after, known: prior.known, revision });
  return streamResult('done', after, { first: head.next, epoch, sequence });
}

/** Loads the rows that an append depends on, or returns a result if there is nothing to write. */
function loadPriorState(context: ApplyContext, command: AppendStream): PriorState | CommandResult {
  const { name, create, producer } = command;
  const found = findHead(context, name, command.cold);
  if (found === 'lookAgain') return { kind: 'lookAgain' };
  const living = liveHead(context, found.value);
  if (living === undefined && create === undefined) return streamResult('notFound', undefined);
  // The stream does not exist, so the producer's earlier batches were rejected. The producer may still retry them.
  if (living === undefined && producer !== undefined && producer.sequence > 0)
    return streamResult('gap', undefined, { epoch: producer.epoch, sequence: 0 });
  if (living !== undefined && command.onlyCreates)
    return streamResult(hasSettings(living, create) ? 'exists' : 'differs', living);
  const sender = producer && findProducer(context, command);
  if (sender === 'lookAgain') return { kind: 'lookAgain' };
  const known = sender?.value?.incarnation === living?.incarnation ? sender?.value : undefined;
  return (living && checkAppend(command, living, known)) ?? { living, former: found.value, known };
}

interface Written {
  readonly head: StreamHead;
  readonly known: ProducerState | undefined;
  readonly revision: Revision;
}

/** Stores the result for deduplicating the producer's retries. */
function storeProducerResult(
  context: ApplyContext,
  { name, producer }: AppendStream,
  { head, known, revision }: Written,
): void {
  const { id, epoch, sequence } = defined(producer, 'producer');
  const earlier = known?.epoch === epoch ? known.results : [];
  const results = [{ sequence, next: head.next }, ...earlier];
  const value = encodeProducer({ incarnation: head.incarnation, epoch, results });
  putStreamRow(context, streamProducerKey(name, id), value, revision);
}

function findProducer(
  context: ApplyContext,
  { name, producer, coldProducer }: AppendStream,
): { readonly value: ProducerState | undefined } | 'lookAgain' {
  const key = streamProducerKey(name, producer?.id ?? '');
  return findStreamRow(context, key, coldProducer, decodeProducer);
}

function hasSettings({ settings, isClosed }: StreamHead, wanted: StreamSettings | undefined): boolean {
  return (
    settings.contentType === wanted?.contentType &&
    settings.ttlSeconds === wanted.ttlSeconds &&
    settings.expiresAtMs === wanted.expiresAtMs &&
    isClosed === wanted.startsClosed
  );
}

/** Creates the head of a new stream. Its message numbers continue from any earlier stream with this name. */
function newHead(
  former: StreamHead | undefined,
  { create, lineage, rebuilds }: AppendStream,
  timeMs: number,
): StreamHead {
  const settings = create ?? { contentType: '', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
  const counted = former === undefined ? undefined : continueNumbering(former, { lineage, rebuilds });
  const next = counted?.next ?? 1;
  return {
    settings,
    incarnation: (former?.incarnation ?? 0) + 1,
    lineage,
    rebuilds,
    first: next,
    next,
    isDeleted: false,
    isClosed: settings.startsClosed,
    usedMs: timeMs,
    order: undefined,
    fence: undefined,
    rewinds: counted?.rewinds ?? [],
    retention: keepAll,
    marks: [],
  };
}

/** In the log, one number holds the lineage in its low 32 bits and the restore count in the bits above. */
const lineages = 2 ** 32;

function write(writer: ByteWriter, command: AppendStream): void {
  writeDedup(writer, command.dedup);
  writer.text(command.name).varint(command.lineage + lineages * (command.rebuilds ?? 0));
  writeOptional(writer, command.create, (settings) => writeSettings(writer, settings));
  writeFlag(writer, command.onlyCreates);
  writer.bytes(command.messages);
  writeFlag(writer, command.closes);
  writeText(writer, command.contentType);
  writeOptionalNumber(writer, command.expected);
  writeText(writer, command.order);
  writeText(writer, command.fence);
  writeOptional(writer, command.producer, ({ id, epoch, sequence }) => writer.text(id).varint(epoch).varint(sequence));
  writeFlag(writer, command.isJson === true);
  writeOptionalNumber(writer, command.maxBytes);
  writeColdLookup(writer, command.cold);
  writeColdLookup(writer, command.coldProducer);
  writeOptional(writer, command.parts, ({ id, bytes }) => writer.text(id).varint(bytes));
  writeColdLookup(writer, command.coldParts);
}

function read(reader: ByteReader): AppendStream {
  const dedup = readDedup(reader);
  const name = reader.text();
  const cluster = reader.varint();
  return {
    type: 'appendStream',
    dedup,
    name,
    lineage: cluster % lineages,
    rebuilds: cluster < lineages ? undefined : Math.floor(cluster / lineages),
    create: readOptional(reader, () => readSettings(reader)),
    onlyCreates: readFlag(reader),
    messages: reader.bytes(),
    closes: readFlag(reader),
    contentType: readText(reader),
    expected: readOptionalNumber(reader),
    order: readText(reader),
    fence: readText(reader),
    producer: readOptional(reader, () => ({ id: reader.text(), epoch: reader.varint(), sequence: reader.varint() })),
    isJson: readFlag(reader),
    maxBytes: readOptionalNumber(reader),
    cold: readColdLookup(reader),
    coldProducer: readColdLookup(reader),
    parts: readOptional(reader, () => ({ id: reader.text(), bytes: reader.varint() })),
    coldParts: readColdLookup(reader),
  };
}

function writeText(writer: ByteWriter, text: string | undefined): void {
  writeOptional(writer, text, (value) => writer.text(value));
}

function readText(reader: ByteReader): string | undefined {
  return readOptional(reader, () => reader.text());
}

function writeSettings(writer: ByteWriter, settings: StreamSettings): void {
  writer.text(settings.contentType);
  writeOptionalNumber(writer, settings.ttlSeconds);
  writeOptionalNumber(writer, settings.expiresAtMs);
  writeFlag(writer, settings.startsClosed);
}

function readSettings(reader: ByteReader): StreamSettings {
  return {
    contentType: reader.text(),
    ttlSeconds: readOptionalNumber(reader),
    expiresAtMs: readOptionalNumber(reader),
    startsClosed: readFlag(reader),
  };
}
