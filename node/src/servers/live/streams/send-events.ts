// SPDX-License-Identifier: Apache-2.0
import type { ServerResponse } from 'node:http';
import { ServiceError } from '@shortlink/common/errors.ts';
import { uncached } from '@shortlink/common/links/cache-control.ts';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import { isText } from '../../shared/content-type.ts';
import { lastEventIdOf } from '../event-source.ts';
import { sendPiece, sendPieces } from './body.ts';
import { nextCursor } from './cursor.ts';
import { controlOf, DataEvents, isLastPage } from './event-text.ts';
import { livePages } from './live-pages.ts';
import type { LiveRead } from './live-pages.ts';
import { isLarge, piecesOfPage } from './messages.ts';
import { startOf } from './offset.ts';
import { precedingBytes } from './preceding-bytes.ts';
import { offsetHeaders } from './response.ts';
import type { Headers } from './response.ts';
import type { StreamRequest, StreamTools } from './tools.ts';

/** The reconnection delay for an EventSource. */
const retryMs = 1000;
/**
 * The interval between heartbeats, which are SSE comment lines. They keep proxies from closing an idle connection (HTML
 * standard, §9.2.7).
 */
const heartbeatMs = 15_000;

/**
 * Sends a stream as server-sent events: a `data` and a `control` event for each page, both with the next offset as
 * their ID. The next page is read only after the client has consumed the previous one.
 * @throws Rejection, ServiceError
 */
export async function sendEvents(
  tools: StreamTools,
  { name, actor, query, message, isAllowed }: StreamRequest,
  { response, headers }: { readonly response: ServerResponse; readonly headers: Headers },
): Promise<void> {
  // Respond with 503 during shutdown, because the Durable Streams client retries that status. If the client instead
  // received a few successful but empty responses, it would stop silently.
  if (tools.stopping.aborted) throw new ServiceError('unavailable', 'the node is shutting down');
  const { timers } = tools;
  const lastEventId = lastEventIdOf(message, query);
  const start = startOf(query, lastEventId);
  const cursor = nextCursor(query.get('cursor'), tools.clock.nowMs(), tools.random);
  let events: DataEvents | undefined;
  let isInsideEvent = false;
  const heartbeat = (): void => {
    if (response.headersSent && !isInsideEvent && !response.writableNeedDrain) response.write(':\n\n');
    cancelHeartbeat = timers.after(heartbeatMs, heartbeat);
  };
  let cancelHeartbeat = timers.after(heartbeatMs, heartbeat);
  try {
    for await (const page of livePages(tools, { name, actor, start, response, isAllowed, limitMs: tools.eventsMs })) {
      const { contentType } = page.head.settings;
      const isEmpty = page.messages.length === 0;
      if (!response.headersSent) {
        // An EventSource reconnects after every 200. Only 204 tells it that the stream has ended.
        if (lastEventId !== undefined && isEmpty && isLastPage(page)) {
          response.writeHead(204, { ...headers, ...offsetHeaders(page.head, true) });
          break;
        }
        response.writeHead(200, { ...headers, ...eventHeaders(contentType) }).write(`retry: ${retryMs}\n\n`);
      } else if (isEmpty && !page.head.isClosed) continue;
      if (!isEmpty) events ??= new DataEvents(contentType, await precedingBytes(tools, name, page));
      isInsideEvent = true;
      if (events !== undefined) await sendData(tools, { name, isAllowed, response }, events, page);
      isInsideEvent = false;
      await sendPiece(response, controlOf(page, cursor), timers);
      if (response.destroyed) return;
    }
  } finally {
    cancelHeartbeat();
  }
  response.end();
}

async function sendData(
  tools: StreamTools,
  { name, isAllowed, response }: Pick<LiveRead, 'name' | 'isAllowed' | 'response'>,
  events: DataEvents,
  page: StreamPage,
): Promise<void> {
  if (isLarge(page)) {
    await sendPieces(response, events.encodeLarge(page, piecesOfPage(tools, name, page)), {
      timers: tools.timers,
      isAllowed,
    });
    return;
  }
  const event = events.encode(page);
  // No need to wait here: the control event is written next, and that write applies backpressure.
  if (event !== undefined) response.write(event);
}

function eventHeaders(contentType: string): Headers {
  return {
    'content-type': 'text/event-stream',
    // The conformance suite of Durable Streams requires `no-cache`.
    'cache-control': `${uncached}, no-cache, no-transform`,
    // Disables response buffering in nginx.
    'x-accel-buffering': 'no',
    ...(isText(contentType) ? {} : { 'stream-sse-data-encoding': 'base64' }),
  };
}
