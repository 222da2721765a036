// SPDX-License-Identifier: Apache-2.0
// Serves `GET /api/v1/watch` as server-sent events. Each request opens a watch and pulls one event at a time, so a slow
// client causes changes to be coalesced instead of buffered. Event IDs are resume tokens that work on any node.
// Periodic bookmarks double as heartbeats.
import type { ServerResponse } from 'node:http';
import { policy } from '@shortlink/api/policy.ts';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Clock } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Random } from '../../../ports/random.ts';
import { patternWarning } from '../../../services/data/watch/stream-pattern.ts';
import type { Watch, WatchEvent } from '../../../services/data/watch/watch.ts';
import type { WatchService } from '../../../services/data/watch/watches.ts';
import type { Owners } from '../../../services/people/owners.ts';
import type { MetricsSink } from '../../../telemetry/sink.ts';
import { recheckMs } from '../../auth/authenticator.ts';
import { dropStalled } from '../../shared/dropped-connections.ts';
import { eventStreamHeaders, lastEventIdOf } from '../event-source.ts';
import type { LiveRequest, LiveRoute } from '../live-route.ts';
import { EventWriter } from './event-text.ts';
import { readWatchQuery } from './watch-query.ts';

export interface WatchRouteOptions {
  readonly watches: WatchService;
  readonly owners: Owners;
  readonly clock: Clock;
  /** The timeout for resolving owners. */
  readonly timeoutMs: number;
  readonly random: Random;
  readonly metrics: MetricsSink;
  readonly maxWatches: number;
  /** A client that reads nothing for this long is disconnected. */
  readonly stuckAfterMs: number;
  /** Called with unexpected errors. */
  readonly onError: (error: unknown) => void;
}

export const watchPath = '/api/v1/watch';

/** The `transport` label of the metrics. */
const transport = 'http';
const retryMinMs = 500;
/**
 * Reconnections are spread over at least this interval. It is extended if necessary, so that on average at most one
 * client reconnects per millisecond.
 */
const retrySpreadMs = 2000;

/** An EventSource fails permanently on 4xx and 5xx, so retryable errors are sent as 200 with `retry:`. */
export function watchRoute(options: WatchRouteOptions): LiveRoute {
  const streams = new WatchStreams(options);
  return {
    name: watchPath,
    owns: (path) => path === watchPath,
    methods: ['GET'],
    handle: async (request) => streams.serve(request),
    drain: () => streams.drain(),
  };
}

class WatchStreams {
  readonly #options: WatchRouteOptions;
  readonly #open = new Map<ServerResponse, Watch>();
  #isDraining = false;

  constructor(options: WatchRouteOptions) {
    this.#options = options;
  }

