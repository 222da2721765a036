// SPDX-License-Identifier: Apache-2.0
// Creates, appends to, closes and deletes streams.
import type { IncomingMessage } from 'node:http';
import { TLSSocket } from 'node:tls';
import { isJson } from '@shortlink/common/json-type.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Producer } from '../../../core/statemachine/commands/streams/append-command.ts';
import type { StreamResult } from '../../../core/statemachine/results/stream-result.ts';
import type { NewMessage } from '../../../core/statemachine/rows/stream-batch.ts';
import type { Pieces } from '../../../services/streams/large/cut-parts.ts';
import { refusalOf } from '../../../services/streams/stream-errors.ts';
import type { Append } from '../../../services/streams/streams.ts';
import { contentTypeOf } from '../../shared/content-type.ts';
import { noStream, placeHeaders, Refusal } from './answer.ts';
import type { Headers, StreamAnswer } from './answer.ts';
import { checkStillAllowed, piecesWhile, readBody } from './body.ts';
import { messagesOf } from './messages.ts';
import { closesStream, headerOf, producerOf, settingsOf } from './request-headers.ts';
import type { StreamRequest, StreamTools } from './tools.ts';

export async function createStream(tools: StreamTools, request: StreamRequest): Promise<StreamAnswer> {
  const { message } = request;
  const { headers } = message;
  if (Object.keys(headers).some((header) => header.startsWith('stream-fork')))
    throw new Refusal(501, 'streams cannot be forked here: create a stream, and append what it should begin with');
  const create = settingsOf(headers);
  const content = await readContent(tools, create.contentType, message);
  const result = await append(tools, request, { create, onlyCreates: true }, content);
  if (result.verdict === 'full' || result.verdict === 'noNumbers') throw refusedWith(result, undefined);
  if (result.verdict === 'differs')
    throw new Refusal(409, 'the stream exists with another type or time of life, or one of the two is closed');
  const isNew = result.verdict === 'done';
  return {
    status: isNew ? 201 : 200,
    headers: {
      'content-type': create.contentType,
      ...placeHeaders(result, result.isClosed),
      ...(isNew ? { location: urlOf(message) } : {}),
    },
  };
}

export async function appendToStream(tools: StreamTools, request: StreamRequest): Promise<StreamAnswer> {
  const { message } = request;
  const { headers } = message;
  const closes = closesStream(headers);
  const producer = producerOf(headers);
  const type = contentTypeOf(headers['content-type']);
  const content = await readContent(tools, type ?? '', message);
  // Many clients name a type also when they send nothing.
  const contentType = content.isEmpty ? undefined : type;
  if (!content.isEmpty && type === undefined) throw new Refusal(400, 'send the content-type of the stream');
  const isMessage = content.messages?.length !== 0;
  if (!isMessage && (!content.isEmpty || !closes))
    throw new Refusal(400, 'there is nothing to append; stream-closed: true closes the stream without a message');
  const order = headerOf(headers, 'stream-seq');
  const result = await append(tools, request, { contentType, closes, order, producer }, content);
  if (refusalOf(result) !== undefined) throw refusedWith(result, producer);
  return {
    status: producer !== undefined && result.verdict === 'done' && isMessage ? 200 : 204,
    headers: { ...placeHeaders(result, result.isClosed), ...(producer === undefined ? {} : producerHeaders(result)) },
  };
}

export async function deleteStream(
  { streams, timeoutMs }: StreamTools,
  { name, actor, message }: StreamRequest,
): Promise<StreamAnswer> {
  const idempotencyKey = headerOf(message.headers, 'idempotency-key');
  const { verdict } = await streams.change(name, { action: 'delete' }, { timeoutMs, actor, idempotencyKey });
  if (verdict === 'notFound') throw noStream();
  return { status: 204, headers: {} };
}

/** What a request brings: some messages, or one that is so large that it is still on its way. */
type Content =
  | {
      readonly isEmpty: boolean;
      readonly messages: readonly NewMessage[];
      readonly isJson: boolean;
      readonly pieces?: undefined;
    }
  | { readonly isEmpty: false; readonly messages?: undefined; readonly pieces: Pieces };

async function readContent(
  { largeMessages, timers }: StreamTools,
  contentType: string,
  message: IncomingMessage,
): Promise<Content> {
  // JSON must be read as a whole before any of it can be kept: the end may show that it is none.
  const bodyLimits = isJson(contentType)
    ? { wholeBytes: limits.streamBatchMaxBytes, maxBytes: limits.streamBatchMaxBytes }
    : { wholeBytes: limits.streamMessageMaxBytes, maxBytes: largeMessages.maxBytes };
  const body = await readBody(message, { timers, largeMessages }, bodyLimits);
  if (!(body instanceof Uint8Array)) return { isEmpty: false, pieces: body };
  const messages = messagesOf(contentType, body).map((value) => ({ headers: [], value }));
  return { isEmpty: body.length === 0, messages, isJson: isJson(contentType) };
}

async function append(
  { streams, largeMessages, timeoutMs, stopping }: StreamTools,
  { name, actor, isAllowed }: StreamRequest,
  asked: Omit<Append, 'messages'>,
  content: Content,
): Promise<StreamResult> {
  if (content.pieces !== undefined) {
    const message = { headers: [], pieces: piecesWhile(content.pieces, { isAllowed, stopping }) };
    return largeMessages.append(name, asked, message, { timeoutMs, actor });
  }
  checkStillAllowed(isAllowed);
  const { messages, isJson: areJson } = content;
  return streams.append(name, { ...asked, messages, isJson: areJson }, { timeoutMs, actor });
}

/** Each refusal has the status and the headers of the protocol. */
function refusedWith(result: StreamResult, producer: Producer | undefined): Refusal {
  const reason = refusalOf(result)?.message ?? '';
  const { verdict, epoch, sequence, isClosed } = result;
  if (verdict === 'notFound') return noStream();
  if (verdict === 'full') return new Refusal(413, reason);
  if (verdict === 'newEpoch') return new Refusal(400, reason);
  if (verdict === 'staleEpoch') return new Refusal(403, reason, { 'producer-epoch': String(epoch) });
  const gap = { 'producer-expected-seq': String(sequence), 'producer-received-seq': String(producer?.sequence) };
  return new Refusal(409, reason, { ...placeHeaders(result, isClosed), ...(verdict === 'gap' ? gap : {}) });
}

function producerHeaders({ epoch, sequence }: StreamResult): Headers {
  return { 'producer-epoch': String(epoch), 'producer-seq': String(sequence) };
}

/** Returns the URL as the client sees it; proxies that end TLS say so. */
function urlOf({ headers, socket, url = '' }: IncomingMessage): string {
  const isTls = socket instanceof TLSSocket || headers['x-forwarded-proto'] === 'https';
  const path = url.replace(/\?.*$/s, '');
  return headers.host === undefined ? path : `${isTls ? 'https' : 'http'}://${headers.host}${path}`;
}
