// SPDX-License-Identifier: Apache-2.0
// Implements `watch()` over server-sent events. The node sends the current state and then each change, with a bookmark
// (`mark`) whenever the state is consistent. Events are batched up to the next bookmark. When the connection fails or
// goes silent, the watch reconnects to the next node and resumes from the last event ID, which is valid on every node.
import { forwardAbort, sleep } from './abort.ts';
import { watchPath } from './addresses.ts';
import type { CallToken } from './call-token.ts';
import { ShortlinkError } from './errors.ts';
import { readEvents } from './event-reader.ts';
import type { ServerEvent } from './event-reader.ts';
import type { Link } from './links.ts';
import { pauseMs } from './transport.ts';
import type { Transport } from './transport.ts';
import { beginWait } from './waiting.ts';

/** The range of message numbers in a stream, and its status. */
export interface StreamState {
  readonly firstNumber: number;
  readonly nextNumber: number;
  readonly isClosed: boolean;
  /** When the stream expires unless its TTL is refreshed (RFC 3339). Absent if it never expires. */
  readonly expiresAt?: string;
}

/** The current state of a link, key or stream. Test for a deletion with `'deleted' in change`, which narrows the type. */
export type Change = { readonly revision: number } & (
  | { readonly kind: 'link'; readonly id: string; readonly value: Link }
  | { readonly kind: 'key'; readonly id: string; readonly value: string }
  /** A key or value that is not valid UTF-8. `idBase64` then replaces `id`, and `valueBase64` replaces `value`. */
  | {
      readonly kind: 'key';
      readonly idBase64?: string;
      readonly id?: string;
      readonly valueBase64?: string;
    }
  | { readonly kind: 'stream'; readonly id: string; readonly value: StreamState }
  | { readonly kind: 'link' | 'key' | 'stream'; readonly id: string; readonly deleted: true }
);

export interface Changes {
  /** Discard your copy before applying these changes: the full state is being sent again. */
  readonly isReset: boolean;
  readonly changes: readonly Change[];
  /**
   * A bookmark: after these changes, your copy is consistent. Pass it as `from` to resume later. Undefined for a
   * partial batch, which occurs when there are many changes, a shard is down or the connection closed.
   */
  readonly mark: string | undefined;
}

export interface WatchOptions {
  /** Link codes, all links of one or more creators, or both. */
  readonly links?:
    | readonly string[]
    | { readonly creator: string | readonly string[]; readonly codes?: readonly string[] };
  readonly keys?: readonly string[];
  /** Key prefixes. */
  readonly prefixes?: readonly string[];
  /** Names of streams, or patterns such as `news.*`. */
  readonly streams?: readonly string[];
  /** The `mark` of an earlier watch on the same items, or `now` for changes only. */
  readonly from?: string | undefined;
  readonly signal?: AbortSignal;
}

/** Nodes send a bookmark every 5 s, so a connection that is silent for this long is dead. */
const silenceMs = 20_000;
const partSize = 1000;
/** How long a change waits for a bookmark before it is yielded without one. */
const partMs = 200;

/** Runs until the signal is aborted or a non-retryable error occurs, such as a revoked token. */
export async function* watch(transport: Transport, options: WatchOptions): AsyncGenerator<Changes> {
  const { links = [], keys = [], prefixes = [], streams = [], signal } = options;
  const { codes = [], creator } = 'creator' in links ? links : { codes: links, creator: [] };
  const query = new URLSearchParams();
  const watched = { code: codes, key: keys, prefix: prefixes, creatorId: [creator].flat(), stream: streams };
  for (const [name, values] of Object.entries(watched)) for (const value of values) query.append(name, value);
  const path = `${watchPath}?${query}`;
  const token = transport.newToken();
  let from = options.from;
  for (let attempt = 0; signal?.aborted !== true; attempt++) {
    let retryMs = 0;
    const onRetry = (ms: number): void => void (retryMs = ms);
    try {
      for await (const event of connection(transport, token, { path, from, signal, onRetry })) {
        from = event.from ?? from;
        token.accepted();
        attempt = 0;
        if (event.changes.isReset || event.changes.changes.length > 0 || event.changes.mark !== undefined)
          yield event.changes;
      }
    } catch (error) {
      token.failed(error);
      if (options.signal?.aborted !== true) transport.reportRetry(error);
      if (error instanceof ShortlinkError) retryMs = error.retryAfterMs ?? 0;
    }
    await sleep(transport.leave(retryMs) + pauseMs(attempt), signal);
  }
}

interface Batch {
  readonly changes: Changes;
  /** Where to resume after these changes. */
  readonly from: string | undefined;
}

interface Subscription {
  readonly path: string;
  readonly from: string | undefined;
  readonly signal: AbortSignal | undefined;
  readonly onRetry: (ms: number) => void;
}

/** Yields the batches of a single connection. */
async function* connection(transport: Transport, token: CallToken, subscription: Subscription): AsyncGenerator<Batch> {
  const { path, from, signal, onRetry } = subscription;
  const silence = new AbortController();
  silence.signal.addEventListener('abort', beginWait());
  const release = forwardAbort(signal, silence);
  const headers: Record<string, string> = from === undefined ? {} : { 'last-event-id': from };
  let timer = setTimeout(() => silence.abort(), silenceMs);
  try {
    const response = await transport.send(
      { method: 'GET', path, headers, isLive: true, signal: silence.signal },
      token,
    );
    if (response.body === null) return;
    for await (const part of parts(readEvents(response.body, onRetry))) {
      if (signal?.aborted === true) return;
      clearTimeout(timer);
      yield batchOf(part);
      // The timer does not run while the caller processes the changes.
      timer = setTimeout(() => silence.abort(), silenceMs);
    }
  } finally {
    clearTimeout(timer);
    release();
    silence.abort();
  }
}

/** A batch ends at a bookmark, when it is full, `partMs` after its first event, or when the connection closes. */
async function* parts(events: AsyncGenerator<ServerEvent, void>): AsyncGenerator<readonly ServerEvent[]> {
  const read = async () => (await events.next().catch(() => {}))?.value;
  let next = read();
  while ((await next) !== undefined) {
    const part: ServerEvent[] = [];
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise<void>((resolve) => void (timer = setTimeout(resolve, partMs)));
    while (part.length < partSize && part.at(-1)?.name !== 'mark') {
      const event = await Promise.race([next, late]);
      if (event === undefined) break;
      part.push(event);
      next = read();
    }
    clearTimeout(timer);
    yield part;
  }
}

function batchOf(part: readonly ServerEvent[]): Batch {
  const reset = part.findLastIndex(({ name }) => name === 'reset');
  const changes = part
    .filter(({ name }, i) => i > reset && name === 'change')
    .map(({ data }) => JSON.parse(data) as Change);
  const last = part.at(-1);
  const mark = last?.name === 'mark' ? last.id : undefined;
  return { changes: { isReset: reset >= 0, changes, mark }, from: last?.id === '' ? undefined : last?.id };
}