  async serve(request: LiveRequest): Promise<void> {
    const { message, response } = request;
    const { interest, from, permissions } = readWatchQuery(request.query);
    const { owners, clock, timeoutMs } = this.#options;
    const actor = request.demand(...permissions);
    const lastEventId = lastEventIdOf(message, new URLSearchParams(request.query));
    const token = lastEventId ?? from;
    const warnings = interest.streams?.flatMap((name) => patternWarning(name) ?? []) ?? [];
    let watch: Watch;
    try {
      const names = await owners.resolveNames(interest.creators ?? [], 'filter', {
        ...callWithin(clock, timeoutMs),
        actor,
      });
      if (response.destroyed) return;
      const resolved = names.creatorIds.filter((id, i) => id !== interest.creators?.[i]);
      if (resolved.length > 0) request.demand(...resolved.map((id) => policy.watch('creatorId', id)));
      warnings.push(...names.warnings);
      this.#checkCapacity();
      watch = this.#options.watches.open({ ...interest, creators: names.creatorIds }, token);
    } catch (error) {
      if (error instanceof ServiceError && !errorKinds[error.kind].retryable) throw error;
      if (error instanceof ServiceError) request.onFailure(error);
      this.#endWithRetry(response, error);
      return;
    }
    this.#add(request, watch);
    try {
      response.writeHead(200, eventStreamHeaders).write(`retry: ${this.#retryMs()}\n\n`);
      for (const warning of warnings) response.write(`: warning: ${warning}\n\n`);
      const writer = new EventWriter(token, lastEventId);
      while (await this.#sendNext(watch, writer, response));
    } catch (error) {
      if (error instanceof ServiceError) request.onFailure(error);
      this.#endWithRetry(response, error);
    } finally {
      watch.close();
    }
  }

  drain(): void {
    this.#isDraining = true;
    for (const [response, watch] of [...this.#open]) {
      watch.close();
      this.#endWithRetry(response, shuttingDown());
    }
  }

  /** @throws ServiceError */
  #checkCapacity(): void {
    if (this.#isDraining) throw shuttingDown();
    if (this.#open.size >= this.#options.maxWatches) {
      this.#options.metrics.add('shortlink_node_watches_dropped_total', 1, { transport, result: 'tooMany' });
      throw new ServiceError('overloaded', 'this node has too many watches');
    }
  }

  #add({ response, isAllowed }: LiveRequest, watch: Watch): void {
    const { metrics, stuckAfterMs } = this.#options;
    this.#open.set(response, watch);
    metrics.set('shortlink_node_watches', this.#open.size, { transport });
    const recheckTimer = setInterval(() => {
      if (isAllowed()) return;
      watch.close();
      this.#endWithRetry(response, new ServiceError('unauthenticated', 'the token has expired or was revoked'));
    }, recheckMs);
    response.once('close', () => {
      clearInterval(recheckTimer);
      watch.close();
      this.#open.delete(response);
      metrics.set('shortlink_node_watches', this.#open.size, { transport });
    });
    response.setTimeout(stuckAfterMs, () => {
      // With no unsent output, the connection is idle rather than stuck. The next write restarts the timer.
      if (response.writableLength === 0) return;
      metrics.add('shortlink_node_watches_dropped_total', 1, { transport, result: 'stuck' });
      dropStalled(response);
    });
  }

  /**
   * Sends one event and waits until it is flushed. Resolves to false when the watch has ended. This is a separate
   * function because a suspended loop would retain the buffers of earlier events.
   */
  async #sendNext(watch: Watch, writer: EventWriter, response: ServerResponse): Promise<boolean> {
    const encoded = await nextText(watch, writer);
    if (encoded === undefined) return false;
    for (const piece of encoded.pieces) {
      if (response.writableEnded || response.destroyed) return false;
      await new Promise<void>((resolve) => response.write(piece, () => resolve()));
    }
    this.#options.metrics.add('shortlink_node_watch_events_total', 1, { transport, event: encoded.type });
    return true;
  }

  /** Ends the response and asks the client to reconnect, with the reason in a comment. */
  #endWithRetry(response: ServerResponse, error: unknown): void {
    if (response.writableEnded || response.destroyed) return;
    const isKnown = error instanceof ServiceError;
    if (!isKnown) this.#options.onError(error);
    if (!response.headersSent) response.writeHead(200, eventStreamHeaders);
    response.end(`: ${isKnown ? error.message : 'internal error; see the node log'}\nretry: ${this.#retryMs()}\n\n`);
  }

  #retryMs(): number {
    return retryMinMs + this.#options.random.int(Math.max(retrySpreadMs, this.#open.size));
  }
}

interface EncodedEvent {
  readonly type: WatchEvent['type'];
  readonly pieces: readonly Uint8Array[];
}

/** Returns only the encoded event, so that its rows can be garbage-collected while a slow client reads. */
async function nextText(watch: Watch, writer: EventWriter): Promise<EncodedEvent | undefined> {
  const event = await watch.next();
  return event && { type: event.type, pieces: writer.write(event) };
}

function shuttingDown(): ServiceError {
  return new ServiceError('unavailable', 'the node is shutting down');
}
