// SPDX-License-Identifier: Apache-2.0
// Lets listeners on other threads use the room hub of the main thread. Each such thread acknowledges the events that it
// has processed. If the thread falls too far behind, the bridge drops events. Once the thread has caught up, the
// affected subscribers receive `interrupted`.
import { Caller, replyTo } from '../../engine/client/calls.ts';
import type { Call, Reply } from '../../engine/client/calls.ts';
import { BatchingPoster } from '../../engine/client/channel.ts';
import type { Channel } from '../../engine/client/channel.ts';
import { compact } from '../../engine/client/engine-server.ts';
import { callWithin } from '../../ports/deadline.ts';
import type {
  CensusQuery,
  MemberList,
  Publication,
  RoomEvent,
  Rooms,
  RoomsObserver,
  SubscribeRequest,
} from '../../ports/rooms.ts';
import { sizeOfEvent } from '../../services/data/rooms/event-queue.ts';
import { callTime, soon } from '../shared/port-channel.ts';

/** The hub's methods. A subscription's events carry the `id` that the subscribing thread chose. */
interface Hub extends Pick<Rooms, 'publish' | 'members' | 'census'> {
  subscribe(id: number, request: SubscribeRequest): Promise<void>;
}

export type ToHub =
  | { readonly type: 'call'; readonly call: Call }
  | { readonly type: 'unsubscribe'; readonly id: number }
  | { readonly type: 'processed'; readonly bytes: number };

export type FromHub =
  | { readonly type: 'reply'; readonly reply: Reply }
  /** An event and all subscriptions that receive it, so that the event is copied between threads only once. */
  | { readonly type: 'event'; readonly ids: number[]; readonly event: RoomEvent };

/** The bytes that each recipient adds to an event's size. */
const recipientBytes = 32;
const callLimit = { name: 'room', maxPending: 50_000 };

interface RemoteSubscription {
  unsubscribe: () => void;
  isComplete: boolean;
}

export interface RoomsServerOptions {
  readonly rooms: Rooms;
  readonly observer: RoomsObserver;
  /** Subscriptions are interrupted while more than this waits for the other thread. */
  readonly unprocessedMaxBytes: number;
  readonly onError: (error: unknown) => void;
}

/** Serves the calls of one other thread. */
export function serveRooms(channel: Channel<FromHub, ToHub>, options: RoomsServerOptions): void {
  const server = new RoomsServer(channel, options);
  channel.onBatch((batch) => {
    for (const message of batch) server.handle(message);
  });
}

class RoomsServer {
  readonly #options: RoomsServerOptions;
  readonly #poster: BatchingPoster<FromHub>;
  readonly #hub: Hub;
  readonly #subscriptions = new Map<number, RemoteSubscription>();
  readonly #interrupted = new Set<number>();
  /** The last message in the batch that has not been posted yet. Undefined unless that message is an event. */
  #last: Extract<FromHub, { type: 'event' }> | undefined;
  #unprocessedBytes = 0;

  constructor(channel: Channel<FromHub, ToHub>, options: RoomsServerOptions) {
    this.#options = options;
    const post = (batch: readonly FromHub[]): void => {
      this.#last = undefined;
      channel.post(batch);
    };
    this.#poster = new BatchingPoster({ post }, soon);
    const { rooms } = options;
    this.#hub = {
      publish: async (messages) => rooms.publish(messages),
      members: async (room, timeoutMs) => rooms.members(room, timeoutMs),
      census: async (query) => rooms.census(query),
      subscribe: async (id, request) => this.#subscribe(id, request),
    };
  }

  handle(message: ToHub): void {
    if (message.type === 'processed') return this.#onProcessed(message.bytes);
    if (message.type === 'unsubscribe') {
      this.#subscriptions.get(message.id)?.unsubscribe();
      this.#subscriptions.delete(message.id);
      this.#interrupted.delete(message.id);
      return undefined;
    }
    return void replyTo(this.#hub, message.call, { ...callTime, onError: this.#options.onError }).then((reply) =>
      this.#poster.post({ type: 'reply', reply }),
    );
  }

  async #subscribe(id: number, request: SubscribeRequest): Promise<void> {
    const subscription: RemoteSubscription = { unsubscribe: () => {}, isComplete: true };
    subscription.unsubscribe = await this.#options.rooms.subscribe(request, (event) => {
      if ('isComplete' in event) subscription.isComplete = event.isComplete;
      const isCongested = this.#interrupted.size > 0 || this.#unprocessedBytes > this.#options.unprocessedMaxBytes;
      if (isCongested && event.type !== 'subscribed') this.#interrupted.add(id);
      else this.#postEvent(id, event);
    });
    this.#subscriptions.set(id, subscription);
  }

  #postEvent(id: number, event: RoomEvent): void {
    this.#unprocessedBytes += recipientBytes;
    if (this.#last?.event === event) return void this.#last.ids.push(id);
    this.#last = { type: 'event', ids: [id], event };
    this.#unprocessedBytes += sizeOfEvent(event);
    return this.#poster.post(this.#last);
  }

  #onProcessed(bytes: number): void {
    this.#unprocessedBytes -= bytes;
    if (this.#interrupted.size === 0 || this.#unprocessedBytes > this.#options.unprocessedMaxBytes / 2) return;
    this.#options.observer.countInterruptions('subscriberQueue', this.#interrupted.size);
    for (const id of this.#interrupted)
      this.#postEvent(id, { type: 'interrupted', isComplete: this.#subscriptions.get(id)?.isComplete ?? false });
    this.#interrupted.clear();
  }
}

/** The rooms of this node, for a thread other than the main thread. */
export class RemoteRooms implements Rooms {
  readonly #poster: BatchingPoster<ToHub>;
  readonly #caller = new Caller<Hub>((call) => this.#poster.post({ type: 'call', call }), {
    ...callLimit,
    ...callTime,
  });
  readonly #listeners = new Map<number, (event: RoomEvent) => void>();
  #nextId = 1;

  constructor(channel: Channel<ToHub, FromHub>) {
    this.#poster = new BatchingPoster(channel, soon);
    channel.onBatch((batch) => {
      let bytes = 0;
      for (const message of batch) {
        if (message.type === 'reply') {
          this.#caller.onReply(message.reply);
          continue;
        }
        bytes += sizeOfEvent(message.event) + recipientBytes * message.ids.length;
        for (const id of message.ids) this.#listeners.get(id)?.(message.event);
      }
      if (bytes > 0) this.#poster.post({ type: 'processed', bytes });
    });
  }

  async publish(given: readonly Publication[]): Promise<readonly number[]> {
    const messages = given.map(({ room, data }) => ({ room, data: compact(data) }));
    return this.#caller.call('publish', messages);
  }

  async subscribe(request: SubscribeRequest, listener: (event: RoomEvent) => void): Promise<() => void> {
    const id = this.#nextId++;
    this.#listeners.set(id, listener);
    try {
      await this.#caller.call('subscribe', id, request);
    } catch (error) {
      this.#listeners.delete(id);
      throw error;
    }
    return () => {
      if (this.#listeners.delete(id)) this.#poster.post({ type: 'unsubscribe', id });
    };
  }

  async members(room: string, timeoutMs: number): Promise<MemberList> {
    return this.#caller.callBefore(callWithin(callTime.clock, timeoutMs), 'members', room, timeoutMs);
  }

  async census(query: CensusQuery): Promise<ReadonlyMap<string, number>> {
    return this.#caller.call('census', query);
  }
}
