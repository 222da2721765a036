// SPDX-License-Identifier: Apache-2.0
// Reads a stream for one consumer: first the existing messages, then new ones as they are appended.
import type { ServerResponse } from 'node:http';
import { isTrimmedPast } from '../../../services/data/streams/stream-offset.ts';
import type { StreamPage } from '../../../services/data/streams/stream-page.ts';
import type { StreamSubscription } from '../../../services/data/streams/stream-tails.ts';
import { consumerWaitMs } from '../../../services/data/streams/stream-update.ts';
import type { Caller } from '../../../services/shared/dependencies.ts';
import { recheckMs } from '../../auth/authenticator.ts';
import { checkOffset } from './offset.ts';
import type { Start } from './offset.ts';
import { headOf } from './read-stream.ts';
import { noStream } from './response.ts';
import type { StreamTools } from './tools.ts';

export interface LiveRead {
  readonly name: string;
  readonly actor: Caller;
  readonly start: Start;
  /** The read ends when this response is closed. */
  readonly response: ServerResponse;
  readonly isAllowed: () => boolean;
  readonly limitMs: number;
}

/**
 * Yields the existing pages, then a page (possibly empty) for each change. Pages are read on demand. Stops when the
 * stream closes, the client disconnects, the time limit passes, the permission is revoked or the node shuts down.
 * @throws Rejection
 * @throws ServiceError if this node can no longer confirm that it is up to date
 */
export async function* livePages(
  tools: StreamTools,
  { name, actor, start, response, isAllowed, limitMs }: LiveRead,
): AsyncGenerator<StreamPage> {
  const from = start === 'now' ? (await headOf(tools, name)).next : start.number;
  const subscription = await tools.tails.open(name);
  const end = endOf(tools, subscription, { response, isAllowed, limitMs });
  try {
    let page = await subscription.read(from);
    if (page === undefined) throw noStream();
    if (start !== 'now') checkOffset(start, page.head);
    while (page !== undefined) {
      tools.ttlRefresher.note(name, page.head, actor);
      yield page;
      if (page.isAtEnd && page.head.isClosed) return;
      if (page.isAtEnd && !end.isOver) await subscription.changed(consumerWaitMs(page.head));
      if (end.isOver || !isAllowed()) return;
      page = continuationOf(page, await subscription.read(page.next));
    }
  } finally {
    end.dispose();
    subscription.close();
  }
}

/**
 * Returns undefined if the stream was recreated, or was trimmed past the consumer's position. The consumer learns the
 * reason from its next request.
 */
function continuationOf(last: StreamPage, page: StreamPage | undefined): StreamPage | undefined {
  return page?.head.incarnation === last.head.incarnation && !isTrimmedPast(last.next, page.head) ? page : undefined;
}

/** Tracks the conditions that end a live read, and interrupts its wait when one occurs. */
export function endOf(
  { timers, stopping, liveReads }: StreamTools,
  subscription: StreamSubscription,
  { response, isAllowed, limitMs }: Pick<LiveRead, 'response' | 'isAllowed' | 'limitMs'>,
) {
  const end = {
    isOver: response.destroyed || stopping.aborted,
    dispose: (): void => {
      cancel();
      clearInterval(recheckTimer);
      response.off('close', stop);
      liveReads.delete(stop);
    },
  };
  const stop = (): void => {
    end.isOver = true;
    subscription.close();
  };
  const cancel = timers.after(limitMs, stop);
  const recheckTimer = setInterval(() => void (isAllowed() || stop()), recheckMs);
  response.once('close', stop);
  liveReads.add(stop);
  return end;
}
