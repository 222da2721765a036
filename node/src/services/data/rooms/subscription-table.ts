// SPDX-License-Identifier: Apache-2.0
import { Glob } from '@shortlink/common/data/glob.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { RoomEvent, SubscribeRequest } from '../../../ports/rooms.ts';
import { roomLimits } from './room-limits.ts';

export interface Subscription extends SubscribeRequest {
  readonly listener: (event: RoomEvent) => void;
  /** The version of this node's interest that first included the subscription. */
  readonly version: number;
}

type Index = Map<string, Set<Subscription>>;

/** The subscriptions on this node, indexed by room and by pattern. */
export class SubscriptionTable {
  readonly rooms: Index = new Map();
  readonly patterns: Index = new Map();
  readonly #globs = new Map<string, Glob>();
  #size = 0;

  /** Each room or pattern of a subscription counts once. */
  get size(): number {
    return this.#size;
  }

  /** @throws ServiceError overloaded */
  add(subscription: Subscription): void {
    const { rooms, patterns } = subscription;
    const { subscriptionsPerNodeMax, patternsPerNodeMax } = roomLimits;
    if (this.#size + rooms.length + patterns.length > subscriptionsPerNodeMax)
      throw limitReached(`${subscriptionsPerNodeMax} room subscriptions`);
    if (this.patterns.size + patterns.filter((pattern) => !this.patterns.has(pattern)).length > patternsPerNodeMax)
      throw limitReached(`${patternsPerNodeMax} room patterns`);
    this.#size += rooms.length + patterns.length;
    for (const room of rooms) insert(this.rooms, room, subscription);
    for (const pattern of patterns) {
      insert(this.patterns, pattern, subscription);
      if (!this.#globs.has(pattern)) this.#globs.set(pattern, new Glob(pattern));
    }
  }

  remove(subscription: Subscription): void {
    const { rooms, patterns } = subscription;
    this.#size -= rooms.length + patterns.length;
    for (const room of rooms) erase(this.rooms, room, subscription);
    for (const pattern of patterns) {
      erase(this.patterns, pattern, subscription);
      if (!this.patterns.has(pattern)) this.#globs.delete(pattern);
    }
  }

  /** Returns each subscription once, however many of its rooms and patterns match. */
  matching(room: string): readonly Subscription[] {
    const found = [...(this.rooms.get(room) ?? [])];
    const exact = found.length;
    for (const [pattern, glob] of this.#globs)
      if (glob.matches(room)) for (const subscription of this.patterns.get(pattern) ?? []) found.push(subscription);
    return found.length === exact ? found : [...new Set(found)];
  }

  /** Returns the distinct member names of a room. Returns at most `roomLimits.listedMembersMax` + 1 names. */
  membersOf(room: string): readonly string[] {
    const names = new Set<string>();
    for (const { member } of this.rooms.get(room) ?? []) {
      if (member !== undefined) names.add(member);
      if (names.size > roomLimits.listedMembersMax) break;
    }
    return [...names];
  }
}

function limitReached(limit: string): ServiceError {
  return new ServiceError('overloaded', `this node has reached its limit of ${limit}; use another node`);
}

function insert(index: Index, name: string, subscription: Subscription): void {
  index.set(name, (index.get(name) ?? new Set<Subscription>()).add(subscription));
}

function erase(index: Index, name: string, subscription: Subscription): void {
  const subscriptions = index.get(name);
  subscriptions?.delete(subscription);
  if (subscriptions?.size === 0) index.delete(name);
}
