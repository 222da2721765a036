// SPDX-License-Identifier: Apache-2.0
// Reads a stream page by page, through other nodes when one fails.
import { UsageError } from './errors.ts';
import { sleep } from './transport.ts';
import type { Transport } from './transport.ts';
import { beginWait, mayWait } from './waiting.ts';

/** One message, and where it stands. */
export interface Message<T> {
  readonly number: number;
  readonly time: string;
  readonly value: T;
}

/** What has become of earlier messages since the last answer. */
export interface Gone {
  /** All messages before this number were cut off; 0: no more than you know. */
  readonly deletedBefore: number;
  /** Some of those were cut off before you got them. */
  readonly areSomeMissed: boolean;
  /** Numbers of messages that were deleted one by one. Some may have been told before. */
  readonly deleted: readonly number[];
  /** What you have from this number on was lost with its cluster, and the stream goes on there; 0: nothing was. */
  readonly rewoundTo: number;
}

export interface Messages<T> {
  readonly messages: readonly Message<T>[];
  readonly gone: Gone | undefined;
  /** Where to go on after these. */
  readonly next: string;
}

export interface ReadOptions {
  /** `next` of an earlier answer, or the number of a message; the first one by default. `now`: only what comes from now on. */
  readonly from?: string | number | undefined;
  readonly signal?: AbortSignal;
}

interface Page<T> extends Omit<Messages<T>, 'next'> {
  readonly position: string;
  readonly isAtEnd: boolean;
  readonly isClosed: boolean;
  readonly isJson: boolean;
}

/** Followers wait for as long as it takes, and a long poll waits 15 s for messages. */
const following = { endMs: Infinity, silenceMs: 25_000 };
/** For followers that may not keep a connection. */
const askEveryMs = 500;

/** Ends at the end of the stream, or with `isLive` when it is closed. */
export async function* pages<T>(
  transport: Transport,
  path: string,
  { from = 0, signal }: ReadOptions,
  isLive: boolean,
): AsyncGenerator<Messages<T>> {
  for (let next = String(from); ;) {
    // A long poll from a number is answered at once, and unlike a read it tells when the number lies beyond the end.
    const isLongPoll = isLive && (/^\d+$/.test(next) || mayWait(transport.maxWaiting));
    const query = `position=${encodeURIComponent(next)}${isLongPoll ? '&live=long-poll' : ''}`;
    const endWait = isLongPoll ? beginWait() : undefined;
    const page = await readPage<T>(transport, `${path}?${query}`, signal, isLive).finally(endWait);
    if (page === undefined) return;
    if (!page.isJson) throw new UsageError('the messages of this stream are not JSON');
    const { messages, gone } = page;
    next = page.position;
    if (messages.length > 0 || gone !== undefined) yield { messages, gone, next };
    if (page.isAtEnd && (!isLive || page.isClosed)) return;
    if (page.isAtEnd && !isLongPoll) await sleep(askEveryMs, signal);
  }
}

/** Returns undefined when the signal has come. */
async function readPage<T>(
  transport: Transport,
  path: string,
  signal: AbortSignal | undefined,
  isLive: boolean,
): Promise<Page<T> | undefined> {
  try {
    const response = await transport.ask({ method: 'GET', path, isLive: true, signal }, isLive ? following : {});
    return (await response.json()) as Page<T>;
  } catch (error) {
    if (signal?.aborted === true) return undefined;
    throw error;
  }
}
