// SPDX-License-Identifier: Apache-2.0
import type { CallToken } from './call-token.ts';
import { readEvents } from './event-reader.ts';
import type { Link } from './links.ts';
import { pauseMs, sleep } from './transport.ts';
import type { Transport } from './transport.ts';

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
   * With these changes you have exactly the state at this moment. Keep it to go on from there another time. Undefined when there are so many
   * changes that they come in parts.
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
/** Changes that go on are told after this time, also when there is no mark yet. */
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
    const { turn } = transport;
    try {
      for await (const event of connection(transport, token, { path, from, signal })) {
        from = event.from ?? from;
        token.accepted();
        attempt = 0;
        if (event.changes.isReset || event.changes.changes.length > 0 || event.changes.mark !== undefined)
          yield event.changes;
      }
    } catch (error) {
      token.failed(error);
    }
    transport.change(turn);
    await sleep(pauseMs(attempt), signal);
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
}

/** One connection, until it ends. */
async function* connection(transport: Transport, token: CallToken, { path, from, signal }: Wish): AsyncGenerator<Told> {
  const silence = new AbortController();
  const signals = [silence.signal, ...(signal === undefined ? [] : [signal])];
  const headers: Record<string, string> = from === undefined ? {} : { 'last-event-id': from };
  let timer = setTimeout(() => silence.abort(), silenceMs);
  try {
    const request = { method: 'GET', path, headers, isLive: true, signal: AbortSignal.any(signals) };
    const response = await transport.send(request, token);
    if (response.body === null) return;
    let changes: Change[] = [];
    let isReset = false;
    let toldMs = Date.now();
    for await (const { name, data, id } of readEvents(response.body)) {
      clearTimeout(timer);
      if (name === 'reset') {
        changes = [];
        isReset = true;
      } else if (name === 'change') changes.push(JSON.parse(data) as Change);
      if (name === 'mark' || changes.length >= partSize || Date.now() - toldMs > partMs) {
        const mark = name === 'mark' ? id : undefined;
        yield { changes: { isReset, changes, mark }, from: id === '' ? undefined : id };
        changes = [];
        isReset = false;
        toldMs = Date.now();
      }
      // Not while the program works on the changes.
      timer = setTimeout(() => silence.abort(), silenceMs);
    }
  } finally {
    clearTimeout(timer);
    silence.abort();
  }
}
