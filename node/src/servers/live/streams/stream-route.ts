// SPDX-License-Identifier: Apache-2.0
// Implements the Durable Streams protocol at /streams/NAME. PUT creates a stream, POST appends to it, and GET reads
// from an offset: once, by long polling or as server-sent events. The route checks the permission, calls the stream
// service and maps its result to the protocol's statuses. A consumer's only state is its offset, so the consumer can
// resume on any node.
import type { ServerResponse } from 'node:http';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import { uncached } from '@shortlink/common/links/cache-control.ts';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import { TtlRefresher } from '../../../services/data/streams/ttl-refresher.ts';
import type { Caller } from '../../../services/shared/dependencies.ts';
import { endResponse } from '../../shared/end-response.ts';
import { checkParameterNames } from '../../shared/parameter-names.ts';
import { acceptsOnlyEvents, respondWithRetry } from '../event-source.ts';
import type { LiveRequest, LiveRoute } from '../live-route.ts';
import { sendPieces } from './body.ts';
import { nextCursor } from './cursor.ts';
import { livePages } from './live-pages.ts';
import { readNumbered } from './numbered-read.ts';
import { startOf } from './offset.ts';
import { describeStream, pageHeaders, pageResponse, readOnce } from './read-stream.ts';
import { closesStream } from './request-headers.ts';
import { failureResponse, Rejection } from './response.ts';
import type { StreamResponse } from './response.ts';
import { sendEvents } from './send-events.ts';
import type { StreamRequest, StreamRouteOptions, StreamTools } from './tools.ts';
import { writeStream } from './write-stream.ts';

const root = '/streams/';
/** Reconnections after a failure are spread over this interval. */
const [retryMinMs, retrySpreadMs] = [500, 2000];
const defaults = { pollMs: 15_000, eventsMs: 60_000 } as const;

const commonHeaders = {
  // Cross-origin pages need to read these headers.
  'access-control-expose-headers':
    'etag, location, producer-epoch, producer-expected-seq, producer-received-seq, producer-seq, retry-after, stream-closed, stream-cursor, stream-expires-at, stream-next-offset, stream-sse-data-encoding, stream-ttl, stream-up-to-date, x-request-id, x-shortlink-ack',
  // Stream content is untrusted, so a browser must not run it with this server's origin.
  'content-security-policy': 'sandbox',
  'cross-origin-resource-policy': 'cross-origin',
} as const;

export function newStreamRoute(options: StreamRouteOptions): LiveRoute {
  const stopping = new AbortController();
  const ttlRefresher = new TtlRefresher(options.streams, options.clock);
  const liveReads = new Set<() => void>();
  const tools = { ...defaults, ...options, ttlRefresher, liveReads, stopping: stopping.signal };
  return {
    name: root,
    owns: (path) => path.startsWith(root),
    isFiniteRead: (query) => !new URLSearchParams(query).has('live'),
    methods: ['GET', 'HEAD', 'POST', 'PUT', 'DELETE'],
    handle: async (request) => serve(tools, request),
    drain: () => {
      stopping.abort();
      for (const stop of liveReads) stop();
    },
  };
}

async function serve(tools: StreamTools, request: LiveRequest): Promise<void> {
  const { message, response, query } = request;
  const wantsEvents = acceptsOnlyEvents(message) && new URLSearchParams(query).get('live') === 'sse';
  let reply: StreamResponse | undefined;
  try {
    const parsed = requestOf(request);
    const actor = requirePermission(request, parsed.name);
    reply = await dispatch(tools, { ...parsed, actor }, response);
  } catch (error) {
    if (!(error instanceof ServiceError) && !(error instanceof Rejection)) throw error;
    if (error instanceof ServiceError) request.onFailure(error);
    // If the response headers have already been sent, just end the event stream. The client gets the error when it
    // reconnects.
    if (response.headersSent) response.end();
    else if (error instanceof ServiceError && errorKinds[error.kind].retryable && wantsEvents)
      respondWithRetry(response, { reason: error.message, retryMs: retryMinMs + tools.random.int(retrySpreadMs) });
    else reply = failureResponse(error);
  }
  if (reply !== undefined && !response.destroyed) await send(tools, request, reply);
}

