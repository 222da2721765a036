// SPDX-License-Identifier: Apache-2.0
// Opens a port for HTTP, with or without TLS, and closes it at a shutdown.
import { createServer } from 'node:http';
import type { IncomingMessage, RequestListener, Server, ServerOptions } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { Server as TlsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import type { HostPort } from '@shortlink/common/host-port.ts';
import { firstRequestGraceMs, untilNoneConnects } from './late-clients.ts';
import { boundAddress, handshakeTimeoutMs, listen, openConnections } from './listen.ts';

export interface HttpListenerOptions {
  /** Bytes of the head of a request. */
  readonly headMaxBytes: number;
  readonly maxConnections: number;
  /** How long a connection may be open without a request. */
  readonly idleTimeoutMs: number;
  /** How long a client may take to send a request; 60 s by default. */
  readonly requestTimeoutMs?: number;
  /** Turns on TLS; with `requestCert` and `ca` clients may authenticate by certificate. */
  readonly tls?: TlsOptions | undefined;
}

/** A port for HTTP/1.1. */
export class HttpListener {
  readonly #server: Server | TlsServer;
  readonly #connections: ReadonlySet<Socket>;
  /** Connections without a request so far. Node.js does not count them as idle, and a closed server has no time limit for them. */
  readonly #unused = new Set<Socket>();

  constructor(options: HttpListenerOptions, handle: RequestListener) {
    const settings: ServerOptions = {
      maxHeaderSize: options.headMaxBytes,
      headersTimeout: 10_000,
      requestTimeout: options.requestTimeoutMs ?? 60_000,
      keepAliveTimeout: options.idleTimeoutMs,
    };
    this.#server =
      options.tls === undefined
        ? createServer(settings, handle)
        : createTlsServer({ ...settings, handshakeTimeout: handshakeTimeoutMs, ...options.tls }, handle);
    this.#server.maxConnections = options.maxConnections;
    this.#connections = openConnections(this.#server);
    this.#server.on(options.tls === undefined ? 'connection' : 'secureConnection', (socket: Socket) => {
      this.#unused.add(socket);
      socket.once('close', () => this.#unused.delete(socket));
    });
    this.#server.on('request', ({ socket }: IncomingMessage) => this.#unused.delete(socket));
  }

  /** Resolves with the address that was bound; rejects when that fails. */
  async listen(address: HostPort): Promise<HostPort> {
    await listen(this.#server, address);
    return boundAddress(this.#server);
  }

  /** Uses this certificate for new connections; open ones stay as they are. Does nothing without TLS. */
  useCertificate(context: SecureContextOptions): void {
    if ('setSecureContext' in this.#server) this.#server.setSecureContext(context);
  }

  /**
   * Closes idle connections, and the port once clients have stopped connecting, within `lameDuckMs`. Resolves when all
   * connections are closed.
   */
  async drain(lameDuckMs: number): Promise<void> {
    await untilNoneConnects(this.#server, lameDuckMs);
    const sweep = setInterval(() => this.#unused.forEach((socket) => socket.destroy()), firstRequestGraceMs);
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      this.#server.closeIdleConnections();
    });
    clearInterval(sweep);
  }

  /** Closes all connections at once. */
  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      for (const socket of this.#connections) socket.destroy();
    });
  }
}
