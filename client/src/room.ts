// SPDX-License-Identifier: Apache-2.0
// Rooms: ephemeral publish/subscribe over the live port. A subscription fails over like a watch, but cannot resume, so it
// reports each reconnection as `interrupted`.
import { forwardAbort, sleep } from './abort.ts';
import type { CallToken } from './call-token.ts';
import { ShortlinkError, UsageError } from './errors.ts';
import { readEvents } from './event-reader.ts';
import type { ServerEvent } from './event-reader.ts';
import { pauseMs, Transport } from './transport.ts';
import type { ConnectOptions } from './transport.ts';
import { beginWait } from './waiting.ts';

export type RoomEvent<T> =
  | { readonly type: 'message'; readonly room: string; readonly value: T }
  /** A message that is not JSON. `dataBase64` replaces `data` if it is not UTF-8 either. */
  | { readonly type: 'raw'; readonly room: string; readonly data?: string; readonly dataBase64?: string }
  | { readonly type: 'joined' | 'left'; readonly room: string; readonly member: string }
  /**
   * `subscribed` is the first event. `interrupted` means that events may have been lost, so reload any state derived from
   * them. `isComplete` is false while a node is unreachable; another `interrupted` follows when that ends.
   */
  | { readonly type: 'subscribed' | 'interrupted'; readonly isComplete: boolean };

export interface RoomEventOptions {
  /** Lists the subscriber under this name, and announces it with `joined` and `left`. */
  readonly member?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface SubscribeOptions extends RoomEventOptions {
  readonly rooms?: readonly string[];
  /** Glob patterns, such as `chat.*`. */
  readonly patterns?: readonly string[];
}

export interface RoomMembers {
  readonly members: readonly string[];
  /** Includes subscribers without a member name. */
  readonly subscribers: number;
  /** False if a node is unreachable, or if the list was truncated. */
  readonly isComplete: boolean;
}

const roomsPath = '/api/v1/rooms';
/** Nodes send a heartbeat every 5 s, so a connection that is silent for this long is dead. */
const silenceMs = 20_000;

export class Room<T> {
  readonly #transport: Transport;
  readonly #options: ConnectOptions;
  readonly #name: string;
  readonly #query: string;

  constructor(transport: Transport, options: ConnectOptions, name: string) {
    this.#transport = transport;
    this.#options = options;
    this.#name = name;
    this.#query = new URLSearchParams({ room: name }).toString();
  }

  /**
   * Sends a value as JSON to the current subscribers, and resolves with their number. It is retried only if it was certainly
   * not published, so it is never delivered twice.
   */
  async publish(value: T): Promise<number> {
    const body = JSON.stringify(value) as string | undefined;
    if (body === undefined) throw new UsageError('publish: the value cannot be represented as JSON');
    const path = `${roomsPath}/messages?${this.#query}`;
    const response = await this.#transport.ask({ method: 'POST', path, body, isLive: true, isAtMostOnce: true });
    return ((await response.json()) as { subscribers: number }).subscribers;
  }

  /** Yields the room's events until aborted. */
  events(options: RoomEventOptions = {}): AsyncGenerator<RoomEvent<T>> {
    return subscribe(new Transport(this.#options, this.#transport.turn), { ...options, rooms: [this.#name] });
  }

  async members(): Promise<RoomMembers> {
    const path = `${roomsPath}/members?${this.#query}`;
    return (await (await this.#transport.ask({ method: 'GET', path, isLive: true })).json()) as RoomMembers;
  }
}

/** Runs until the signal is aborted or a non-retryable error occurs, such as a revoked token. */
export async function* subscribe<T>(transport: Transport, options: SubscribeOptions): AsyncGenerator<RoomEvent<T>> {
  const { rooms = [], patterns = [], member, signal } = options;
  const query = new URLSearchParams(member === undefined ? {} : { member });
  for (const room of rooms) query.append('room', room);
  for (const pattern of patterns) query.append('pattern', pattern);
  const path = `${roomsPath}/events?${query}`;
  const token = transport.newToken();
  let hasSubscribed = false;
  for (let attempt = 0; signal?.aborted !== true; attempt++) {
    let retryMs = 0;
    try {
      for await (const sent of connection(transport, token, { path, signal, onRetry: (ms) => void (retryMs = ms) })) {
        const event = eventOf<T>(sent);
        token.accepted();
        attempt = 0;
        yield hasSubscribed && event.type === 'subscribed' ? { ...event, type: 'interrupted' } : event;
        hasSubscribed = true;
      }
    } catch (error) {
      token.failed(error);
      if (options.signal?.aborted !== true) transport.reportRetry(error);
      if (error instanceof ShortlinkError) retryMs = error.retryAfterMs ?? 0;
    }
    await sleep(transport.leave(retryMs) + pauseMs(attempt), signal);
  }
}

interface Connection {
  readonly path: string;
  readonly signal: AbortSignal | undefined;
  readonly onRetry: (ms: number) => void;
}

async function* connection(
  transport: Transport,
  token: CallToken,
  { path, signal, onRetry }: Connection,
): AsyncGenerator<ServerEvent> {
  const silence = new AbortController();
  silence.signal.addEventListener('abort', beginWait());
  const release = forwardAbort(signal, silence);
  let timer: ReturnType<typeof setTimeout> | undefined;
  const restartTimer = (): void => {
    clearTimeout(timer);
    timer = setTimeout(() => silence.abort(), silenceMs);
  };
  restartTimer();
  try {
    const { body } = await transport.send({ method: 'GET', path, isLive: true, signal: silence.signal }, token);
    if (body === null) return;
    for await (const event of readEvents(body, onRetry, restartTimer)) {
      if (signal?.aborted === true) return;
      // The timer does not run while the caller processes the event.
      clearTimeout(timer);
      yield event;
      restartTimer();
    }
  } finally {
    clearTimeout(timer);
    release();
    silence.abort();
  }
}

function eventOf<T>({ name, data }: ServerEvent): RoomEvent<T> {
  const fields = JSON.parse(data) as { readonly room: string; readonly data?: string };
  if (name !== 'message') return { type: name, ...fields } as RoomEvent<T>;
  try {
    return { type: 'message', room: fields.room, value: JSON.parse(fields.data ?? '') as T };
  } catch {
    return { type: 'raw', ...fields };
  }
}
