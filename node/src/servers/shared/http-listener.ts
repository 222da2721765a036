// SPDX-License-Identifier: Apache-2.0
// An HTTP or HTTPS listener with timeouts, a connection limit and graceful shutdown.
import { once } from 'node:events';
import type { IncomingMessage, RequestListener, Server, ServerOptions, ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { Server as TlsServer } from 'node:https';
import type { Server as TcpServer, Socket } from 'node:net';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import { uncached } from '@shortlink/common/links/cache-control.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import type { RequestMemory } from '../memory/request-memory.ts';
import { countClientError, wasStalled } from './dropped-connections.ts';
import { firstRequestGraceMs, waitUntilQuiet } from './late-clients.ts';
import { backlog, boundAddress, handshakeTimeoutMs, listen, openConnections } from './listen.ts';
import { createServer, setMaxIdleHTTPParsers, STATUS_CODES } from './node-http.ts';
import type { RemovalWatch } from './removal-watch.ts';

export interface HttpListenerOptions {
  /** The maximum size of a request head. */
  readonly headMaxBytes: number;
  readonly maxConnections: number;
  /** How long a connection may be open without a request, or without reading a complete response. */
  readonly idleTimeoutMs: number;
  /** Enables TLS. With `requestCert` and `ca`, clients may authenticate with a certificate. */
  readonly tls?: TlsOptions | undefined;
  readonly removal?: RemovalWatch | undefined;
  readonly memory?: RequestMemory | undefined;
  readonly onDropped?: OnDropped | undefined;
}

/** Allows for a large body on a slow connection. The reader of a body ends an upload that has stalled. */
const uploadMaxMs = 60 * 60_000;
/** A pooled parser keeps the last headers of its closed connection, so the default pool of 1,000 can hold 64 MiB. */
const idleParsersWithinLimit = 64;

/** Serves HTTP/1.1 on one port. */
export class HttpListener {
  readonly #server: Server | TlsServer;
  readonly #connections: ReadonlySet<Socket>;
  /**
   * Connections that have not sent a request yet. Node.js does not count them as idle, and never times them out once
   * the server is closed.
   */
  readonly #unused = new Set<Socket>();
  /** The response to each connection's latest request, until it has been sent. */
  readonly #activeResponses = new WeakMap<Socket, ServerResponse>();

  constructor(options: HttpListenerOptions, handle: RequestListener) {
    const { memory, onDropped } = options;
    if (memory !== undefined) setMaxIdleHTTPParsers(idleParsersWithinLimit);
    const serve: RequestListener = (message, response) => {
      if (memory?.http.addRequest(message.socket, response) !== false) handle(message, response);
    };
    const settings: ServerOptions = {
      maxHeaderSize: options.headMaxBytes,
      headersTimeout: 10_000,
      requestTimeout: uploadMaxMs,
      keepAliveTimeout: options.idleTimeoutMs,
    };
    this.#server =
      options.tls === undefined
        ? createServer(settings, serve)
        : createTlsServer({ ...settings, handshakeTimeout: handshakeTimeoutMs, ...options.tls }, serve);
    this.#server.maxConnections = options.maxConnections;
    this.#server.on('drop', () => onDropped?.('limit'));
    this.#connections = openConnections(this.#server);
    this.#server.on(options.tls === undefined ? 'connection' : 'secureConnection', (socket: Socket) => {
      memory?.http.addConnection(socket);
      this.#unused.add(socket);
      socket.once('close', () => {
        this.#unused.delete(socket);
        if (wasStalled(socket)) onDropped?.('timeout');
      });
    });
    this.#server.on('checkContinue', (message: IncomingMessage, response: ServerResponse) => {
      continueOnRead(message, response);
      this.#server.emit('request', message, response);
    });
    this.#server.on('clientError', (error: NodeJS.ErrnoException, socket: Socket) => {
      countClientError(error, onDropped);
      if (socket.writable && this.#activeResponses.get(socket)?.headersSent !== true)
        socket.write(clientErrorResponse(error, options.headMaxBytes));
      socket.destroy();
    });
    this.#server.on('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
      this.#unused.delete(socket);
      this.#activeResponses.set(socket, response);
      response.on('finish', () => {
        if (this.#activeResponses.get(socket) === response) this.#activeResponses.delete(socket);
      });
    });
    this.#server.prependListener('request', ({ socket }: IncomingMessage, response: ServerResponse) => {
      response.on('prefinish', () => closeIfUnread(socket, response, options));
    });
    // Registering this listener stops Node.js from closing connections on a timeout. If a response is in progress, the
    // request handler that set the timeout is responsible for handling it.
    this.#server.on('timeout', (socket: Socket) => {
      if (this.#activeResponses.has(socket)) return;
      // Any received byte resets the idle timeout.
      const { bytesRead } = socket;
      destroyAfterReading(socket, () => socket.bytesRead === bytesRead);
    });
    if (options.removal !== undefined) this.#closeWhileLeaving(options.removal);
  }

  #closeWhileLeaving(removal: RemovalWatch): void {
    this.#server.prependListener('request', (_message: IncomingMessage, response: ServerResponse) => {
      if (removal.isLeaving) response.setHeader('connection', 'close');
    });
    // A newly opened connection is not closed until the next sweep, which gives it time to send its first request.
    let unusedBefore: readonly Socket[] = [];
    removal.onSweep(() => {
      this.#server.closeIdleConnections();
      for (const socket of unusedBefore) destroyAfterReading(socket, () => this.#unused.has(socket));
      unusedBefore = [...this.#unused];
    });
  }

  /** Resolves with the bound address, or rejects if binding fails. */
  async listen(address: HostPort): Promise<HostPort> {
    await listen(this.#server, address);
    return boundAddress(this.#server);
  }

  /** Takes over the socket of a listening server, and serves the unread connections that it has already accepted. */
  async adopt(listening: TcpServer, accepted: readonly Socket[]): Promise<void> {
    await once(this.#server.listen(listening, backlog), 'listening');
    for (const socket of accepted) this.#server.emit('connection', socket);
  }

  /** Uses this certificate for new connections. Existing connections are unaffected. Does nothing without TLS. */
  useCertificate(context: SecureContextOptions): void {
    if ('setSecureContext' in this.#server) this.#server.setSecureContext(context);
  }

  /**
   * Waits until clients have stopped connecting, or for `lameDuckMs`, then closes the port and the idle connections.
   * Resolves when all connections are closed.
   */
  async drain(lameDuckMs: number): Promise<void> {
    await waitUntilQuiet(this.#server, lameDuckMs);
    const sweep = setInterval(() => {
      for (const socket of this.#unused) destroyAfterReading(socket, () => this.#unused.has(socket));
    }, firstRequestGraceMs);
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      this.#server.closeIdleConnections();
    });
    // Node.js does not wait for adopted connections.
    await Promise.all(
      [...this.#connections].map(async (socket) => new Promise((resolve) => socket.once('close', resolve))),
    );
    clearInterval(sweep);
  }

  /** Closes all connections immediately. */
  async close(): Promise<void> {
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      for (const socket of this.#connections) socket.destroy();
    });
  }
}

/**
 * Destroys a timed-out socket, but only after pending input has been read. After this thread stalls, timers run before
 * that input, so an active connection could look idle.
 */
function destroyAfterReading(socket: Socket, isStillDue: () => boolean, onDropped?: OnDropped): void {
  setImmediate(() => {
    if (socket.destroyed || !isStillDue()) return;
    socket.destroy();
    onDropped?.('timeout');
  });
}

/** A response keeps its memory until it has been sent, so a client that stops reading it is disconnected. */
function closeIfUnread(socket: Socket, response: ServerResponse, options: HttpListenerOptions): void {
  if (socket.writableLength === 0) return;
  // Node.js restarts this timeout whenever the write has made progress.
  response.setTimeout(options.idleTimeoutMs, () =>
    destroyAfterReading(socket, () => !response.writableFinished, options.onDropped),
  );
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

/**
 * Returns the raw response to a request that Node.js could not parse. The response has the status that Node.js would
 * send by default, plus a problem body.
 */
function clientErrorResponse({ code = '', message }: NodeJS.ErrnoException, headMaxBytes: number): string {
  const problems: Readonly<Record<string, readonly [status: number, detail: string]>> = {
    HPE_HEADER_OVERFLOW: [
      431,
      `the URL and headers exceed the limit of ${headMaxBytes} bytes; for a watch, use a prefix or fewer items`,
    ],
    HPE_CHUNK_EXTENSIONS_OVERFLOW: [413, 'the chunk extensions of the request body are too large'],
    ERR_HTTP_REQUEST_TIMEOUT: [408, 'timed out waiting for the request'],
  };
  const [status, detail] = problems[code] ?? [400, `the request is not valid HTTP/1.1 (${message})`];
  const title = STATUS_CODES[status];
  const body = JSON.stringify({ type: 'about:blank', title, status, detail, retryable: status === 408 });
  return [
    `HTTP/1.1 ${status} ${title}`,
    'Connection: close',
    `Cache-Control: ${uncached}`,
    'Content-Type: application/problem+json',
    `Content-Length: ${Buffer.byteLength(body)}`,
    // Allow any origin: the Origin header could not be parsed, and the response contains nothing private.
    'Access-Control-Allow-Origin: *',
    '',
    body,
  ].join('\r\n');
}
