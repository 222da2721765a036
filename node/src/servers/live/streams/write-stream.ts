// SPDX-License-Identifier: Apache-2.0
// Creates, appends to, closes and deletes streams.
import type { IncomingMessage } from 'node:http';
import { ackHeader, ackLevelOf, invalidAck } from '@shortlink/common/data/ack-level.ts';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { Producer } from '../../../core/statemachine/commands/streams/append-command.ts';
import type { StreamResult } from '../../../core/statemachine/results/stream-result.ts';
import type { NewMessage } from '../../../core/statemachine/rows/stream-batch.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Pieces } from '../../../services/data/streams/large/split-parts.ts';
import { rejectionOf } from '../../../services/data/streams/stream-errors.ts';
import type { Append } from '../../../services/data/streams/streams.ts';
import { valueCosts } from '../../memory/body-cost.ts';
import { contentTypeOf } from '../../shared/content-type.ts';
import { publicOrigin, publicPrefix, requestHead } from '../../shared/public-url.ts';
import type { RequestBody } from '../../shared/request-body.ts';
import { requestTarget } from '../../shared/request-target.ts';
import { checkStillAllowed, piecesWhile, readBody } from './body.ts';
import { messagesOf } from './messages.ts';
import { headOf } from './read-stream.ts';
import { checkWriteHeaders, closesStream, headerOf, producerOf, settingsOf } from './request-headers.ts';
import { noStream, offsetHeaders, Rejection } from './response.ts';
import type { Headers, StreamResponse } from './response.ts';
import type { StreamRequest, StreamTools } from './tools.ts';

/** Handles PUT, POST and DELETE. */
export async function writeStream(tools: StreamTools, request: StreamRequest): Promise<StreamResponse> {
  const { method = '', headers } = request.message;
  checkWriteHeaders(method, headers);
  const ack = ackLevelOf(headerOf(headers, ackHeader), method === 'POST');
  // Use no overall timeout, because an upload can take longer than the timeout of a single service call.
  const reply = await tools.acks.run(ack, { actor: request.actor, deadlineMs: Infinity }, async (actor) => {
    if (method === 'POST') return appendToStream(tools, { ...request, actor }, ack);
    return (method === 'PUT' ? createStream : deleteStream)(tools, { ...request, actor });
  });
  return ack === undefined ? reply : { ...reply, headers: { ...reply.headers, [ackHeader]: String(ack) } };
}

async function createStream(tools: StreamTools, request: StreamRequest): Promise<StreamResponse> {
  const { message } = request;
  const { headers } = message;
  if (Object.keys(headers).some((header) => header.startsWith('stream-fork')))
    throw new Rejection(501, 'forks are not supported; create a new stream and copy the messages to it');
  const create = settingsOf(headers);
  const content = await readContent(tools, create.contentType, request.body);
  const result = await append(tools, request, { create, onlyCreates: true }, content);
  if (result.verdict === 'full' || result.verdict === 'noNumbers') throw protocolErrorOf(result, undefined);
  if (headers['if-none-match'] === '*' && (result.verdict === 'exists' || result.verdict === 'differs'))
    throw new Rejection(412, 'If-None-Match failed: the stream already exists');
  if (result.verdict === 'differs')
    throw new Rejection(409, 'the stream already exists with a different content type, expiry or closed state');
  const isNew = result.verdict === 'done';
  return {
    status: isNew ? 201 : 200,
    headers: {
      'content-type': create.contentType,
      ...offsetHeaders(result, result.isClosed),
      ...(isNew ? { location: urlOf(message) } : {}),
    },
  };
}

async function appendToStream(
  tools: StreamTools,
  request: StreamRequest,
  ack: AckLevel | undefined,
): Promise<StreamResponse> {
  const { message } = request;
  const { headers } = message;
  const closes = closesStream(headers);
  const producer = producerOf(headers);
  const type = contentTypeOf(headers['content-type']);
  await checkExpiryUnchanged(tools, request);
  const content = await readContent(tools, type ?? '', request.body);
  // Ignore the Content-Type if the body is empty, because many clients send one anyway.
  const contentType = content.isEmpty ? undefined : type;
  if (!content.isEmpty && type === undefined)
    throw new Rejection(400, 'the Content-Type header is required and must match the stream');
  const isMessage = content.messages?.length !== 0;
  if (!isMessage && (!content.isEmpty || !closes))
    throw new Rejection(
      400,
      'the body contains no messages; to close the stream without one, send an empty body with Stream-Closed: true',
    );
  const order = headerOf(headers, 'stream-seq');
  const requested = { contentType, closes, order, producer };
  if (ack === 'none') return appendInBackground(tools, request, requested, content);
  const result = await append(tools, request, requested, content);
  if (rejectionOf(result) !== undefined) throw protocolErrorOf(result, producer);
  return {
    status: producer !== undefined && result.verdict === 'done' && isMessage ? 200 : 204,
    headers: { ...offsetHeaders(result, result.isClosed), ...(producer === undefined ? {} : producerHeaders(result)) },
  };
}

