// SPDX-License-Identifier: Apache-2.0
// Reads a stream page by page. Each page ends with a position that is valid on every node, so a consumer can fail over
// without gaps or duplicates. At the end of the stream it long-polls, or polls if connections are scarce.
import { sleep } from './abort.ts';
import { isStreamNotFound, UsageError } from './errors.ts';
import type { Transport } from './transport.ts';
import { beginWait, mayWait } from './waiting.ts';

/** A message with its number and append time. */
export interface Message<T> {
  readonly number: number;
  readonly time: string;
  readonly value: T;
}

/** Messages that were removed since the previous page. */
export interface Gone {
  /** All messages before this number were trimmed. 0 if nothing new was trimmed. */
  readonly deletedBefore: number;
  /** Some messages were trimmed before this consumer received them. */
  readonly areSomeMissed: boolean;
  /** Individually deleted messages. A number may be reported more than once. */
  readonly deleted: readonly number[];
  /** Messages from this number onward were lost in a restore, and the stream resumes there. 0 if none were lost. */
  readonly rewoundTo: number;
}

export interface Messages<T> {
  readonly messages: readonly Message<T>[];
  readonly gone: Gone | undefined;
  /** Pass this as `from` to resume after these messages. */
  readonly next: string;
}

export interface ReadOptions {
  /** The `next` of an earlier page, a message number, or `now` for new messages only. Defaults to the beginning. */
  readonly from?: string | number | undefined;
  readonly signal?: AbortSignal;
}

export interface FollowOptions extends ReadOptions {
  /** If the stream does not exist yet, wait for it instead of throwing a 404 error. */
  readonly waitForCreation?: boolean | undefined;
}

interface Page<T> extends Omit<Messages<T>, 'next'> {
  readonly position: string;
  readonly isAtEnd: boolean;
  readonly isClosed: boolean;
  readonly isJson: boolean;
}

/** Consumers retry indefinitely. The silence limit must exceed the node's 15 s long-poll timeout. */
const following = { endMs: Infinity, silenceMs: 25_000 };
/** For consumers that cannot long-poll. */
const pollIntervalMs = 500;

/** Stops at the end of the stream or, with `isLive`, when the stream is closed. */
export async function* pages<T>(
  transport: Transport,
  path: string,
  { from = 0, signal, waitForCreation = false }: FollowOptions,
  isLive: boolean,
): AsyncGenerator<Messages<T>> {
  for (let next = String(from); ;) {
    // A long poll from a number returns immediately and, unlike a plain read, reports a number past the end.
    const isLongPoll = isLive && (/^\d+$/.test(next) || mayWait(transport.maxWaiting));
    const query = `position=${encodeURIComponent(next)}${isLongPoll ? '&live=long-poll' : ''}`;
    const endWait = isLongPoll ? beginWait() : undefined;
    let page: Page<T> | undefined;
    try {
      page = await readPage<T>(transport, `${path}?${query}`, signal, isLive).finally(endWait);
    } catch (error) {
      // A position proves that the stream existed, so it has been deleted.
      if (!waitForCreation || !isStreamNotFound(error) || !/^(?:\d+|now)$/.test(next)) throw error;
      // Every message of a stream that is created later is new.
      if (next === 'now') next = '0';
      await sleep(pollIntervalMs, signal);
      continue;
    }
    if (page === undefined) return;
    if (!page.isJson) throw new UsageError(`the messages of ${path} are not JSON; read this stream over HTTP or gRPC`);
    const { messages, gone } = page;
    next = page.position;
    if (messages.length > 0 || gone !== undefined) yield { messages, gone, next };
    if (page.isAtEnd && (!isLive || page.isClosed)) return;
    if (page.isAtEnd && !isLongPoll) await sleep(pollIntervalMs, signal);
  }
}

/** Returns undefined if the signal was aborted. */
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
