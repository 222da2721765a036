// SPDX-License-Identifier: Apache-2.0
// The Shortlink client for browsers and Node.js: links, keys, watches and streams.
import type { AckOption } from './api-route.ts';
import type * as Api from './api.gen.ts';
import { Cache } from './cache.ts';
import { change } from './changes.ts';
import type { Changed, Part } from './changes.ts';
import { Keys } from './keys.ts';
import { Links } from './links.ts';
import { Producer } from './producer.ts';
import { Room, subscribe } from './room.ts';
import type { RoomEvent, SubscribeOptions } from './room.ts';
import { Stream } from './stream.ts';
import type { NewToken, SignedToken } from './tokens.ts';
import { Topic } from './topic.ts';
import { Transport } from './transport.ts';
import type { ConnectOptions } from './transport.ts';
import { watch } from './watch.ts';
import type { Changes, WatchOptions } from './watch.ts';

export { ShortlinkError } from './errors.ts';
export type { AckOption, Api };
export type { Cache, CacheRange, CacheSetOptions } from './cache.ts';
export type { Append, Changed, Numbers, Part, Written } from './changes.ts';
export type { IfRevision, Link, LinkChanges, Links, NewLink } from './links.ts';
export type { ConsumeOptions } from './consumer.ts';
export type { PartitionMessages, Topic, TopicAppendOptions } from './topic.ts';
export type { Key, Keys } from './keys.ts';
export type { Room, RoomEvent, RoomEventOptions, RoomMembers, SubscribeOptions } from './room.ts';
export type { AppendOptions, Kept, Stream } from './stream.ts';
export type { FollowOptions, Gone, Message, Messages, ReadOptions } from './stream-pages.ts';
export type { Change, Changes, StreamState, WatchOptions } from './watch.ts';
export { renewedToken } from './tokens.ts';
export type { NewToken, SignedToken } from './tokens.ts';
export type { ConnectOptions } from './transport.ts';

export interface Shortlink {
  /** One method per HTTP operation, named by its operation ID. */
  readonly api: Api.Methods;
  readonly links: Links;
  readonly keys: Keys;
  /** Returns a handle for a cache that an administrator has created. */
  cache(name: string): Cache;
  /**
   * Applies the operations in order as one transaction. The link `hello`, the key `hello` and streams with `{hello}` in
   * their names are always on the same shard, so they can be combined.
   */
  change<const Parts extends readonly Part[]>(parts: Parts, options?: AckOption): Promise<Changed<Parts>>;
  /** Yields the current state of links, keys and streams, and then their changes, until aborted. */
  watch(options: WatchOptions): AsyncGenerator<Changes>;
  /** Returns a handle for a JSON stream. The first append creates the stream. */
  stream<T>(name: string): Stream<T>;
  /** Returns a handle for a partitioned JSON stream with consumer groups. */
  topic<T>(name: string): Topic<T>;
  /** Returns a handle for a room with JSON messages. Rooms need no creation. */
  room<T>(name: string): Room<T>;
  /** Yields the events of several rooms and patterns over one connection, until aborted. */
  subscribe<T>(options: SubscribeOptions): AsyncGenerator<RoomEvent<T>>;
  /** Issues a short-lived signed token, typically for a browser. */
  issueToken(request: NewToken): Promise<SignedToken>;
  /** Revokes a signed token and closes its subscriptions. Allowed for its issuer, an admin or the token itself. */
  denyToken(id: string): Promise<void>;
}

/** Creates a client. It connects lazily. @throws TypeError if a URL is invalid */
export function connect(options: ConnectOptions): Shortlink {
  const transport = new Transport(options);
  const producer = new Producer();
  const { api } = transport;
  return {
    api,
    links: new Links(api),
    keys: new Keys(api),
    cache: (name) => new Cache(api, name),
    change: async (parts, { ack } = {}) => change(api, parts, ack),
    // A watch fails over independently of other calls.
    watch: (watched) => watch(new Transport(options, transport.turn), watched),
    stream: <T>(name: string) => new Stream<T>(transport, producer, name),
    topic: <T>(name: string) => new Topic<T>(transport, name),
    room: <T>(name: string) => new Room<T>(transport, options, name),
    subscribe: <T>(wanted: SubscribeOptions) => subscribe<T>(new Transport(options, transport.turn), wanted),
    issueToken: async (request) => (await api.issueToken({ body: request })) as SignedToken,
    denyToken: async (id) => api.denyToken({ id }),
  };
}
