// SPDX-License-Identifier: Apache-2.0
import type { RoomEvent, RoomsObserver } from '../../../ports/rooms.ts';

const queueMaxBytes = 4 * 1024 * 1024;
const defaultSharedMaxBytes = 128 * 1024 * 1024;
const crowdedQueueMaxBytes = 16 * 1024;
const batchBytes = 64 * 1024;

/** Estimates the memory that an event occupies. */
export function sizeOfEvent(event: RoomEvent): number {
  return 200 + ('room' in event ? event.room.length : 0) + (event.type === 'message' ? event.data.length : 0);
}

/** The memory budget that all queues of a server share. */
export interface QueueBudget {
  bytes: number;
  /** While `bytes` exceeds this limit, each queue may hold only `crowdedQueueMaxBytes`. */
  readonly maxBytes?: number | undefined;
  readonly observer: Pick<RoomsObserver, 'countInterruptions'>;
}

/**
 * Buffers the events of one subscriber. If the subscriber reads too slowly, its backlog is dropped and replaced by one
 * `interrupted` event.
 */
export class EventQueue {
  readonly #budget: QueueBudget;
  #events: RoomEvent[] = [];
  #bytes = 0;
  #isComplete = true;
  #isClosed = false;
  #wake: (() => void) | undefined;

  constructor(budget: QueueBudget) {
    this.#budget = budget;
  }

  push(event: RoomEvent): void {
    if (this.#isClosed) return;
    if ('isComplete' in event) this.#isComplete = event.isComplete;
    const { bytes, maxBytes = defaultSharedMaxBytes } = this.#budget;
    if (this.#bytes >= (bytes > maxBytes ? crowdedQueueMaxBytes : queueMaxBytes)) this.#overflow();
    this.#append(event);
    this.#wake?.();
  }

  /** Resolves with the next events, or with undefined once the queue is closed. */
  async take(): Promise<readonly RoomEvent[] | undefined> {
    while (this.#events.length === 0 && !this.#isClosed) await new Promise<void>((resolve) => (this.#wake = resolve));
    if (this.#isClosed) return undefined;
    let [count, bytes] = [0, 0];
    for (const event of this.#events) {
      if (bytes >= batchBytes) break;
      bytes += sizeOfEvent(event);
      count++;
    }
    this.#account(-bytes);
    return this.#events.splice(0, count);
  }

  close(): void {
    this.#isClosed = true;
    this.#clear();
    this.#wake?.();
  }

  #overflow(): void {
    const [first] = this.#events;
    this.#clear();
    if (first?.type === 'subscribed') this.#append(first);
    this.#append({ type: 'interrupted', isComplete: this.#isComplete });
    this.#budget.observer.countInterruptions('subscriberQueue', 1);
  }

  #append(event: RoomEvent): void {
    this.#events.push(event);
    this.#account(sizeOfEvent(event));
  }

  #clear(): void {
    this.#events = [];
    this.#account(-this.#bytes);
  }

  #account(bytes: number): void {
    this.#bytes += bytes;
    this.#budget.bytes += bytes;
  }
}
