// SPDX-License-Identifier: Apache-2.0
// Serves room subscriptions as server-sent events. The first event has an ID, which an EventSource sends back when it
// reconnects. A reconnecting client may have missed events, so it receives `interrupted` right after `subscribed`.
import type { ServerResponse } from 'node:http';
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Random } from '../../../ports/random.ts';
import type { RoomEvent, Rooms, RoomsObserver } from '../../../ports/rooms.ts';
import { EventQueue } from '../../../services/data/rooms/event-queue.ts';
import type { QueueBudget } from '../../../services/data/rooms/event-queue.ts';
import { recheckMs } from '../../auth/authenticator.ts';
import { subscriptionPermissions } from '../../auth/room-permissions.ts';
import { dropStalled } from '../../shared/dropped-connections.ts';
import { decodeRoomName } from '../../shared/room-names.ts';
import { respondWithRetry, eventStreamHeaders, isEventSource, lastEventIdOf } from '../event-source.ts';
import type { LiveRequest } from '../live-route.ts';
import { readSubscription } from './room-query.ts';

export interface RoomSubscribersOptions {
  readonly rooms: Rooms;
  readonly random: Random;
  readonly observer: RoomsObserver;
  readonly maxSubscribers: number;
  /** The total size of the events that wait for slow subscribers. */
  readonly outputMaxBytes?: number;
  /** A client that reads nothing for this long is disconnected. */
  readonly stuckAfterMs: number;
}

const heartbeatMs = 5000;
const retryMinMs = 500;
/**
 * Reconnections are spread over at least this interval. It is extended if necessary, so that on average at most one
 * client reconnects per millisecond.
 */
const retrySpreadMs = 2000;

export class RoomSubscribers {
  readonly #options: RoomSubscribersOptions;
  readonly #budget: QueueBudget;
  readonly #open = new Map<ServerResponse, EventQueue>();
  #isDraining = false;

  constructor(options: RoomSubscribersOptions) {
    this.#options = options;
    this.#budget = { bytes: 0, maxBytes: options.outputMaxBytes, observer: options.observer };
  }

  async serve(request: LiveRequest): Promise<void> {
    try {
      await this.#subscribe(request);
    } catch (error) {
      const isTemporary = error instanceof ServiceError && errorKinds[error.kind].retryable;
      if (!isTemporary || !isEventSource(request.message)) throw error;
      request.onFailure(error);
      respondWithRetry(request.response, { reason: error.message, retryMs: this.#retryMs() });
    }
  }

  drain(): void {
    this.#isDraining = true;
    for (const response of this.#open.keys()) this.#end(response, shuttingDown);
  }

  async #subscribe({ message, response, query, demand, isAllowed }: LiveRequest): Promise<void> {
    const request = readSubscription(query);
    demand(...subscriptionPermissions(request));
    if (this.#isDraining) throw new ServiceError('unavailable', shuttingDown);
    if (this.#open.size >= this.#options.maxSubscribers)
      throw new ServiceError('overloaded', 'this node has too many room subscribers; use another node');
    const isResumed = lastEventIdOf(message, new URLSearchParams(query)) !== undefined;
    const queue = new EventQueue(this.#budget);
    this.#open.set(response, queue);
    const closed = new Promise((resolve) => response.once('close', resolve));
    void closed.then(() => {
      queue.close();
      this.#open.delete(response);
    });
    const unsubscribe = await this.#options.rooms.subscribe(request, (event) => {
      queue.push(event);
      if (isResumed && event.type === 'subscribed') queue.push({ ...event, type: 'interrupted' });
    });
    const stopChecks = this.#startChecks(response, isAllowed);
    void closed.then(unsubscribe).then(stopChecks);
    if (response.writableEnded) return;
    response.writeHead(200, eventStreamHeaders).write(`retry: ${this.#retryMs()}\n\n`);
    while (await sendNext(queue, response));
  }

  /** Sends heartbeats, and ends the response if its permission is revoked or its client stops reading. */
  #startChecks(response: ServerResponse, isAllowed: () => boolean): () => void {
    const permission = setInterval(() => {
      if (!isAllowed()) this.#end(response, 'the token has expired or was revoked');
    }, recheckMs);
    const heartbeat = setInterval(() => {
      if (response.writableLength === 0 && !response.writableEnded) response.write(':\n\n');
    }, heartbeatMs);
    response.setTimeout(this.#options.stuckAfterMs, () => {
      if (response.writableLength > 0) dropStalled(response);
    });
    return () => {
      clearInterval(permission);
      clearInterval(heartbeat);
    };
  }

  #end(response: ServerResponse, reason: string): void {
    this.#open.get(response)?.close();
    if (response.writableEnded || response.destroyed) return;
    if (!response.headersSent) response.writeHead(200, eventStreamHeaders);
    response.end(`: ${reason}\nretry: ${this.#retryMs()}\n\n`);
  }

  #retryMs(): number {
    return retryMinMs + this.#options.random.int(Math.max(retrySpreadMs, this.#open.size));
  }
}

const shuttingDown = 'the node is shutting down';

/** Sends the next events and waits until they are flushed. Resolves to false when the subscription has ended. */
async function sendNext(queue: EventQueue, response: ServerResponse): Promise<boolean> {
  const events = await queue.take();
  if (events === undefined || response.writableEnded || response.destroyed) return false;
  const pieces = events.map(encodeEvent);
  const bytes = pieces.length === 1 ? pieces[0] : Buffer.concat(pieces);
  await new Promise<void>((resolve) => response.write(bytes, () => resolve()));
  return true;
}

/** All subscribers of a room share one encoding of each event. */
const encodedEvents = new WeakMap<RoomEvent, Buffer>();

function encodeEvent(event: RoomEvent): Buffer {
  let bytes = encodedEvents.get(event);
  if (bytes === undefined) {
    const id = event.type === 'subscribed' ? 'id: subscribed\n' : '';
    bytes = Buffer.from(`event: ${event.type}\n${id}data: ${JSON.stringify(fieldsOf(event))}\n\n`);
    encodedEvents.set(event, bytes);
  }
  return bytes;
}

function fieldsOf(event: RoomEvent): object {
  if ('isComplete' in event) return { isComplete: event.isComplete };
  const room = decodeRoomName(event.room);
  if (event.type !== 'message') return { room, member: event.member };
  const data = textOrUndefined(event.data);
  return data === undefined ? { room, dataBase64: Buffer.from(event.data).toString('base64') } : { room, data };
}
