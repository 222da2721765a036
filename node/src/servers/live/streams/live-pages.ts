// SPDX-License-Identifier: Apache-2.0
// Follows a stream for one client: what it has, and then what is appended.
import type { ServerResponse } from 'node:http';
import type { Caller } from '../../../services/shared/dependencies.ts';
import { isOvertaken } from '../../../services/streams/stream-offset.ts';
import type { StreamPage } from '../../../services/streams/stream-page.ts';
import type { FollowedStream } from '../../../services/streams/stream-tails.ts';
import { followerWaitMs } from '../../../services/streams/stream-update.ts';
import { recheckMs } from '../../auth/authenticator.ts';
import { noStream } from './answer.ts';
import { checkPlace } from './offset.ts';
import type { Start } from './offset.ts';
import { headOf } from './read-stream.ts';
import type { StreamTools } from './tools.ts';

export interface LiveRead {
  readonly name: string;
  readonly actor: Caller;
  readonly start: Start;
  /** The read ends when this is closed. */
  readonly response: ServerResponse;
  readonly isAllowed: () => boolean;
  readonly limitMs: number;
}

/**
 * Yields what there is from the start on, then each change, which may bring no message. Reads nothing before the last page was taken.
 * Ends when the stream ends, with the client, at the time limit, with the right to read, and when the node stops.
 * @throws Refusal
 * @throws ServiceError when this node cannot say any more whether there is something new
 */
export async function* livePages(
  tools: StreamTools,
  { name, actor, start, response, isAllowed, limitMs }: LiveRead,
): AsyncGenerator<StreamPage> {
  const from = start === 'now' ? (await headOf(tools, name)).next : start.number;
  const followed = await tools.tails.open(name);
  const end = endOf(tools, followed, { response, isAllowed, limitMs });
  try {
    let page = await followed.read(from);
    if (page === undefined) throw noStream();
    if (start !== 'now') checkPlace(start, page.head);
    while (page !== undefined) {
      tools.uses.note(name, page.head, actor);
      yield page;
      if (page.isAtEnd && page.head.isClosed) return;
      if (page.isAtEnd && !end.isOver) await followed.changed(followerWaitMs(page.head));
      if (end.isOver || !isAllowed()) return;
      page = following(page, await followed.read(page.next));
    }
  } finally {
    end.forget();
    followed.close();
  }
}

/** Returns the page, unless the stream is another one, or messages before the page are gone: the next request tells the client. */
function following(last: StreamPage, page: StreamPage | undefined): StreamPage | undefined {
  return page?.head.incarnation === last.head.incarnation && !isOvertaken(last.next, page.head) ? page : undefined;
}

/** Stops to wait for changes when the read is over. */
export function endOf(
  { timers, stopping }: StreamTools,
  followed: FollowedStream,
  { response, isAllowed, limitMs }: Pick<LiveRead, 'response' | 'isAllowed' | 'limitMs'>,
) {
  const end = {
    isOver: response.destroyed || stopping.aborted,
    forget: (): void => {
      cancel();
      clearInterval(look);
      response.off('close', stop);
      stopping.removeEventListener('abort', stop);
    },
  };
  const stop = (): void => {
    end.isOver = true;
    followed.close();
  };
  const cancel = timers.after(limitMs, stop);
  const look = setInterval(() => void (isAllowed() || stop()), recheckMs);
  response.once('close', stop);
  stopping.addEventListener('abort', stop);
  return end;
}
