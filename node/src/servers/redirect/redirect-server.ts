// SPDX-License-Identifier: Apache-2.0
// Serves redirects to visitors, with a minimal HTTP/1.x implementation on raw TCP sockets.
//
// Each `Connection` parses its pipelined requests and passes their codes to a shared `CodeBatcher`. The batcher
// resolves a code immediately if it is cached under a read lease, and otherwise makes one call per shard for all
// waiting codes. Responses are built from precomputed text and flushed once per event loop iteration. A periodic sweep
// enforces connection timeouts and publishes metrics.
import { createServer } from 'node:net';
import type { Server } from 'node:net';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import type { RedirectStatus } from '@shortlink/common/links/link-attributes.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Resolver } from '../../services/links/visit/redirect.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { waitUntilQuiet } from '../shared/late-clients.ts';
import { boundAddress, listen } from '../shared/listen.ts';
import type { RemovalWatch } from '../shared/removal-watch.ts';
import { CodeBatcher } from './code-batcher.ts';
import { Connection } from './connection.ts';
import type { ConnectionContext, ConnectionLimits } from './connection.ts';
import type { DomainTable } from './domain-table.ts';
import type { OnMiss, OnVisit, RedirectResult } from './responder.ts';
import { Responses } from './responses.ts';
import type { HeaderSettings } from './responses.ts';
import { VisitorPages } from './visitor-pages.ts';
import type { PageSettings } from './visitor-pages.ts';

export interface RedirectServerOptions extends Pick<
  ConnectionContext,
  'gate' | 'misses' | 'readiness' | 'goLinks' | 'inputBudget' | 'onDropped'
> {
  readonly branding?: PageSettings | undefined;
  readonly resolver: Resolver;
  readonly domains?: DomainTable | undefined;
  readonly clock: Clock;
  readonly metrics: MetricsSink;
  readonly status: RedirectStatus;
  readonly statusWithQuery?: boolean;
  readonly maxAgeSeconds: number;
  readonly headers?: HeaderSettings | undefined;
  readonly maxConnections: number;
  /** Whether other threads listen on the same address. */
  readonly sharesAddress?: boolean | undefined;
  /** Called with unexpected resolver errors, for which visitors receive 503. */
  readonly onError: (error: unknown) => void;
  readonly onVisit?: OnVisit | undefined;
  readonly onMiss?: OnMiss | undefined;
  readonly removal?: RemovalWatch | undefined;
  readonly limits?: Partial<ConnectionLimits> | undefined;
}

const defaultLimits: ConnectionLimits = {
  maxPipelined: 256,
  headTimeoutMs: 10_000,
  idleTimeoutMs: 60_000,
  writeTimeoutMs: 10_000,
};
const batching = {
  maxInFlight: 2,
  // This is longer than a ReadIndex round takes between nodes in the same data centre.
  patienceMs: 5,
  pace: { minGapMs: 2, maxGapMs: 5, fullCodes: 64, busyCodesPerSecond: 4000 },
  maxWaiting: 10_000,
};
const sweepIntervalMs = 500;

