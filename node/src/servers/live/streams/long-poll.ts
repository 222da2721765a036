// SPDX-License-Identifier: Apache-2.0
import type { ServerResponse } from 'node:http';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import { nextCursor } from './cursor.ts';
import { livePages } from './live-pages.ts';
import { startOf } from './offset.ts';
import { pageResponse, pageHeaders } from './read-stream.ts';
import type { StreamResponse } from './response.ts';
import type { StreamRequest, StreamTools } from './tools.ts';

/** Responds as soon as there are messages, or with 204 after the timeout. */
export async function longPoll(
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
