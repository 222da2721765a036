// SPDX-License-Identifier: Apache-2.0
// A stream is an append-only sequence of numbered messages in one shard. It is stored as a head row (number range,
// settings, retention), one row per appended batch, and one row per idempotent producer. Every write is a Raft command,
// so the state machine assigns numbers and checks preconditions in log order. Trimming only updates the head; chunk
// merges reclaim the rows later. Readers keep their own positions. See docs/spec/streams.md.
//
// This service validates requests and proposes the commands. It throws ServiceError on failure, but returns a rejected
// write as a verdict, which each protocol maps to its own response.
import { assert } from '@shortlink/common/assert.ts';
import { areJsonValues, isJson } from '@shortlink/common/data/json-type.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { rebuiltOf } from '../../../core/backup/backup-heads.ts';
import { encodeCommand } from '../../../core/statemachine/command-codec.ts';
import type { AppendStream, Producer } from '../../../core/statemachine/commands/streams/append-command.ts';
import type { ChangeStream } from '../../../core/statemachine/commands/streams/change-stream.ts';
import { continueNumbering, hasNumbersFor } from '../../../core/statemachine/commands/streams/stream-state.ts';
import { streamTextProblem } from '../../../core/statemachine/commands/streams/stream-texts.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import type { StreamResult } from '../../../core/statemachine/results/stream-result.ts';
import { encodeMessages } from '../../../core/statemachine/rows/stream-batch.ts';
import type { NewMessage } from '../../../core/statemachine/rows/stream-batch.ts';
import type { StreamHead, StreamSettings } from '../../../core/statemachine/rows/stream-head.ts';
import { streamNameProblem, streamPoint } from '../../../core/statemachine/rows/stream-keys.ts';
import { keepAll } from '../../../core/statemachine/rows/stream-retention.ts';
import type { Retention } from '../../../core/statemachine/rows/stream-retention.ts';
import { remainingMs, shortened } from '../../../ports/deadline.ts';
import type { MutationOptions, QueryOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, shardOfKey } from '../../shared/find-shard.ts';
import { noDedup, ownDedup, requestDedup } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf } from '../../shared/result-errors.ts';
import { listAllStreams } from './list-streams.ts';
import type { StreamNames } from './list-streams.ts';
import { resampleRetention } from './resample-retention.ts';
import { lineageOf } from './stream-offset.ts';
import { pageOf } from './stream-page.ts';
import type { StreamPage } from './stream-page.ts';

export interface Append {
  readonly messages: readonly NewMessage[];
  /** Creates the stream with these settings if it does not exist. */
  readonly create?: StreamSettings | undefined;
  /** If true, nothing is appended when the stream already exists. */
  readonly onlyCreates?: boolean | undefined;
  readonly closes?: boolean | undefined;
  readonly contentType?: string | undefined;
  /** The number that the first message must receive. */
  readonly expected?: number | undefined;
  readonly order?: string | undefined;
  readonly fence?: string | undefined;
  readonly producer?: Producer | undefined;
  /** Set if the caller has already validated every message as JSON. */
  readonly isJson?: boolean | undefined;
}

export type StreamChange =
  | { readonly action: 'delete' | 'use' }
  /** Deletes the messages before `number`. */
  | { readonly action: 'trim'; readonly number: number }
  /** Deletes one message. Its number is not reused. */
  | { readonly action: 'erase'; readonly number: number }
  | { readonly action: 'fence'; readonly text: string | undefined }
  /** Sets retention. An undefined limit is left unchanged; 0 removes the limit. */
  | { readonly action: 'keep'; readonly retention: Retention };

export interface StreamService {
  append(name: string, append: Append, options: MutationOptions): Promise<StreamResult>;
  change(name: string, change: StreamChange, options: MutationOptions): Promise<StreamResult>;
  /** Returns undefined if the stream does not exist. */
  head(name: string, options: QueryOptions): Promise<StreamHead | undefined>;
  /**
   * Returns the number that the next appended message would get. After a restore, the numbering skips ahead. If the
   * stream is closed or has run out of numbers, this returns the stream's end.
   */
  nextNumber(head: StreamHead): number;
  /** Returns whether a read that found this head must refresh the stream's TTL. */
  isRefreshDue(head: StreamHead): boolean;
  /** Returns a page of messages starting at `from`, or undefined if the stream does not exist. */
  read(name: string, from: number, options: QueryOptions & ReadSize): Promise<StreamPage | undefined>;
  /** Lists streams whose names begin with `prefix`, page by page. */
  list(
    query: { readonly prefix: string; readonly cursor?: string | undefined },
    options: QueryOptions,
  ): Promise<StreamNames>;
}