/** Serves `GET|HEAD /{code}`, on a thread that does nothing else. */
export class RedirectServer {
  readonly #options: RedirectServerOptions;
  readonly #server: Server;
  readonly #batcher: CodeBatcher;
  readonly #connections = new Set<Connection>();
  readonly #counts: Record<RedirectResult, number> = {
    found: 0,
    stale: 0,
    notFound: 0,
    gone: 0,
    unavailable: 0,
    refused: 0,
    form: 0,
    preview: 0,
    prefetch: 0,
    rateLimited: 0,
  };
  #dirty: Connection[] = [];
  #flushScheduled = false;
  #draining = false;
  #sweeper: NodeJS.Timeout | undefined;
  #drained: (() => void) | undefined;

  constructor(options: RedirectServerOptions) {
    this.#options = options;
    const { resolver, onError, clock } = options;
    const onBatch = (codes: number) => options.metrics.observe('shortlink_node_redirect_batch_codes', codes);
    const onResolved = (codes: number, elapsedMs: number) =>
      options.metrics.observeMany('shortlink_node_redirect_seconds', elapsedMs / 1000, codes);
    this.#batcher = new CodeBatcher(
      { ...batching, resolver, monotonicMs: () => clock.monotonicMs(), onBatch, onResolved, onError },
      () => this.#flush(),
    );
    const context = {
      batcher: this.#batcher,
      domains: options.domains,
      responses: new Responses(options),
      pages: new VisitorPages(options.branding),
      queryStatus: options.statusWithQuery === true ? options.status : undefined,
      goLinks: options.goLinks,
      limits: { ...defaultLimits, ...options.limits },
      monotonicMs: () => clock.monotonicMs(),
      isDraining: () => this.#draining || options.removal?.isLeaving === true,
      count: (result: RedirectResult) => void this.#counts[result]++,
      onVisit: options.onVisit,
      onMiss: options.onMiss,
      gate: options.gate,
      misses: options.misses,
      readiness: options.readiness,
      onDropped: options.onDropped,
      inputBudget: options.inputBudget,
      onError,
      dirty: (connection: Connection) => this.#markDirty(connection),
    };
    // Allow half-open connections, so that a client that has closed its sending side still gets its responses.
    this.#server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
      const connection = new Connection(socket, context);
      this.#connections.add(connection);
      socket.on('close', () => {
        this.#connections.delete(connection);
        if (this.#connections.size === 0) this.#drained?.();
      });
    });
    options.inputBudget?.cover(() =>
      [...this.#connections].map((one) => ({ bytes: one.bufferedBytes, close: () => one.destroy() })),
    );
    this.#server.maxConnections = options.maxConnections;
    this.#server.on('drop', () => options.onDropped?.('limit'));
  }

  /** Resolves with the bound address, or rejects if binding fails. */
  async listen(address: HostPort): Promise<HostPort> {
    await listen(this.#server, address, this.#options.sharesAddress);
    this.#sweeper = setInterval(() => this.#sweep(), sweepIntervalMs);
    this.#sweeper.unref();
    return boundAddress(this.#server);
  }

  /**
   * Shuts down gracefully. Each connection closes after its pending responses. The port closes once clients have
   * stopped connecting, or after `lameDuckMs`. Resolves when everything is closed.
   */
  async drain(lameDuckMs = 0): Promise<void> {
    this.#draining = true;
    await waitUntilQuiet(this.#server, lameDuckMs);
    this.#server.close();
    const drained = new Promise<void>((resolve) => (this.#drained = resolve));
    if (this.#connections.size === 0) this.#drained?.();
    this.#sweep();
    await drained;
  }

  /** Closes all connections immediately. */
  async close(): Promise<void> {
    clearInterval(this.#sweeper);
    this.#publish();
    const closed = new Promise<void>((resolve) => {
      if (this.#server.listening) this.#server.close(() => resolve());
      else resolve();
    });
    for (const connection of this.#connections) connection.destroy();
    await closed;
  }

  #markDirty(connection: Connection): void {
    this.#dirty.push(connection);
    if (this.#flushScheduled) return;
    this.#flushScheduled = true;
    setImmediate(() => this.#flush());
  }

  #flush(): void {
    this.#flushScheduled = false;
    const dirty = this.#dirty;
    this.#dirty = [];
    for (const connection of dirty) connection.flush();
  }

  #sweep(): void {
    const nowMs = this.#options.clock.monotonicMs();
    // After this thread stalls, timers run before pending input is read. Defer the sweep, so that active connections do
    // not look idle.
    setImmediate(() => {
      for (const connection of this.#connections) connection.sweep(nowMs);
    });
    this.#publish();
  }

  /** Publishes the accumulated request counts, which is cheaper than updating a labelled metric for each request. */
  #publish(): void {
    const { metrics } = this.#options;
    metrics.add('shortlink_node_leased_redirects_total', this.#batcher.measureKnown());
    for (const result of Object.keys(this.#counts) as RedirectResult[]) {
      const count = this.#counts[result];
      this.#counts[result] = 0;
      if (count > 0) metrics.add('shortlink_node_redirects_total', count, { result });
    }
    metrics.set('shortlink_node_redirect_connections', this.#connections.size);
  }
}