/** Runs before any lookup, so that an unauthorized client cannot learn whether the stream exists. */
function requirePermission({ message: { method, headers }, demand }: LiveRequest, name: string): Caller {
  const isRead = method === 'GET' || method === 'HEAD';
  // Closing a stream blocks other writers, so it requires the write permission.
  const action = isRead ? 'read' : method === 'DELETE' || closesStream(headers) ? 'write' : 'append';
  return demand({ action, item: 'stream', value: name });
}

/** Returns undefined if the response has already been sent. */
async function dispatch(
  tools: StreamTools,
  request: StreamRequest,
  response: ServerResponse,
): Promise<StreamResponse | undefined> {
  const { name, query, message } = request;
  if (name.startsWith('__ds/'))
    throw new Rejection(501, 'subscriptions are not supported; read the stream with live=sse or live=long-poll');
  if (message.method !== 'GET' && message.method !== 'HEAD') {
    // The protocol requires reads to ignore unknown parameters.
    checkParameterNames(query, ['access_token']);
    return writeStream(tools, request);
  }
  if (message.method === 'HEAD') return describeStream(tools, request);
  if (query.has('position')) return readNumbered(tools, request, response);
  const live = query.get('live');
  if (live === null) return readOnce(tools, request);
  if (!query.has('offset')) throw new Rejection(400, 'live reads require an offset, such as -1 or now');
  if (live === 'long-poll') return longPoll(tools, request, response);
  if (live !== 'sse') throw new Rejection(400, `live must be long-poll or sse, not "${live}"`);
  await sendEvents(tools, request, { response, headers: commonHeaders });
  return undefined;
}

/** The rest of the path is the name, slashes included. */
function requestOf({ message, body, path, query, isAllowed }: LiveRequest): Omit<StreamRequest, 'actor'> {
  try {
    const name = decodeURIComponent(path.slice(root.length));
    return { name, query: new URLSearchParams(query), message, body, isAllowed };
  } catch {
    throw new Rejection(400, 'the stream name must be percent-encoded UTF-8');
  }
}

async function send(
  { stopping, timers }: StreamTools,
  { message, response, isAllowed }: LiveRequest,
  { status, headers, body }: StreamResponse,
): Promise<void> {
  const isLong = typeof body === 'object' && 'pieces' in body;
  const length = body === undefined ? 0 : isLong ? body.length : Buffer.byteLength(body);
  response.writeHead(status, {
    ...commonHeaders,
    'cache-control': uncached,
    ...(status === 204 || status === 304 || message.method === 'HEAD' ? {} : { 'content-length': length }),
    // Close the connection during shutdown, or if an unread request body would be parsed as the next request.
    ...(stopping.aborted || !message.complete ? { connection: 'close' } : {}),
    ...headers,
  });
  if (!isLong) return endResponse(message, response, body, stopping);
  await sendPieces(response, body.pieces, { timers, isAllowed });
  if (!response.destroyed) response.end();
}

/** Responds as soon as there are messages, or with 204 after the timeout. */
async function longPoll(
  tools: StreamTools,
  { name, actor, query, isAllowed }: StreamRequest,
  response: ServerResponse,
): Promise<StreamResponse> {
  const { clock, random, pollMs } = tools;
  const cursor = nextCursor(query.get('cursor'), clock.nowMs(), random);
  const headersOf = (page: StreamPage) => ({
    ...pageHeaders(page),
    'stream-cursor': cursor,
    'cache-control': 'private, no-cache',
  });
  let last: StreamPage | undefined;
  const start = startOf(query);
  for await (const page of livePages(tools, { name, actor, start, response, isAllowed, limitMs: pollMs })) {
    if (page.messages.length > 0) return pageResponse(tools, name, page, headersOf(page));
    last = page;
  }
  return { status: 204, headers: last === undefined ? {} : headersOf(last) };
}
