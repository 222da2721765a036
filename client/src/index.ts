// SPDX-License-Identifier: Apache-2.0
// The client of a Shortlink cluster for browsers and Node.js: links, keys, watches and streams.
import { change } from './changes.ts';
import type { Changed, Part } from './changes.ts';
import { Keys } from './keys.ts';
import { Links } from './links.ts';
import { Producer } from './producer.ts';
import { Stream } from './stream.ts';
import { denyToken, issueToken } from './tokens.ts';
import type { NewToken, SignedToken } from './tokens.ts';
import { Transport } from './transport.ts';
import type { ConnectOptions } from './transport.ts';
import { watch } from './watch.ts';
import type { Changes, WatchOptions } from './watch.ts';

export { ShortlinkError } from './errors.ts';
export type { Append, Changed, Numbers, Part, Written } from './changes.ts';
export type { IfRevision, Link, LinkChanges, Links, NewLink } from './links.ts';
export type { Key, Keys } from './keys.ts';
export type { AppendOptions, Kept, Stream } from './stream.ts';
export type { Gone, Message, Messages, ReadOptions } from './stream-pages.ts';
export type { Change, Changes, StreamState, WatchOptions } from './watch.ts';
export { renewedToken } from './tokens.ts';
export type { NewToken, SignedToken } from './tokens.ts';
export type { ConnectOptions } from './transport.ts';

export interface Shortlink {
  readonly links: Links;
  readonly keys: Keys;
  /**
   * Makes all changes or none, in their order. Link `hello`, key `hello` and the streams with `{hello}` in their names can be changed together.
   */
  change<const Parts extends readonly Part[]>(parts: Parts): Promise<Changed<Parts>>;
  /** Tells how links, keys and streams are, and then each change, for ever. */
  watch(options: WatchOptions): AsyncGenerator<Changes>;
  /** A stream of JSON values, which the first append creates. */
  stream<T>(name: string): Stream<T>;
  /** Gets a token that ends by itself, for a browser. */
  issueToken(wish: NewToken): Promise<SignedToken>;
  /** Ends a signed token now, with its watches. For its issuer, an admin, or the token itself. */
  denyToken(id: string): Promise<void>;
}

/** Connects with nothing yet: each call finds a node that answers. */
export function connect(options: ConnectOptions): Shortlink {
  const transport = new Transport(options);
  const producer = new Producer();
  return {
    links: new Links(transport),
    keys: new Keys(transport),
    change: async (parts) => change(transport, parts),
    // A watch changes nodes at its own pace.
    watch: (watched) => watch(new Transport(options, transport.turn), watched),
    stream: <T>(name: string) => new Stream<T>(transport, producer, name),
    issueToken: async (wish) => issueToken(transport, wish),
    denyToken: async (id) => denyToken(transport, id),
  };
}
