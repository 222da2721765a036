// SPDX-License-Identifier: Apache-2.0
import type { CallToken } from './call-token.ts';
import { ShortlinkError } from './errors.ts';
import { readEvents } from './event-reader.ts';
import type { ServerEvent } from './event-reader.ts';
import type { Link } from './links.ts';
import { forwardAbort, pauseMs, sleep } from './transport.ts';
import type { Transport } from './transport.ts';
import { beginWait } from './waiting.ts';

/** How far a stream has come. */
export interface StreamState {
  readonly firstNumber: number;
  readonly nextNumber: number;
  readonly isClosed: boolean;
  /** When the stream ends unless a use prolongs it, as in RFC 3339; missing: never. */
  readonly expiresAt?: string;
}

/** How a link, key or stream is now. */
export type Change = { readonly revision: number } & (
  | { readonly kind: 'link'; readonly id: string; readonly value: Link }
  | { readonly kind: 'key'; readonly id: string; readonly value: string }
  /** A key or value that is no text. */
  | { readonly kind: 'key'; readonly idBase64?: string; readonly id?: string; readonly valueBase64?: string }
  | { readonly kind: 'stream'; readonly id: string; readonly value: StreamState }
  | { readonly kind: 'link' | 'key' | 'stream'; readonly id: string; readonly deleted: true }
);

export interface Changes {
  /** Forget everything that was told before: the changes that follow are all there is. */
  readonly isReset: boolean;
  readonly changes: readonly Change[];
  /**
   * With these changes you have exactly the state at this moment. Keep it to go on from there another time. Undefined when changes come in
   * parts: there are many, a shard is down, or the connection has ended.
   */
  readonly mark: string | undefined;
}

export interface WatchOptions {
  /** Codes of links, or all links of one or more creators, or both. */
  readonly links?:
    | readonly string[]
    | { readonly creator: string | readonly string[]; readonly codes?: readonly string[] };
  readonly keys?: readonly string[];
  /** All keys that begin with one of these texts. */
  readonly prefixes?: readonly string[];
  /** Names of streams, or patterns such as `news.*`. */
  readonly streams?: readonly string[];
  /** A mark of an earlier watch of the same things. */
  readonly from?: string | undefined;
  readonly signal?: AbortSignal;
}

/** Marks come every 5 s, so a connection that is silent for longer is dead. */
const silenceMs = 20_000;
const partSize = 1000;
/** A change waits this long for its mark, and is then told without one. */
const partMs = 200;

/**
 * Tells how links, keys and streams are, and then each change. It goes on for ever, through other nodes when one fails, until the signal
 * ends it or the token has no right any more.
 */
export async function* watch(transport: Transport, options: WatchOptions): AsyncGenerator<Changes> {
  const { links = [], keys = [], prefixes = [], streams = [], signal } = options;
  const { codes = [], creator } = 'creator' in links ? links : { codes: links, creator: [] };
  const query = new URLSearchParams();
  const watched = { code: codes, key: keys, prefix: prefixes, creatorId: [creator].flat(), stream: streams };
  for (const [name, values] of Object.entries(watched)) for (const value of values) query.append(name, value);
  const path = `/api/v1/watch?${query}`;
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
      if (error instanceof ShortlinkError) retryMs = error.retryAfterMs ?? 0;
    }
    await sleep(transport.leave(retryMs) + pauseMs(attempt), signal);
  }
}

interface Told {
  readonly changes: Changes;
  /** Where to go on once the changes were taken. */
  readonly from: string | undefined;
}

interface Wish {
  readonly path: string;
  readonly from: string | undefined;
  readonly signal: AbortSignal | undefined;
  readonly onRetry: (ms: number) => void;
}

/** One connection, until it ends. */
async function* connection(transport: Transport, token: CallToken, wish: Wish): AsyncGenerator<Told> {
  const { path, from, signal, onRetry } = wish;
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
      yield toldBy(part);
      // Not while the program works on the changes.
      timer = setTimeout(() => silence.abort(), silenceMs);
    }
  } finally {
    clearTimeout(timer);
    release();
    silence.abort();
  }
}

/** A part ends with a mark, when it is full, `partMs` after its first event, or with the connection, however that ends. */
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

function toldBy(part: readonly ServerEvent[]): Told {
  const reset = part.findLastIndex(({ name }) => name === 'reset');
  const changes = part
    .filter(({ name }, i) => i > reset && name === 'change')
    .map(({ data }) => JSON.parse(data) as Change);
  const last = part.at(-1);
  const mark = last?.name === 'mark' ? last.id : undefined;
  return { changes: { isReset: reset >= 0, changes, mark }, from: last?.id === '' ? undefined : last?.id };
}