export interface ReadSize {
  /** A soft size limit. The page ends with the first batch that takes the page over this limit. */
  readonly maxBytes?: number | undefined;
}

const headerMaxBytes = 8192;

export function newStreamService(dependencies: ServiceDependencies): StreamService {
  const { shards } = dependencies;
  const read = async (name: string, from: number | undefined, options: QueryOptions & ReadSize) => {
    checkName(name);
    const shard = shardOfKey(currentMap(shards), streamPoint(name));
    const { maxBytes = limits.rangePageMaxBytes } = options;
    const [result] = await shards.read(shard, [{ type: 'stream', name, from, maxBytes }], options);
    assert(
      result?.kind === 'streamRead' || result?.kind === 'notFound',
      'a stream read returns the stream or notFound',
    );
    return result.kind === 'notFound' ? undefined : result;
  };
  /**
   * `canonical` is the command without the fields that can differ between retries. The idempotency fingerprint is
   * computed from `canonical`.
   */
  const propose = async (
    command: Command & { dedup?: unknown },
    options: MutationOptions,
    canonical: Command = command,
  ): Promise<StreamResult> => {
    const dedup =
      options.idempotencyKey === undefined
        ? ownDedup(dependencies)
        : requestDedup(dependencies, options, encodeCommand(canonical));
    const result = await proposeCommand(shards, { ...command, dedup } as Command, options);
    if (result.kind !== 'stream') throw failureOf(result);
    return result;
  };
  /** Adds the retention samples that the new limits need, spending at most half of the timeout. */
  const withSamples = async (command: ChangeStream, { deadlineMs }: MutationOptions): Promise<ChangeStream> => {
    const reading = { deadlineMs, consistency: 'linearizable' } as const;
    const sampling = shortened(dependencies.clock, reading, { share: 1 / 2 });
    const head = (await read(command.name, undefined, reading))?.head;
    if (head === undefined) return command;
    const marks = await resampleRetention(head, command.retention, async (from) =>
      remainingMs(dependencies.clock, sampling) > 1 ? ((await read(command.name, from, sampling))?.batches ?? []) : [],
    );
    return marks.length === 0
      ? command
      : { ...command, action: 'keepMarked', marks, number: head.deletions?.count ?? 0 };
  };
  return {
    append: async (name, append, options) => {
      const command = appendCommand(dependencies, name, append);
      return propose(command, options, canonicalOf(dependencies, command, append.messages));
    },
    change: async (name, change, options) => {
      const command = changeCommand(dependencies, name, change);
      if (change.action === 'keep') return propose(await withSamples(command, options), options, command);
      if (change.action !== 'erase') return propose(command, options);
      const page = await read(name, change.number, { ...options, consistency: 'linearizable', maxBytes: 1 });
      // A retry may find the message in a different batch, or in no batch, so the idempotency fingerprint excludes
      // `batch`.
      return propose({ ...command, batch: page?.batches[0]?.number ?? 0 }, options, command);
    },
    head: async (name, options) => (await read(name, undefined, options))?.head,
    nextNumber: (head) => nextNumber(dependencies, head),
    isRefreshDue: (head) => head.settings.ttlSeconds !== undefined && dependencies.clock.nowMs() > head.usedMs,
    read: async (name, from, options) => {
      const found = await read(name, from, options);
      return found && { ...pageOf(found, from), clusterLineage: thisCluster(dependencies).lineage };
    },
    list: async (query, options) => listAllStreams(dependencies, query, options),
  };
}

function nextNumber(dependencies: ServiceDependencies, head: StreamHead): number {
  const after = continueNumbering(head, thisCluster(dependencies));
  return head.isClosed || !hasNumbersFor(after, 1) ? head.next : after.next;
}

function thisCluster({ shards, sha256 }: ServiceDependencies): Pick<StreamHead, 'lineage' | 'rebuilds'> {
  const { clusterId, policy } = currentMap(shards);
  return { lineage: lineageOf(sha256, clusterId), rebuilds: policy.rebuilt?.count };
}

