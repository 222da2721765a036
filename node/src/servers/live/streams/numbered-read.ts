// SPDX-License-Identifier: Apache-2.0
// Serves reads by position, an extension to Durable Streams that reports message numbers and deletions.
import type { ServerResponse } from 'node:http';
import { defined } from '@shortlink/common/assert.ts';
import { readWithin } from '../../../ports/deadline.ts';
import { positionOf } from '../../../services/data/streams/stream-position.ts';
import { followUpdates, shouldDeliver, readUpdate } from '../../../services/data/streams/stream-update.ts';
import type { ReadStart, StreamUpdate } from '../../../services/data/streams/stream-update.ts';
import { messagePageJson } from '../../http/store/message-json.ts';
import { endOf } from './live-pages.ts';
import { headOf } from './read-stream.ts';
import { Rejection } from './response.ts';
import type { StreamResponse } from './response.ts';
import type { StreamRequest, StreamTools } from './tools.ts';

export async function readNumbered(
  tools: StreamTools,
  request: StreamRequest,
  response: ServerResponse,
): Promise<StreamResponse> {
  const { name, actor, query } = request;
  const live = query.get('live');
  if (query.has('offset') || (live !== null && live !== 'long-poll'))
    throw new Rejection(400, 'position cannot be combined with offset, and supports only live=long-poll');
  const start = await findStart(tools, request);
  const update =
    live === null
      ? await readUpdate(tools.streams, name, start, readWithin(tools.clock, tools.timeoutMs))
      : await awaitUpdate(tools, request, start, response);
  tools.ttlRefresher.note(name, update.page.head, actor);
  return { status: 200, headers: { 'content-type': 'application/json' }, body: messagePageJson(update) };
}

async function findStart(tools: StreamTools, { name, query }: StreamRequest): Promise<ReadStart> {
  const text = query.get('position') ?? '';
  if (text === 'now') return (await headOf(tools, name)).next;
  return /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : positionOf(text);
}

async function awaitUpdate(
  tools: StreamTools,
  { name, actor, isAllowed }: StreamRequest,
  start: ReadStart,
  response: ServerResponse,
): Promise<StreamUpdate> {
  const subscription = await tools.tails.open(name);
  const end = endOf(tools, subscription, { response, isAllowed, limitMs: tools.pollMs });
  try {
    let last: StreamUpdate | undefined;
    for await (const update of followUpdates(subscription, start, () => end.isOver || !isAllowed())) {
      // If the consumer started from a message number rather than a position, respond immediately. The consumer then
      // has a position to resume from, and misses nothing if a later request fails.
      if (typeof start === 'number' || shouldDeliver(update)) return update;
      tools.ttlRefresher.note(name, update.page.head, actor);
      last = update;
    }
    return defined(last, 'first page');
  } finally {
    end.dispose();
    subscription.close();
  }
}
