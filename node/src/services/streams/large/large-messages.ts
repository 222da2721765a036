// SPDX-License-Identifier: Apache-2.0
// Appends and reads messages that are larger than a row may be, all or nothing, in little memory.
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { isJson } from '@shortlink/common/json-type.ts';
import { limits } from '@shortlink/common/limits.ts';
import { streamResult } from '../../../core/statemachine/commands/streams/stream-state.ts';
import type { StreamResult } from '../../../core/statemachine/results/stream-result.ts';
import { partsName } from '../../../core/statemachine/rows/message-parts.ts';
import type { MessageParts } from '../../../core/statemachine/rows/message-parts.ts';
import type { NewMessage } from '../../../core/statemachine/rows/stream-batch.ts';
import type { MutationOptions, QueryOptions } from '../../shared/dependencies.ts';
import type { Append, StreamService } from '../streams.ts';
import { wholeOrPieces } from './cut-parts.ts';
import type { Pieces } from './cut-parts.ts';
import { freeHidden } from './hidden-streams.ts';
import { withIdleTimeout, withMinimumRate } from './minimum-rate.ts';
import { readParts } from './read-parts.ts';
import { newPartsId, writeParts } from './write-parts.ts';
import type { PartsTools } from './write-parts.ts';

export interface LargeMessage {
  readonly headers: NewMessage['headers'];
  readonly pieces: Pieces;
}

export interface LargeMessages {
  /** Of one message. */
  readonly maxBytes: number;
  /** Waits for what a writer sends before its value. @throws ServiceError timeout */
  inTime<T>(sent: Promise<T>): Promise<T>;
  /** Returns a value that has at most `wholeBytes`; a longer one stays in pieces. @throws ServiceError timeout */
  receive(pieces: Pieces, wholeBytes: number): Promise<Uint8Array | Pieces>;
  /** Appends one message. `timeoutMs` is for its last step: its value may take as long as it comes. */
  append(
    stream: string,
    append: Omit<Append, 'messages'>,
    message: LargeMessage,
    options: MutationOptions,
  ): Promise<StreamResult>;
  /** Returns the value of any message. */
  valueOf(stream: string, message: NewMessage, options: QueryOptions): Pieces;
}

/** Each of them holds some parts in memory. */
const appendsMax = 32;

export function newLargeMessages(tools: PartsTools, streams: StreamService): LargeMessages {
  let underWay = 0;
  return {
    maxBytes: tools.maxMessageBytes,
    inTime: async (sent) => withIdleTimeout(sent, tools.timers),
    receive: async (pieces, wholeBytes) => wholeOrPieces(withMinimumRate(pieces, tools), wholeBytes),
    append: async (stream, append, message, options) => {
      if (underWay >= appendsMax)
        throw new ServiceError(
          'overloaded',
          `this node accepts at most ${appendsMax} concurrent large messages; try again`,
        );
      underWay++;
      try {
        return await appendLarge(tools, streams, { stream, append, message }, options);
      } finally {
        underWay--;
      }
    },
    valueOf: (stream, { value, parts }, options) =>
      parts === undefined ? wholeValue(value) : readParts(tools, { stream, parts }, options),
  };
}

interface Asked {
  readonly stream: string;
  readonly append: Omit<Append, 'messages'>;
  readonly message: LargeMessage;
}

async function appendLarge(
  tools: PartsTools,
  streams: StreamService,
  { stream, append, message }: Asked,
  options: MutationOptions,
): Promise<StreamResult> {
  const { timeoutMs, idempotencyKey, actor } = options;
  const head = await streams.head(stream, { timeoutMs, consistency: 'linearizable' });
  // What has an idempotency key may have been answered before the stream was closed or deleted.
  const isNew = idempotencyKey === undefined;
  if (isNew && head === undefined && append.create === undefined) return streamResult('notFound', undefined);
  // So may what a producer sends.
  if (isNew && head?.isClosed === true && append.producer === undefined && append.onlyCreates !== true)
    return streamResult('closed', head);
  // Always named: somebody else may create the stream meanwhile, for JSON.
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
  // Where the answer is lost, the message may be there: then only the janitor knows whether the parts are needed.
  const result = await streams.append(stream, { ...append, contentType, messages }, options);
  if (result.verdict !== 'done') free();
  return result;
}

async function* wholeValue(value: Uint8Array): Pieces {
  yield value;
}