/**
 * Strips the fields that can differ between retries: the receiving node's size limit, what a restore has changed and, for
 * a large message, the location of its parts and the inferred content type.
 */
export function canonicalOf(
  { shards, sha256 }: ServiceDependencies,
  command: AppendStream,
  messages: readonly NewMessage[],
): AppendStream {
  const lineage = lineageOf(sha256, rebuiltOf(currentMap(shards)).origin);
  const requested = { ...command, maxBytes: undefined, lineage, rebuilds: undefined };
  if (command.parts === undefined) return requested;
  const same = messages.map(({ parts, ...message }) => ({ ...message, parts: parts && { ...parts, id: noParts } }));
  return { ...requested, contentType: undefined, messages: encodeMessages(same), parts: undefined };
}

const noParts = '0'.repeat(32);

/** @throws ServiceError if the append is invalid regardless of the stream's state */
export function appendCommand(dependencies: ServiceDependencies, name: string, append: Append): AppendStream {
  checkName(name);
  checkMessages(append.messages);
  checkTexts({ ...append, producer: append.producer?.id });
  checkTexts({ contentType: append.create?.contentType });
  const { lineage, rebuilds } = thisCluster(dependencies);
  const maxBytes = dependencies.streamMaxBytes;
  const { create, contentType, expected, order, fence, producer, closes = false, onlyCreates = false } = append;
  const messages = encodeMessages(append.messages);
  if (messages.length > limits.streamBatchMaxBytes)
    throw new ServiceError(
      'tooLarge',
      `the append takes ${messages.length} bytes, including 3 to 5 bytes of framing per message, but the limit is ${limits.streamBatchMaxBytes}; split it into several appends`,
    );
  const parts = append.messages[0]?.parts;
  const requested = { create, contentType, expected, order, fence, producer, closes, onlyCreates, messages, parts };
  return {
    type: 'appendStream',
    dedup: noDedup,
    name,
    lineage,
    rebuilds,
    ...requested,
    isJson: areJson(append),
    maxBytes,
  };
}

/**
 * Builds the command for a stream change. For `erase`, the caller must then set `batch` to the batch that contains the
 * message. @throws ServiceError
 */
export function changeCommand(
  { streamMaxBytes: maxBytes = Infinity }: Pick<ServiceDependencies, 'streamMaxBytes'>,
  name: string,
  change: StreamChange,
): ChangeStream {
  checkName(name);
  if (change.action === 'keep' && (change.retention.bytes ?? 0) > maxBytes)
    throw new ServiceError('invalid', `retention must be at most ${maxBytes} bytes (streams.maxBytes)`, {
      field: 'retention.bytes',
    });
  checkTexts({ fence: change.action === 'fence' ? change.text : undefined });
  const fields = { number: 0, batch: 0, text: undefined, retention: keepAll, ...change };
  return { type: 'changeStream', dedup: noDedup, name, ...fields };
}

/**
 * Returns whether all messages are valid JSON. The messages are checked even if the writer gives no content type,
 * because the stream's content type is not known until the command is applied.
 */
function areJson({ isJson: isKnown, contentType, messages }: Append): boolean {
  return isKnown ?? ((contentType === undefined || isJson(contentType)) && areJsonValues(messages));
}

function checkName(name: string): void {
  const problem = streamNameProblem(name);
  if (problem !== undefined) throw new ServiceError('invalid', problem, { field: 'name' });
}

/** @throws ServiceError */
function checkTexts(
  texts: Readonly<Partial<Record<'producer' | 'contentType' | 'order' | 'fence', string | undefined>>>,
): void {
  for (const field of ['producer', 'contentType', 'order', 'fence'] as const) {
    const problem = streamTextProblem(field, texts[field]);
    if (problem !== undefined) throw new ServiceError('invalid', problem, { field });
  }
}

function checkMessages(messages: readonly NewMessage[]): void {
  for (const { headers, value } of messages) {
    if (value.length > limits.streamMessageMaxBytes)
      throw new ServiceError('tooLarge', `message must be at most ${limits.streamMessageMaxBytes} bytes`);
    const headerLength = headers.reduce((sum, [name, text]) => sum + name.length + text.length, 0);
    if (headerLength > headerMaxBytes)
      throw new ServiceError('tooLarge', `message headers must total at most ${headerMaxBytes} characters`);
  }
}
