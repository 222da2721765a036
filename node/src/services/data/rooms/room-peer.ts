// SPDX-License-Identifier: Apache-2.0
import { Glob } from '@shortlink/common/data/glob.ts';
import { encodeHubMessage } from './room-codec.ts';
import type { HubMessage, InterestEntry } from './room-codec.ts';
import type { SubscriptionTable } from './subscription-table.ts';

/**
 * The maximum number of entries per interest message. Even with the longest names, such a message is only about 2 MiB.
 */
const entriesPerMessageMax = 2000;

/**
 * Tracks this node's session with one other node: that node's interest (its subscription counts, see `RoomHub`), and
 * the updates still to be sent to it.
 */
export class RoomPeer {
  /** The other node's subscription counts. */
  readonly rooms = new Map<string, number>();
  readonly patterns = new Map<string, number>();
  /**
   * The latest version of this node's interest that the other node has confirmed, or 0 before the first confirmation.
   */
  confirmedVersion = 0;
  readonly #send: (payload: Uint8Array) => boolean;
  readonly #local: SubscriptionTable;
  readonly #globs = new Map<string, Glob>();
  readonly #changedRooms = new Set<string>();
  readonly #changedPatterns = new Set<string>();
  #sentVersion = 0;
  /**
   * The latest version of the other node's interest that this node has received, and the latest version that this node
   * has confirmed.
   */
  #receivedVersion = 0;
  #acknowledgedVersion = 0;
  /**
   * Rooms whose dropped messages have not been reported yet. If there are more than `entriesPerMessageMax`, all rooms
   * count as affected.
   */
  readonly #lostRooms = new Set<string>();
  /**
   * Set when the send queue is full. Room messages are then dropped until the queue drains. Dropping them leaves space
   * for interest updates, confirmations and loss notices, and ensures that each loss is reported only once.
   */
  #isBlocked = false;

  constructor(send: (payload: Uint8Array) => boolean, local: SubscriptionTable) {
    this.#send = (payload) => {
      this.#isBlocked ||= !send(payload);
      return !this.#isBlocked;
    };
    this.#local = local;
  }

  /** True once the other node's full interest has arrived. */
  get hasInterest(): boolean {
    return this.#receivedVersion !== 0;
  }

  /** Marks rooms and patterns whose subscription counts must be sent. */
  markChanged(rooms: Iterable<string>, patterns: Iterable<string>): void {
    for (const room of rooms) this.#changedRooms.add(room);
    for (const pattern of patterns) this.#changedPatterns.add(pattern);
  }

  applyInterest(version: number, entries: readonly InterestEntry[]): void {
    for (const { isPattern, name, count } of entries) {
      const counts = isPattern ? this.patterns : this.rooms;
      if (count === 0) counts.delete(name);
      else counts.set(name, count);
      if (isPattern && count === 0) this.#globs.delete(name);
      else if (isPattern && !this.#globs.has(name)) this.#globs.set(name, new Glob(name));
    }
    if (version !== 0) this.#receivedVersion = version;
    this.#sendNotices();
  }

  subscribersOf(room: string): number {
    let total = this.rooms.get(room) ?? 0;
    for (const [pattern, glob] of this.#globs) if (glob.matches(room)) total += this.patterns.get(pattern) ?? 0;
    return total;
  }

  /**
   * Forwards a room message, or records its loss. A message never overtakes a confirmation or an earlier loss notice.
   */
  forward(room: string, payload: Uint8Array): boolean {
    // Drop the message until the other node's interest has arrived. No loss notice is needed, because this node's first
    // confirmation makes the other node send `interrupted` to all of its subscribers.
    if (!this.hasInterest) return false;
    if (this.#sendNotices() && this.#send(payload)) return true;
    if (this.#lostRooms.size <= entriesPerMessageMax) this.#lostRooms.add(room);
    return false;
  }

  /** Call this when the queue has space again. */
  unblock(): void {
    this.#isBlocked = false;
  }

  /** Sends pending updates until the queue is full. `version` is the current version of this node's interest. */
  flush(version: number): void {
    if (!this.#sendNotices()) return;
    while (this.#sentVersion < version) {
      const entries = this.#nextEntries();
      const isLast = entries.length === this.#changedRooms.size + this.#changedPatterns.size;
      if (!this.#post({ type: 'interest', version: isLast ? version : 0, entries })) return;
      for (const { isPattern, name } of entries) (isPattern ? this.#changedPatterns : this.#changedRooms).delete(name);
      if (isLast) this.#sentVersion = version;
    }
  }

  #nextEntries(): readonly InterestEntry[] {
    const entries: InterestEntry[] = [];
    for (const isPattern of [true, false]) {
      const index = isPattern ? this.#local.patterns : this.#local.rooms;
      for (const name of isPattern ? this.#changedPatterns : this.#changedRooms) {
        if (entries.length === entriesPerMessageMax) break;
        entries.push({ isPattern, name, count: index.get(name)?.size ?? 0 });
      }
    }
    return entries;
  }

  /** @returns false if the queue is full. */
  #sendNotices(): boolean {
    if (this.#isBlocked) return false;
    if (this.#acknowledgedVersion < this.#receivedVersion) {
      if (!this.#post({ type: 'confirm', version: this.#receivedVersion })) return false;
      this.#acknowledgedVersion = this.#receivedVersion;
    }
    if (this.#lostRooms.size === 0) return true;
    const rooms = this.#lostRooms.size > entriesPerMessageMax ? [] : [...this.#lostRooms];
    if (!this.#post({ type: 'lost', rooms })) return false;
    this.#lostRooms.clear();
    return true;
  }

  #post(message: HubMessage): boolean {
    return this.#send(encodeHubMessage(message));
  }
}
