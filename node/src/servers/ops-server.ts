// SPDX-License-Identifier: Apache-2.0
// Serves /startupz, /livez, /readyz, /domainz and /metrics on `ops.address`, and decides when a node counts as ready.
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import { uncached } from '@shortlink/common/links/cache-control.ts';
import type { OnDropped } from '../telemetry/overload-metrics.ts';
import { endResponse } from './shared/end-response.ts';
import { boundAddress, listen } from './shared/listen.ts';
import { createServer } from './shared/node-http.ts';
import { SharedReadiness } from './shared/ready-route.ts';
import { requestTarget } from './shared/request-target.ts';

export interface Readiness {
  /** Whether the node can serve redirects. */
  readonly ready: boolean;
  /** A description of what the node is waiting for. Undefined if it is ready. */
  readonly waitingFor: string | undefined;
  /** The node is not ready, but can serve stale redirects, which satisfies `/readyz?allow=stale`. */
  readonly servesStale?: boolean | undefined;
  /** A human-readable warning that does not affect readiness. */
  readonly notice?: string | undefined;
}

export interface OpsServerOptions {
  /** Connections beyond this limit are closed immediately. */
  readonly maxConnections: number;
  readonly onDropped?: OnDropped;
  readonly readiness: () => Readiness;
  /** Whether RocksDB is open and other nodes can connect. Until then, `isLive` is not meaningful. */
  readonly isStarted: () => boolean;
  /** Returns false if the process is hung and should be restarted. */
  readonly isLive: () => boolean;
  /**
   * Whether the cluster serves links under this host name, in which case a proxy may request a certificate for the
   * name.
   */
  readonly servesHost?: (host: string) => boolean;
  readonly metrics: { render(readiness: Readiness): Promise<string>; readonly contentType: string };
  readonly onError: (error: unknown) => void;
}

interface Page {
  readonly status: number;
  readonly type: string;
  readonly text: string;
}

const json = 'application/json';
const plain = 'text/plain; charset=utf-8';
/** A connection with more pending requests is closed, because this port has no other limit on their memory. */
const maxPipelined = 8;

/** Serves probes and metrics. The endpoints are read-only and need no authentication. */
export class OpsServer {
  /** The readiness that `/~ready` reports on the other ports. */
  readonly shared: SharedReadiness = new SharedReadiness();
  readonly #options: OpsServerOptions;
  readonly #server: Server;
  readonly #pendingRequests = new WeakMap<Socket, number>();
  /** Concurrent requests for the metrics share one rendering. */
  #rendering: Promise<string> | undefined;
  #open = false;
  #draining = false;

  constructor(options: OpsServerOptions) {
    this.#options = options;
    const settings = { maxHeaderSize: 16 * 1024, headersTimeout: 5000, requestTimeout: 10_000 };
    this.#server = createServer(settings, (message, response) => void this.#serve(message, response));
    this.#server.maxConnections = options.maxConnections;
    this.#server.on('drop', () => options.onDropped?.('limit'));
  }

  /** Resolves with the bound address, or rejects if binding fails. */
  async listen(address: HostPort): Promise<HostPort> {
    await listen(this.#server, address);
    return boundAddress(this.#server);
  }

  /** Call this once the client listeners are open. Until then, /readyz returns 503. */
  open(): void {
    this.#open = true;
    this.publish();
  }

  /** Makes /readyz return 503. The listener stays open, so that probes see that status. */
  async drain(): Promise<void> {
    this.#draining = true;
    this.publish();
  }

  /** Updates `shared`. Call this whenever the result of `options.readiness` may have changed. */
  publish(): void {
    const { ready, servesStale = false } = this.#options.readiness();
    if (!this.#open || this.#draining) this.shared.set('unready');
    else this.shared.set(ready ? 'ready' : servesStale ? 'stale' : 'unready');
  }

  /** The readiness that /readyz, gRPC health and the gauges all report. */
  get readiness(): Readiness {
    const { ready, waitingFor, notice } = this.#options.readiness();
    if (ready && this.#open && !this.#draining) return { ready, waitingFor: undefined, notice };
    const reason = this.#draining ? 'the node is shutting down' : (waitingFor ?? 'its listeners to open');
    return { ready: false, waitingFor: reason, notice };
  }

  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      this.#server.closeAllConnections();
    });
  }

  async #serve(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const { socket } = message;
    response.once('finish', () => this.#countPending(socket, -1));
    if (this.#countPending(socket, 1) > maxPipelined) {
      if (!socket.destroyed) this.#options.onDropped?.('pipelining');
      return void socket.destroy();
    }
    let page: Page;
    try {
      page = await this.#page(message);
    } catch (error) {
      this.#options.onError(error);
      page = { status: 500, type: plain, text: 'see the node’s log for details\n' };
    }
    response.writeHead(page.status, {
      'content-type': page.type,
      'content-length': Buffer.byteLength(page.text),
      'cache-control': uncached,
      ...(page.status === 405 ? { allow: 'GET, HEAD' } : {}),
    });
    await endResponse(message, response, page.text);
  }

  #countPending(socket: Socket, change: number): number {
    const count = (this.#pendingRequests.get(socket) ?? 0) + change;
    this.#pendingRequests.set(socket, count);
    return count;
  }

  async #renderMetrics(): Promise<string> {
    this.#rendering ??= this.#options.metrics.render(this.readiness).finally(() => {
      this.#rendering = undefined;
    });
    return this.#rendering;
  }

  async #page(message: IncomingMessage): Promise<Page> {
    if (message.method !== 'GET' && message.method !== 'HEAD') return { status: 405, type: plain, text: 'GET only\n' };
    const { path, query } = requestTarget(message.url ?? '/');
    switch (path) {
      case '/startupz':
        return verdict(this.#options.isStarted(), 'starting');
      case '/livez':
        return verdict(this.#options.isLive(), 'stuck');
      case '/readyz':
        return this.#readyPage(query);
      case '/domainz':
        return this.#options.servesHost?.(new URLSearchParams(query).get('domain') ?? '') === true
          ? { status: 200, type: plain, text: 'ok\n' }
          : { status: 404, type: plain, text: 'the parameter "domain" is not a host of this service\n' };
      case '/metrics':
        return { status: 200, type: this.#options.metrics.contentType, text: await this.#renderMetrics() };
      default:
        return { status: 404, type: plain, text: 'not found; use /startupz, /livez, /readyz, /domainz or /metrics\n' };
    }
  }

  #readyPage(query: string): Page {
    const { ready, waitingFor = null, notice } = this.readiness;
    const text = `${JSON.stringify({ ready, waitingFor, notice })}\n`;
    this.publish();
    return { status: this.shared.status(query), type: json, text };
  }
}

function verdict(isHealthy: boolean, otherwise: string): Page {
  return isHealthy ? { status: 200, type: plain, text: 'ok\n' } : { status: 503, type: plain, text: `${otherwise}\n` };
}
