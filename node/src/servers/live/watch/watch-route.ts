// SPDX-License-Identifier: Apache-2.0
// Answers `GET /api/v1/watch` with server-sent events.
import type { ServerResponse } from 'node:http';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Random } from '../../../ports/random.ts';
import type { Watch, WatchEvent } from '../../../services/watch/watch.ts';
import type { WatchService } from '../../../services/watch/watches.ts';
import type { MetricsSink } from '../../../telemetry/sink.ts';
import { recheckMs } from '../../auth/authenticator.ts';
import type { LiveRequest, LiveRoute } from '../live-route.ts';
import { EventWriter } from './event-text.ts';
import { readWatchQuery } from './watch-query.ts';

export interface WatchRouteOptions {
  readonly watches: WatchService;
  readonly random: Random;
  readonly metrics: MetricsSink;
  readonly maxWatches: number;
  /** A client that takes nothing for this long is closed. */
  readonly stuckAfterMs: number;
  /** Called with unexpected errors. */
  readonly onError: (error: unknown) => void;
}

export const watchPath = '/api/v1/watch';

const streamHeaders = {
  'content-type': 'text/event-stream',
  'cache-control': 'no-store',
  // nginx would collect events before it sends them on.
  'x-accel-buffering': 'no',
  connection: 'close',
};

/** Label of all metrics here. */
const transport = 'http';
const retryMinMs = 500;
/** The clients of a node come back over at least this time. With many of them it is longer: one a millisecond. */
const retrySpreadMs = 2000;

/** An `EventSource` gives up at 4xx and 5xx. So these are for what only its user can mend; the rest is 200, `retry:` and an end. */
export function watchRoute(options: WatchRouteOptions): LiveRoute {
  const streams = new WatchStreams(options);
  return {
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
    const { interest, from, rights } = readWatchQuery(request.query);
    request.demand(...rights);
    const header = message.headers['last-event-id'];
    const lastEventId = typeof header === 'string' && header !== '' ? header : undefined;
    const token = lastEventId ?? from;
    let watch: Watch;
    try {
      this.#checkRoom();
      watch = this.#options.watches.open(interest, token);
    } catch (error) {
      if (error instanceof ServiceError && !errorKinds[error.kind].retryable) throw error;
      this.#endForNow(response, error);
      return;
    }
    this.#add(request, watch);
    try {
      response.writeHead(200, streamHeaders).write(`retry: ${this.#retryMs()}\n\n`);
      const writer = new EventWriter(token, lastEventId);
      while (await this.#tellNext(watch, writer, response));
    } catch (error) {
      this.#endForNow(response, error);
    } finally {
      watch.close();
    }
  }

  drain(): void {
    this.#isDraining = true;
    for (const [response, watch] of [...this.#open]) {
      watch.close();
      this.#endForNow(response, shuttingDown());
    }
  }

  /** @throws ServiceError */
  #checkRoom(): void {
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
    const look = setInterval(() => {
      if (isAllowed()) return;
      watch.close();
      this.#endForNow(response, new ServiceError('unauthenticated', 'the token does not count any more'));
    }, recheckMs);
    response.once('close', () => {
      clearInterval(look);
      watch.close();
      this.#open.delete(response);
      metrics.set('shortlink_node_watches', this.#open.size, { transport });
    });
    response.setTimeout(stuckAfterMs, () => {
      // Nothing may have happened because there was nothing to tell. The next write starts the time anew.
      if (response.writableLength === 0) return;
      metrics.add('shortlink_node_watches_dropped_total', 1, { transport, result: 'stuck' });
      response.destroy();
    });
  }

  /**
   * Resolves with false once there is no more to tell. The next event is asked for when the client has taken this one, so that
   * nothing else waits here for a slow client. A call for each event: a loop that waits would keep its earlier texts alive.
   */
  async #tellNext(watch: Watch, writer: EventWriter, response: ServerResponse): Promise<boolean> {
    const told = await nextText(watch, writer);
    if (told === undefined) return false;
    for (const piece of told.pieces) {
      if (response.writableEnded || response.destroyed) return false;
      await new Promise<void>((resolve) => response.write(piece, () => resolve()));
    }
    this.#options.metrics.add('shortlink_node_watch_events_total', 1, { transport, event: told.type });
    return true;
  }

  /** Ends an answer whose client should come back, with the reason as a comment. */
  #endForNow(response: ServerResponse, error: unknown): void {
    if (response.writableEnded || response.destroyed) return;
    const isKnown = error instanceof ServiceError;
    if (!isKnown) this.#options.onError(error);
    if (!response.headersSent) response.writeHead(200, streamHeaders);
    response.end(`: ${isKnown ? error.message : 'the node failed'}\nretry: ${this.#retryMs()}\n\n`);
  }

  #retryMs(): number {
    return retryMinMs + this.#options.random.int(Math.max(retrySpreadMs, this.#open.size));
  }
}

interface ToldText {
  readonly type: WatchEvent['type'];
  readonly pieces: readonly Uint8Array[];
}

/** Only the text waits for a slow client: the rows that it was made of are free once this has returned. */
async function nextText(watch: Watch, writer: EventWriter): Promise<ToldText | undefined> {
  const event = await watch.next();
  return event && { type: event.type, pieces: writer.write(event) };
}

function shuttingDown(): ServiceError {
  return new ServiceError('unavailable', 'the node is shutting down');
}
