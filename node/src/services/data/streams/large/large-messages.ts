// SPDX-License-Identifier: Apache-2.0
// Appends and reads messages that exceed the row size limit, using bounded memory. The value is first written in parts
// to a hidden stream in the same shard. One final append references those parts and makes the message visible
// atomically. The janitor frees the parts of abandoned uploads and deleted messages.
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { streamResult } from '../../../../core/statemachine/commands/streams/stream-state.ts';
import type { StreamResult } from '../../../../core/statemachine/results/stream-result.ts';
import { partsName } from '../../../../core/statemachine/rows/message-parts.ts';
import type { MessageParts } from '../../../../core/statemachine/rows/message-parts.ts';
import type { NewMessage } from '../../../../core/statemachine/rows/stream-batch.ts';
import { callWithin, readWithin } from '../../../../ports/deadline.ts';
import type { MutationOptions, PagedOptions } from '../../../shared/dependencies.ts';
import type { Append, StreamService } from '../streams.ts';
import { freeHidden } from './hidden-streams.ts';
import { withIdleTimeout, withMinimumRate } from './minimum-rate.ts';
import { readParts } from './read-parts.ts';
import { wholeOrPieces } from './split-parts.ts';
import type { Pieces } from './split-parts.ts';
import { newPartsId, writeParts } from './write-parts.ts';
import type { PartsTools } from './write-parts.ts';

export interface LargeMessage {
  readonly headers: NewMessage['headers'];
  readonly pieces: Pieces;
}

export interface UploadOptions extends Omit<MutationOptions, 'deadlineMs'> {
  /** The timeout of the check before the upload, and of the commit after it. */
  readonly timeoutMs: number;
}

export interface LargeMessages {
  /** The maximum message size. */
  readonly maxBytes: number;
  /**
   * Waits for data that the client sends before the message's value. The wait is limited by the idle timeout.
   * @throws ServiceError timeout
   */
  inTime<T>(sent: Promise<T>): Promise<T>;
  /**
   * Returns the whole value as one buffer if it has at most `wholeBytes` bytes. Returns a longer value as a stream of
   * pieces.
   * @throws ServiceError timeout
   */
  receive(pieces: Pieces, wholeBytes: number): Promise<Uint8Array | Pieces>;
  append(
    stream: string,
    append: Omit<Append, 'messages'>,
    message: LargeMessage,
    options: UploadOptions,
  ): Promise<StreamResult>;
  /** Returns the value of a message, whether the value is stored inline or in parts. */
  valueOf(stream: string, message: NewMessage, options: PagedOptions): Pieces;
}

/** Limits concurrent uploads, because each buffers several parts. */
const appendsMax = 32;

export function newLargeMessages(tools: PartsTools, streams: StreamService): LargeMessages {
  let inFlight = 0;
  return {
    maxBytes: tools.maxMessageBytes,
    inTime: async (sent) => withIdleTimeout(sent, tools.timers),
    receive: async (pieces, wholeBytes) => wholeOrPieces(withMinimumRate(pieces, tools), wholeBytes),
    append: async (stream, append, message, options) => {
      if (inFlight >= appendsMax)
        throw new ServiceError(
          'overloaded',
          `this node accepts at most ${appendsMax} concurrent large messages; try again`,
        );
      inFlight++;
      try {
        return await appendLarge(tools, streams, { stream, append, message }, options);
      } finally {
        inFlight--;
      }
    },
    valueOf: (stream, { value, parts }, options) =>
      parts === undefined ? wholeValue(value) : readParts(tools, { stream, parts }, options),
  };
}

interface LargeAppendRequest {
  readonly stream: string;
  readonly append: Omit<Append, 'messages'>;
  readonly message: LargeMessage;
}

async function appendLarge(
  tools: PartsTools,
  streams: StreamService,
  { stream, append, message }: LargeAppendRequest,
  options: UploadOptions,
): Promise<StreamResult> {
  const { timeoutMs, idempotencyKey, actor } = options;
  const head = await streams.head(stream, readWithin(tools.clock, timeoutMs));
  // Fail before the upload if the stream is missing or closed. Skip this shortcut for a request with an idempotency
  // key, which may be a retry of an append that succeeded earlier.
  const isNew = idempotencyKey === undefined;
  if (isNew && head === undefined && append.create === undefined) return streamResult('notFound', undefined);
  // A producer's batch may also be a retry of a successful append, so do not reject it early if the stream is closed.
  if (isNew && head?.isClosed === true && append.producer === undefined && append.onlyCreates !== true)
    return streamResult('closed', head);
  // Always send a content type with the commit, so that the commit fails if another client creates a JSON stream with
  // this name during the upload.
  const contentType = append.contentType ?? head?.settings.contentType ?? append.create?.contentType ?? '';
  if (isJson(contentType))
    throw new ServiceError(
      'tooLarge',
      `a message in a JSON stream must be at most ${limits.streamMessageMaxBytes} bytes`,
    );
  const id = newPartsId(tools);
  const free = (): void => void freeHidden(tools, partsName(stream, id), actor).catch(() => undefined);
  let parts: MessageParts;
  try {
    parts = await writeParts(tools, { stream, id, pieces: message.pieces }, actor);
  } catch (error) {
    free();
    throw error;
  }
  const messages = [{ headers: message.headers, value: emptyBytes, parts }];
  const commit = { ...callWithin(tools.clock, timeoutMs), idempotencyKey, actor };
  // If the response is lost, the message may have been committed, so leave the parts for the janitor.
  const result = await streams.append(stream, { ...append, contentType, messages }, commit);
  if (result.verdict !== 'done') free();
  return result;
}

async function* wholeValue(value: Uint8Array): Pieces {
  yield value;
}
