// SPDX-License-Identifier: Apache-2.0
// The publish/subscribe commands. Redis channels are implemented as rooms. Each channel or pattern of a connection is a
// separate subscription, because Redis delivers a message once per matching channel or pattern. RESP cannot report lost
// messages, so the connection is closed if a subscription is interrupted, as Redis does with a subscriber that falls
// behind. Client libraries then subscribe again.
import type { RoomEvent, Rooms, SubscribeRequest } from '../../ports/rooms.ts';
import { wrongArity } from '../../services/data/caches/commands/command.ts';
import { roomPermission, subscriptionPermissions } from '../auth/room-permissions.ts';
import { unknownSubcommand } from './connection-commands.ts';
import type { Reply } from './reply.ts';
import type { RespCommand, RespCommands, RespSession } from './resp-command.ts';

type Args = readonly string[];
type Kind = 'rooms' | 'patterns';

const prefixes = { rooms: '', patterns: 'p' } as const;

export function pubsubCommands(rooms: Rooms): RespCommands {
  const subscribers = new WeakMap<RespSession, Subscriber>();
  const subscriberOf = (session: RespSession): Subscriber => {
    const subscriber = subscribers.get(session) ?? new Subscriber(rooms, session);
    subscribers.set(session, subscriber);
    return subscriber;
  };
  const flags = { whileSubscribed: true, inTransaction: false } as const;
  const subscribe = (kind: Kind): RespCommand => ({
    ...flags,
    arity: -2,
    run: async (session, args) => subscriberOf(session).subscribe(kind, args.slice(1)),
  });
  const unsubscribe = (kind: Kind): RespCommand => ({
    ...flags,
    arity: -1,
    run: (session, args) => subscriberOf(session).unsubscribe(kind, args.slice(1)),
  });
  return {
    subscribe: subscribe('rooms'),
    psubscribe: subscribe('patterns'),
    unsubscribe: unsubscribe('rooms'),
    punsubscribe: unsubscribe('patterns'),
    publish: {
      arity: 3,
      run: async (session, [, room = '', text = '']) => {
        session.require([roomPermission('write', room)]);
        return (await rooms.publish([{ room, data: Buffer.from(text, 'latin1') }]))[0] ?? 0;
      },
    },
    pubsub: { arity: -2, inTransaction: false, run: async (session, args) => pubsub(rooms, session, args) },
  };
}

async function pubsub(rooms: Rooms, session: RespSession, args: Args): Promise<Reply> {
  const [, given = '', ...names] = args;
  const subcommand = given.toLowerCase();
  if (subcommand === 'numsub') {
    session.require(subscriptionPermissions(requestOf('rooms', names)));
    const counts = await rooms.census({ of: 'subscribers', rooms: names });
    return names.flatMap((name) => [name, counts.get(name) ?? 0]);
  }
  if (subcommand !== 'channels' && subcommand !== 'numpat') return unknownSubcommand(args);
  if (names.length > (subcommand === 'channels' ? 1 : 0)) return { error: wrongArity(`pubsub|${subcommand}`) };
  const [pattern = '*'] = names;
  session.require(subscriptionPermissions(requestOf('patterns', [pattern])));
  if (subcommand === 'numpat') return (await rooms.census({ of: 'patterns' })).size;
  return [...(await rooms.census({ of: 'rooms', pattern })).keys()];
}

function requestOf(kind: Kind, names: Args): SubscribeRequest {
  return { rooms: [], patterns: [], [kind]: names };
}

/** The subscriptions of one connection. */
class Subscriber {
  readonly #rooms: Rooms;
  readonly #session: RespSession;
  /** The unsubscribe functions of the acknowledged subscriptions, by name. */
  readonly #open = { rooms: new Map<string, () => void>(), patterns: new Map<string, () => void>() };
  #isClosed = false;

  constructor(rooms: Rooms, session: RespSession) {
    this.#rooms = rooms;
    this.#session = session;
    session.onClose(() => this.#close());
    session.onRecheck(() => {
      const request = { rooms: [...this.#open.rooms.keys()], patterns: [...this.#open.patterns.keys()] };
      session.require(subscriptionPermissions(request));
    });
  }

  /** Subscribes to all names or to none. Events that arrive before the acknowledgement are dropped. */
  async subscribe(kind: Kind, names: Args): Promise<undefined> {
    const open = this.#open[kind];
    const added = [...new Set(names)].filter((name) => !open.has(name));
    this.#session.require(subscriptionPermissions(requestOf(kind, added)));
    const results = await Promise.allSettled(added.map(async (name) => [name, await this.#start(kind, name)] as const));
    const started = new Map(results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : [])));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined || this.#isClosed) for (const end of started.values()) end();
    if (failure !== undefined) throw failure.reason;
    for (const name of this.#isClosed ? [] : names) {
      const end = started.get(name);
      if (end !== undefined) open.set(name, end);
      this.#acknowledge(`${prefixes[kind]}subscribe`, name);
    }
    return undefined;
  }

  unsubscribe(kind: Kind, given: Args): undefined {
    const open = this.#open[kind];
    const names = given.length > 0 ? given : [...open.keys()];
    if (names.length === 0) this.#acknowledge(`${prefixes[kind]}unsubscribe`, null);
    for (const name of names) {
      open.get(name)?.();
      open.delete(name);
      this.#acknowledge(`${prefixes[kind]}unsubscribe`, name);
    }
  }

  /** Resolves when all connected nodes have confirmed the subscription. */
  async #start(kind: Kind, name: string): Promise<() => void> {
    const subscribed = Promise.withResolvers<void>();
    const end = await this.#rooms.subscribe(requestOf(kind, [name]), (event) => {
      if (event.type === 'subscribed') subscribed.resolve();
      else if (this.#open[kind].has(name)) this.#onEvent(kind, name, event);
    });
    await subscribed.promise;
    return end;
  }

  #onEvent(kind: Kind, name: string, event: RoomEvent): void {
    if (event.type === 'interrupted') {
      this.#close();
      this.#session.close();
    } else if (event.type === 'message') {
      const { buffer, byteOffset, length } = event.data;
      const message = [event.room, Buffer.from(buffer, byteOffset, length).toString('latin1')];
      this.#session.push({ push: kind === 'rooms' ? ['message', ...message] : ['pmessage', name, ...message] });
    }
  }

  #acknowledge(command: string, name: string | null): void {
    this.#session.subscriptions = this.#open.rooms.size + this.#open.patterns.size;
    this.#session.push({ push: [command, name, this.#session.subscriptions] });
  }

  #close(): void {
    this.#isClosed = true;
    for (const open of Object.values(this.#open)) {
      for (const end of open.values()) end();
      open.clear();
    }
  }
}
