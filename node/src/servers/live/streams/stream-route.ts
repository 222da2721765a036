// SPDX-License-Identifier: Apache-2.0
// Serves streams over HTTP in the dialect of Durable Streams: PUT, POST, GET, HEAD and DELETE of /streams/NAME.
import type { ServerResponse } from 'node:http';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Caller } from '../../../services/shared/dependencies.ts';
import { TtlRefresher } from '../../../services/streams/ttl-refresher.ts';
import { endResponse } from '../../shared/end-response.ts';
import { comeBack } from '../event-source.ts';
import type { LiveRequest, LiveRoute } from '../live-route.ts';
import { failureAnswer, Refusal } from './answer.ts';
import type { StreamAnswer } from './answer.ts';
import { sendPieces } from './body.ts';
import { longPoll } from './long-poll.ts';
import { readNumbered } from './numbered-read.ts';
import { describeStream, readOnce } from './read-stream.ts';
import { closesStream } from './request-headers.ts';
import { sendEvents } from './send-events.ts';
import type { StreamRequest, StreamRouteOptions, StreamTools } from './tools.ts';
import { appendToStream, createStream, deleteStream } from './write-stream.ts';

const root = '/streams/';
/** The clients of a node that fails come back over this time. */
const [retryMinMs, retrySpreadMs] = [500, 2000];
const defaults = { pollMs: 15_000, eventsMs: 60_000 } as const;

const commonHeaders = {
  // Pages of other origins read these.
  'access-control-expose-headers':
    'etag, location, producer-epoch, producer-expected-seq, producer-received-seq, producer-seq, retry-after, stream-closed, stream-cursor, stream-expires-at, stream-next-offset, stream-sse-data-encoding, stream-ttl, stream-up-to-date',
  // Streams hold what their writers like; a browser must not run it as a page of this server.
  'content-security-policy': 'sandbox',
  'cross-origin-resource-policy': 'cross-origin',
} as const;

export function newStreamRoute(options: StreamRouteOptions): LiveRoute {
  const stopping = new AbortController();
  const uses = new TtlRefresher(options.streams, options.clock);
  const tools = { ...defaults, ...options, uses, stopping: stopping.signal };
  return {
    owns: (path) => path.startsWith(root),
    methods: ['GET', 'HEAD', 'POST', 'PUT', 'DELETE'],
    handle: async (request) => serve(tools, request),
    drain: () => stopping.abort(),
  };
}

async function serve(tools: StreamTools, request: LiveRequest): Promise<void> {
  const { message, response, query } = request;
  const wantsEvents = message.method === 'GET' && new URLSearchParams(query).get('live') === 'sse';
  let answer: StreamAnswer | undefined;
  try {
    const asked = requestOf(request);
    const actor = demandRight(request, asked.name);
    answer = await answerTo(tools, { ...asked, actor }, response);
  } catch (error) {
    if (!(error instanceof ServiceError) && !(error instanceof Refusal)) throw error;
    // Events that have begun just end: the client connects again, and learns the reason then.
    if (response.headersSent) response.end();
    else if (error instanceof ServiceError && errorKinds[error.kind].retryable && wantsEvents)
      comeBack(response, { reason: error.message, retryMs: retryMinMs + tools.random.int(retrySpreadMs) });
    else answer = failureAnswer(error);
  }
  if (answer !== undefined && !response.destroyed) await send(tools, request, answer);
}

/** Nobody learns whether there is a stream that is not for them. */
function demandRight({ message: { method, headers }, demand }: LiveRequest, name: string): Caller {
  const isRead = method === 'GET' || method === 'HEAD';
  // Nobody can append to a stream that is closed, so that is more than an append.
  const action = isRead ? 'read' : method === 'DELETE' || closesStream(headers) ? 'write' : 'append';
  return demand({ action, item: 'stream', value: name });
}

/** Returns undefined when the answer was sent already. */
async function answerTo(
  tools: StreamTools,
  request: StreamRequest,
  response: ServerResponse,
): Promise<StreamAnswer | undefined> {
  const { name, query, message } = request;
  if (name.startsWith('__ds/')) throw new Refusal(501, 'there are no subscriptions here: follow the stream');
  if (message.method === 'PUT') return createStream(tools, request);
  if (message.method === 'POST') return appendToStream(tools, request);
  if (message.method === 'DELETE') return deleteStream(tools, request);
  if (message.method === 'HEAD') return describeStream(tools, request);
  if (query.has('position')) return readNumbered(tools, request, response);
  const live = query.get('live');
  if (live === null) return readOnce(tools, request);
  if (!query.has('offset')) throw new Refusal(400, 'live reads need an offset, such as -1 or now');
  if (live === 'long-poll') return longPoll(tools, request, response);
  if (live !== 'sse') throw new Refusal(400, 'live is long-poll or sse');
  await sendEvents(tools, request, { response, headers: commonHeaders });
  return undefined;
}

/** The rest of the path is the name, slashes included. */
function requestOf({ message, path, query, isAllowed }: LiveRequest): Omit<StreamRequest, 'actor'> {
  try {
    const name = decodeURIComponent(path.slice(root.length));
    return { name, query: new URLSearchParams(query), message, isAllowed };
  } catch {
    throw new Refusal(400, 'the name of the stream is not encoded as UTF-8 in percent');
  }
}

async function send(
  { stopping, timers }: StreamTools,
  { message, response, isAllowed }: LiveRequest,
  { status, headers, body }: StreamAnswer,
): Promise<void> {
  const isLong = typeof body === 'object' && 'pieces' in body;
  const length = body === undefined ? 0 : isLong ? body.length : Buffer.byteLength(body);
  response.writeHead(status, {
    ...commonHeaders,
    'cache-control': 'no-store',
    ...(status === 204 || status === 304 || message.method === 'HEAD' ? {} : { 'content-length': length }),
    // The rest of a body that was not read would be taken for the next request.
    ...(stopping.aborted || !message.complete ? { connection: 'close' } : {}),
    ...headers,
  });
  if (!isLong) return endResponse(message, response, body, stopping);
  await sendPieces(response, body.pieces, { timers, isAllowed });
  if (!response.destroyed) response.end();
}
