// SPDX-License-Identifier: Apache-2.0
// Opens a port for HTTP, with or without TLS, and closes it at a shutdown.
import type { IncomingMessage, RequestListener, Server, ServerOptions, ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { Server as TlsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import type { HostPort } from '@shortlink/common/host-port.ts';
import { clientErrorResponse } from './client-error.ts';
import { firstRequestGraceMs, untilNoneConnects } from './late-clients.ts';
import { boundAddress, handshakeTimeoutMs, listen, openConnections } from './listen.ts';
import { createServer } from './node-http.ts';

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
  /** The answer to the latest request of a connection, until it is sent. */
  readonly #answering = new WeakMap<Socket, ServerResponse>();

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
    this.#server.on('checkContinue', (message: IncomingMessage, response: ServerResponse) => {
      continueOnRead(message, response);
      this.#server.emit('request', message, response);
    });
    this.#server.on('clientError', (error: NodeJS.ErrnoException, socket: Socket) => {
      if (socket.writable && this.#answering.get(socket)?.headersSent !== true)
        socket.write(clientErrorResponse(error, options.headMaxBytes));
      socket.destroy();
    });
    this.#server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
      this.#unused.delete(socket);
      this.#answering.set(socket, response);
      response.on('finish', () => {
        if (this.#answering.get(socket) === response) this.#answering.delete(socket);
      });
    });
    // With this listener Node.js closes no connection at a time-out. One during an answer is for the handler that has set it.
    this.#server.on('timeout', (socket: Socket) => {
      if (this.#answering.has(socket)) return;
      // Any byte starts the idle time anew.
      const { bytesRead } = socket;
      destroyAfterReading(socket, () => socket.bytesRead === bytesRead);
    });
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
    const sweep = setInterval(() => {
      for (const socket of this.#unused) destroyAfterReading(socket, () => this.#unused.has(socket));
    }, firstRequestGraceMs);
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

/** For timers: after a stall of this thread, they run before what a client has sent meanwhile is read. */
function destroyAfterReading(socket: Socket, isStillDue: () => boolean): void {
  setImmediate(() => {
    if (isStillDue()) socket.destroy();
  });
}

/** Defers "100 Continue" until the handler reads the body, so that a rejected upload is never sent. */
function continueOnRead(message: IncomingMessage, response: ServerResponse): void {
  const onListener = (event: string | symbol): void => {
    if (event !== 'data' && event !== 'readable') return;
    message.off('newListener', onListener);
    if (!response.headersSent) response.writeContinue();
  };
  message.on('newListener', onListener);
}