/** An append may repeat the stream's expiry headers, but cannot change the expiry. */
async function checkExpiryUnchanged(tools: StreamTools, { name, message }: StreamRequest): Promise<void> {
  if (message.headers['stream-ttl'] === undefined && message.headers['stream-expires-at'] === undefined) return;
  const { ttlSeconds, expiresAtMs } = settingsOf(message.headers);
  const { settings } = await headOf(tools, name);
  if (ttlSeconds !== settings.ttlSeconds || expiresAtMs !== settings.expiresAtMs)
    throw new Rejection(
      400,
      'an append cannot change Stream-TTL or Stream-Expires-At; set them when you create the stream',
    );
}

async function deleteStream(
  { streams, clock, timeoutMs }: StreamTools,
  { name, actor, message }: StreamRequest,
): Promise<StreamResponse> {
  const idempotencyKey = headerOf(message.headers, 'idempotency-key');
  const { verdict } = await streams.change(
    name,
    { action: 'delete' },
    { ...callWithin(clock, timeoutMs), actor, idempotencyKey },
  );
  if (verdict === 'notFound') throw noStream();
  return { status: 204, headers: {} };
}

/** A request's content: buffered messages, or one large message that is still being received. */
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
  source: RequestBody,
): Promise<Content> {
  // JSON is buffered, because it must be validated before any of it is stored.
  const bodyLimits = isJson(contentType)
    ? { wholeBytes: limits.streamBatchMaxBytes, maxBytes: limits.streamBatchMaxBytes }
    : { wholeBytes: limits.streamMessageMaxBytes, maxBytes: largeMessages.maxBytes };
  const body = await readBody(source, { timers, largeMessages }, bodyLimits);
  if (!(body instanceof Uint8Array)) return { isEmpty: false, pieces: body };
  const { count, build } = messagesOf(contentType, body);
  await source.reserveValues(valueCosts.message * count);
  const messages = build().map((value) => ({ headers: [], value }));
  return { isEmpty: body.length === 0, messages, isJson: isJson(contentType) };
}

async function append(
  { streams, largeMessages, clock, timeoutMs, stopping }: StreamTools,
  { name, actor, isAllowed, message: { headers } }: StreamRequest,
  requested: Omit<Append, 'messages'>,
  content: Content,
): Promise<StreamResult> {
  const options = { actor, idempotencyKey: headerOf(headers, 'idempotency-key') };
  if (content.pieces !== undefined) {
    const message = { headers: [], pieces: piecesWhile(content.pieces, { isAllowed, stopping }) };
    return largeMessages.append(name, requested, message, { ...options, timeoutMs });
  }
  checkStillAllowed(isAllowed);
  const { messages, isJson: areJson } = content;
  return streams.append(
    name,
    { ...requested, messages, isJson: areJson },
    { ...options, ...callWithin(clock, timeoutMs) },
  );
}

function appendInBackground(
  { acks, clock, timeoutMs, onLostAppend: onLost }: StreamTools,
  { name, actor, isAllowed, message: { headers } }: StreamRequest,
  requested: Omit<Append, 'messages'>,
  content: Content,
): StreamResponse {
  if (content.pieces !== undefined)
    throw invalidAck(`cannot be none for a message of more than ${limits.streamMessageMaxBytes} bytes`);
  checkStillAllowed(isAllowed);
  const options = {
    ...callWithin(clock, timeoutMs),
    actor,
    onLost,
    idempotencyKey: headerOf(headers, 'idempotency-key'),
  };
  acks.appendInBackground(name, { ...requested, messages: content.messages, isJson: content.isJson }, options);
  return { status: 202, headers: {} };
}

/** Maps a rejected write to the status and headers that the protocol specifies. */
function protocolErrorOf(result: StreamResult, producer: Producer | undefined): Rejection {
  const reason =
    result.verdict === 'order'
      ? 'Stream-Seq must be greater than that of the previous append'
      : (rejectionOf(result)?.message ?? '');
  const { verdict, epoch, sequence, isClosed } = result;
  if (verdict === 'notFound') return noStream();
  if (verdict === 'full') return new Rejection(413, reason);
  if (verdict === 'newEpoch') return new Rejection(400, reason);
  if (verdict === 'staleEpoch') return new Rejection(403, reason, { 'producer-epoch': String(epoch) });
  const gap = { 'producer-expected-seq': String(sequence), 'producer-received-seq': String(producer?.sequence) };
  return new Rejection(409, reason, { ...offsetHeaders(result, isClosed), ...(verdict === 'gap' ? gap : {}) });
}

function producerHeaders({ epoch, sequence }: StreamResult): Headers {
  return { 'producer-epoch': String(epoch), 'producer-seq': String(sequence) };
}

/** Returns the stream's URL as the client sees it. */
function urlOf(message: IncomingMessage): string {
  const head = requestHead(message);
  return `${publicOrigin(head) ?? ''}${publicPrefix(head)}${requestTarget(message.url ?? '').path}`;
}
