// SPDX-License-Identifier: Apache-2.0
// The listener for Redis clients (docs/caches.md). `RequestReader` parses a connection's commands, and `Dispatcher` executes
// them on a cache or through the `commands` table.
import { createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { createServer as createTlsServer, Server as TlsServer } from 'node:tls';
import type { SecureContextOptions, TlsOptions } from 'node:tls';
import type { HostPort } from '@shortlink/common/config/host-port.ts';
import type { BufferBudget } from '@shortlink/common/throttling/buffer-budget.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import { recheckMs } from '../auth/authenticator.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { countClientError } from '../shared/dropped-connections.ts';
import { boundAddress, handshakeTimeoutMs, listen, openConnections } from '../shared/listen.ts';
import { CommandTable } from './command-table.ts';
import type { RespCaches, RespCommands } from './resp-command.ts';
import { RespConnection } from './resp-connection.ts';
import type { ConnectionOptions } from './resp-connection.ts';

const keepAliveMs = 60_000;

export interface RespServerOptions {
  readonly caches: RespCaches;
  /** Every command that is not executed by a cache. */
  readonly commands: RespCommands;
  readonly authenticator: Authenticator;
  /** A connection that has not authenticated within this time is closed. */
  readonly authenticationTimeoutMs: number;
  /** Shared by the listeners of a node. */
  readonly outputBudget: BufferBudget;
  /** Likewise, for commands that have not been executed. Undefined if the node has no memory limit. */
  readonly inputBudget?: BufferBudget | undefined;
  readonly onDropped?: OnDropped;
  readonly tls?: TlsOptions | undefined;
  readonly onError: (error: unknown) => void;
}

export class RespServer {
  readonly #options: RespServerOptions;
  readonly #shared: ConnectionOptions;
  readonly #listener: Server;
  readonly #sockets: ReadonlySet<Socket>;
  readonly #connections = new Set<RespConnection>();
  readonly #replies = { ok: 0, error: 0 };
  #recheckTimer: NodeJS.Timeout | undefined;
  #nextId = 1;

  constructor(options: RespServerOptions) {
    const { commands, tls } = options;
    const onReply = (isError: boolean): void => void (isError ? this.#replies.error++ : this.#replies.ok++);
    this.#options = options;
    this.#shared = {
      ...options,
      table: new CommandTable(commands),
      onReply,
      onOutput: (bytes) => options.outputBudget.charge(bytes),
      onInput: (bytes) => options.inputBudget?.charge(bytes),
      countClients: () => this.connectionCount,
    };
    const settings = { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay: keepAliveMs };
    const accept = (socket: Socket): void => this.#accept(socket);
    this.#listener =
      tls === undefined
        ? createServer(settings, accept)
        : createTlsServer({ ...settings, handshakeTimeout: handshakeTimeoutMs, ...tls }, accept).on(
            'tlsClientError',
            (error, socket) => {
              countClientError(error, options.onDropped);
              socket.destroy();
            },
          );
    const holders = (sizeOf: (connection: RespConnection) => number) => () =>
      [...this.#connections].map((one) => ({ bytes: sizeOf(one), close: () => one.destroy() }));
    options.outputBudget.cover(holders((one) => one.unsentBytes));
    options.inputBudget?.cover(holders((one) => one.inputBytes));
    this.#sockets = openConnections(this.#listener);
  }

  get connectionCount(): number {
    return this.#connections.size;
  }

  /** @throws ListenError */
  async listen(address: HostPort): Promise<HostPort> {
    await listen(this.#listener, address);
    if (this.#options.authenticator.isConfigured) this.#recheckTimer = setInterval(() => this.#recheck(), recheckMs);
    return boundAddress(this.#listener);
  }

  /** Uses this certificate for new connections. Does nothing without TLS. */
  useCertificate(context: SecureContextOptions): void {
    if (this.#listener instanceof TlsServer) this.#listener.setSecureContext(context);
  }

  /** Adds the command counts since the previous call to the metrics. */
  publish(metrics: MetricsSink): void {
    for (const outcome of ['ok', 'error'] as const) {
      metrics.add('shortlink_node_resp_commands_total', this.#replies[outcome], { outcome });
      this.#replies[outcome] = 0;
    }
  }

  /**
   * Closes each connection after its current command. Any command for which the client receives no reply was not
   * executed.
   */
  closeConnections(): void {
    for (const connection of this.#connections) connection.close();
  }

  async drain(): Promise<void> {
    const closed = this.#closeListener();
    this.closeConnections();
    await closed;
  }

  async close(): Promise<void> {
    clearInterval(this.#recheckTimer);
    const closed = this.#closeListener();
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }

  async #closeListener(): Promise<void> {
    await new Promise<void>((resolve) => this.#listener.close(() => resolve()));
  }

  #accept(socket: Socket): void {
    const connection = new RespConnection(this.#nextId++, socket, this.#shared);
    this.#connections.add(connection);
    connection.onClose(() => this.#connections.delete(connection));
    if (connection.isAuthenticated) return;
    const expire = (): void => {
      if (connection.isAuthenticated) return;
      socket.destroy();
      this.#options.onDropped?.('timeout');
    };
    const timer = setTimeout(expire, this.#options.authenticationTimeoutMs);
    connection.onClose(() => clearTimeout(timer));
  }

  #recheck(): void {
    for (const connection of this.#connections) if (connection.isAuthenticated) void connection.recheck();
  }
}
