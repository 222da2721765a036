// SPDX-License-Identifier: Apache-2.0
import type { ServerResponse } from 'node:http';
import { isText } from '../../shared/content-type.ts';
import type { Headers } from './answer.ts';
import { sendPiece, sendPieces } from './body.ts';
import { nextCursor } from './cursor.ts';
import { controlOf, dataEventOf, longEventsOf } from './event-text.ts';
import { livePages } from './live-pages.ts';
import { isLarge, piecesOfPage } from './messages.ts';
import { startOf } from './offset.ts';
import { headerOf } from './request-headers.ts';
import type { StreamRequest, StreamTools } from './tools.ts';

/** Browsers wait for this time before they connect again. */
const retryMs = 1000;

/**
 * Sends the messages of a stream as server-sent events. The next page is read when the client has taken the last one.
 * @throws Refusal, ServiceError
 */
export async function sendEvents(
  tools: StreamTools,
  { name, actor, query, message, isAllowed }: StreamRequest,
  { response, headers }: { readonly response: ServerResponse; readonly headers: Headers },
): Promise<void> {
  const start = startOf(query, headerOf(message.headers, 'last-event-id'));
  const cursor = nextCursor(query.get('cursor'), tools.clock.nowMs(), tools.random);
  for await (const page of livePages(tools, { name, actor, start, response, isAllowed, limitMs: tools.eventsMs })) {
    const isFirst = !response.headersSent;
    if (isFirst) {
      const encoding: Headers = isText(page.head.settings.contentType) ? {} : { 'stream-sse-data-encoding': 'base64' };
      const type = { 'content-type': 'text/event-stream', 'cache-control': 'no-cache, no-transform' };
      response.writeHead(200, { ...headers, ...type, ...encoding });
      response.write(`retry: ${retryMs}\n\n`);
    }
    if (!isFirst && page.messages.length === 0 && !page.head.isClosed) continue;
    if (isLarge(page)) {
      const texts = longEventsOf(page, cursor, piecesOfPage(tools, name, page));
      await sendPieces(response, texts, { timers: tools.timers, isAllowed });
    } else {
      // Both events leave together, and the wait for the second one is that for both.
      if (page.messages.length > 0) response.write(dataEventOf(page));
      await sendPiece(response, controlOf(page, cursor), tools.timers);
    }
    if (response.destroyed) return;
  }
  response.end();
}
