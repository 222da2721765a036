// SPDX-License-Identifier: Apache-2.0
// Serves HEAD requests and non-live reads.
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import type { StreamHead } from '../../../core/statemachine/rows/stream-head.ts';
import { readWithin } from '../../../ports/deadline.ts';
import { formatOffset } from '../../../services/data/streams/stream-offset.ts';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import { isLarge, joinMessages, piecesOfPage } from './messages.ts';
import { checkOffset, startOf } from './offset.ts';
import { noStream, offsetHeaders, Rejection } from './response.ts';
import type { Headers, StreamResponse } from './response.ts';
import type { StreamRequest, StreamTools } from './tools.ts';

/** @throws Rejection if the stream does not exist */
export async function headOf({ streams, clock, timeoutMs }: StreamTools, name: string): Promise<StreamHead> {
  const head = await streams.head(name, readWithin(clock, timeoutMs));
  if (head === undefined) throw noStream();
  return head;
}

export async function describeStream(tools: StreamTools, { name }: StreamRequest): Promise<StreamResponse> {
  const head = await headOf(tools, name);
  const { contentType, ttlSeconds, expiresAtMs } = head.settings;
  return {
    status: 200,
    headers: {
      'content-type': contentType,
      ...offsetHeaders(head, head.isClosed),
      ...(ttlSeconds === undefined ? {} : { 'stream-ttl': String(ttlSeconds) }),
      ...(expiresAtMs === undefined ? {} : { 'stream-expires-at': formatTimestamp(expiresAtMs) }),
    },
  };
}

export async function readOnce(
  tools: StreamTools,
  { name, actor, query, message }: StreamRequest,
): Promise<StreamResponse> {
  const start = startOf(query);
  if (start === 'now') {
    const head = await headOf(tools, name);
    tools.ttlRefresher.note(name, head, actor);
    return emptyResponse(head);
  }
  const { streams, ttlRefresher, clock, timeoutMs } = tools;
  const page = await streams.read(name, start.number, readWithin(clock, timeoutMs));
  if (page === undefined) throw noStream();
  ttlRefresher.note(name, page.head, actor);
  checkOffset(start, page.head);
  const etag = etagOf(page, start.number);
  const headers = { ...pageHeaders(page), etag, 'cache-control': 'private, no-cache' };
  const { 'if-match': required = '*', 'if-none-match': cached = '' } = message.headers;
  if (!matchesEtag(required, etag)) throw new Rejection(412, `If-Match failed: the current ETag is ${etag}`);
  return matchesEtag(cached, etag) ? { status: 304, headers } : pageResponse(tools, name, page, headers);
}

/** Compares weakly, because a compressing proxy adds the W/ prefix. */
function matchesEtag(header: string, etag: string): boolean {
  return header === '*' || header.split(',').some((tag) => tag.trim().replace(/^W\//, '') === etag);
}

export function pageResponse(tools: StreamTools, name: string, page: StreamPage, headers: Headers): StreamResponse {
  if (isLarge(page)) {
    const length = page.messages.reduce((sum, { value, parts }) => sum + (parts?.bytes ?? value.length), 0);
    return { status: 200, headers, body: { length, pieces: piecesOfPage(tools, name, page) } };
  }
  return { status: 200, headers, body: joinMessages(page.head.settings.contentType, page.messages) };
}

/** Returns the headers that describe where a page ends. */
export function pageHeaders({ head, next, isAtEnd }: StreamPage): Headers {
  return {
    'content-type': head.settings.contentType,
    ...offsetHeaders({ next, lineage: head.lineage }, isAtEnd && head.isClosed),
    ...(isAtEnd ? { 'stream-up-to-date': 'true' } : {}),
  };
}

function emptyResponse(head: StreamHead): StreamResponse {
  const { contentType } = head.settings;
  const headers = {
    ...pageHeaders({ head, next: head.next, isAtEnd: true, messages: [], holes: [] }),
  };
  return { status: 200, headers, body: isJson(contentType) ? '[]' : '' };
}

/**
 * Builds a page's ETag. Messages can be deleted but never change, so the range of message numbers and the number of
 * messages identify the page's content.
 */
function etagOf({ head, next, isAtEnd, messages }: StreamPage, from: number): string {
  // The ETag must change once the page is no longer the last. Otherwise a cache would keep its stale Stream-Up-To-Date
  // header, because a 304 response cannot remove headers.
  const end = isAtEnd ? (head.isClosed ? 'closed' : 'open') : 'more';
  const place = formatOffset({ number: next, lineage: head.lineage });
  return `"${head.incarnation}-${Math.max(from, head.first)}-${place}-${messages.length}-${end}"`;
}
