// SPDX-License-Identifier: Apache-2.0
// Checks RM-I1: a subscriber receives each publisher's messages once and in order. A subscriber may miss a message only
// if the subscriber receives an `interrupted` event. That event must come after the missed message was published, and
// before the next message from the same publisher arrives.
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { RoomEvent } from '../../src/ports/rooms.ts';
import type { Violations } from './violations.ts';

/** A process that publishes messages in order. */
export interface Publisher {
  readonly id: number;
  readonly nodeId: NodeId;
  readonly messages: { readonly room: string; readonly step: number }[];
}

export interface Subscriber {
  readonly name: string;
  readonly rooms: readonly string[];
  /**
   * The step of the latest `subscribed` or `interrupted` event. The subscriber must receive every message published
   * after that step.
   */
  sinceStep: number;
  isComplete: boolean;
  /** The index of each publisher's next message. */
  readonly next: Map<Publisher, number>;
}

export class RoomChecker {
  readonly #violations: Violations;
  readonly #publishers: Publisher[] = [];
  /** A counter that orders events with the same simulated time. */
  #step = 0;

  constructor(violations: Violations) {
    this.#violations = violations;
  }

  newPublisher(nodeId: NodeId): Publisher {
    const publisher = { id: this.#publishers.length, nodeId, messages: [] };
    this.#publishers.push(publisher);
    return publisher;
  }

  newSubscriber(name: string, rooms: readonly string[]): Subscriber {
    return { name, rooms, sinceStep: Infinity, isComplete: false, next: new Map() };
  }

  /** Records a message, and returns its data. */
  publishing(publisher: Publisher, room: string): Uint8Array {
    return utf8(`${publisher.id} ${publisher.messages.push({ room, step: ++this.#step }) - 1}`);
  }

  received(subscriber: Subscriber, event: RoomEvent): void {
    if ('isComplete' in event) {
      subscriber.sinceStep = ++this.#step;
      subscriber.isComplete = event.isComplete;
    }
    if (event.type !== 'message') return;
    const [id = -1, index = -1] = fromUtf8(event.data).split(' ').map(Number);
    const publisher = this.#publishers[id];
    const isExpected = publisher?.messages[index]?.room === event.room && subscriber.rooms.includes(event.room);
    if (publisher === undefined || !isExpected || index < (subscriber.next.get(publisher) ?? 0)) {
      this.#violations.add(
        'rooms',
        `${subscriber.name} received message ${id}/${index} twice, out of order or in the wrong room`,
      );
      return;
    }
    this.#checkSkipped(subscriber, publisher, index);
    subscriber.next.set(publisher, index + 1);
  }

  /**
   * Checks that a subscriber has missed no message. Call this when no messages are in flight. If a publisher's node was
   * removed from the cluster, that publisher cannot reach any subscriber and is skipped.
   */
  checkEnd(subscriber: Subscriber, members: readonly NodeId[]): void {
    if (subscriber.sinceStep === Infinity) this.#violations.add('rooms', `${subscriber.name} was never subscribed`);
    for (const publisher of this.#publishers)
      if (subscriber.isComplete && members.includes(publisher.nodeId))
        this.#checkSkipped(subscriber, publisher, publisher.messages.length);
  }

  #checkSkipped({ name, rooms, sinceStep, next }: Subscriber, publisher: Publisher, end: number): void {
    const skipped = publisher.messages.slice(next.get(publisher) ?? 0, end);
    const missed = skipped.find(({ room, step }) => step > sinceStep && rooms.includes(room));
    if (missed === undefined) return;
    const message = `${publisher.id}/${publisher.messages.indexOf(missed)}`;
    this.#violations.add('rooms', `${name} missed message ${message} in ${missed.room} without being interrupted`);
  }
}
