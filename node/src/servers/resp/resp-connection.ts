// SPDX-License-Identifier: Apache-2.0
// One client connection: its credentials, its input and output buffers, and flow control. The replies to all commands
// that arrive in one socket read are written together.
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { Permission } from '@shortlink/api/permissions.ts';
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import type { ServiceError } from '@shortlink/common/errors.ts';
import type { ByteString } from '../../ports/cache-peers.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { missingToken, requirePermissions } from '../auth/authorization.ts';
import type { Credentials } from '../auth/credentials.ts';
import type { Principal } from '../auth/principals.ts';
import type { CommandTable } from './command-table.ts';
import { Dispatcher } from './dispatcher.ts';
import { encodeReply } from './reply.ts';
import type { Protocol, Reply } from './reply.ts';
import { ProtocolError, RequestReader } from './request-reader.ts';
import type { RespRequest } from './request-reader.ts';
import type { RespCaches, RespSession } from './resp-command.ts';

/** Enough for `HELLO` with the longest token. */
const unauthenticatedMaxBytes = 16 * 1024;
/** Reading stops at this much unprocessed input. */
const inputMaxBytes = 256 * 1024;
/**
 * Execution pauses at this much unsent output. The limit is high because some clients send a whole pipeline before they
 * read.
 */
const outputPauseBytes = 16 * 2 ** 20;
const outputMaxBytes = 32 * 2 ** 20;
/** Tiny arguments and commands need up to this many times their size. */
const maxGrowth = 8;
const flushBytes = 64 * 1024;
/** How long a client may take to read its last replies. */
const lingerMs = 2000;

export interface ConnectionOptions {
  readonly onDropped?: OnDropped;
  readonly table: CommandTable;
  readonly caches: RespCaches;
  readonly authenticator: Authenticator;
  readonly onReply: (isError: boolean) => void;
  readonly onOutput: (bytes: number) => void;
  readonly onInput: (bytes: number) => void;
  readonly countClients: () => number;
  readonly onError: (error: unknown) => void;
}

export class RespConnection implements RespSession {
  readonly id: number;
  protocol: Protocol = 2;
  name = '';
  database: number | string = 0;
  subscriptions = 0;
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  #reader = new RequestReader();
  readonly #dispatcher: Dispatcher;
  readonly #recheckListeners: (() => void)[] = [];
  /** Commands that were parsed but not executed. They precede those in the reader. */
  readonly #returned: RespRequest[] = [];
  /**
   * Commands already counted against the rate limit. This prevents double counting, because the dispatcher checks a
   * command a second time if the command did not fit into a batch.
   */
  readonly #charged = new WeakSet<readonly ByteString[]>();
  #credentials: Credentials;
  #principal: Principal | undefined;
  #output: ByteString = '';
  #protocolError: ProtocolError | undefined;
  #isWaiting = false;
  #isClosing = false;

  constructor(id: number, socket: Socket, options: ConnectionOptions) {
    this.id = id;
    this.#socket = socket;
    this.#options = options;
    this.#credentials = {
      authorization: undefined,
      hasClientCertificate: socket instanceof TLSSocket && socket.authorized,
    };
    this.#principal = options.authenticator.principalOf(this.#credentials);
    this.#dispatcher = new Dispatcher({
      ...options,
      session: this,
      take: () => this.#take(),
      putBack: (requests) => void this.#returned.unshift(...requests),
      reply: (reply) => this.#reply(reply),
    });
    socket.on('data', (chunk: Buffer) => {
      if (this.#isClosing) return;
      this.#reader.push(chunk);
      this.#process();
      options.onInput(chunk.length * maxGrowth);
    });
    socket.on('drain', () => this.#process());
    socket.on('end', () => this.#process());
    socket.on('error', () => socket.destroy());
  }

  get isAuthenticated(): boolean {
    return this.#principal !== undefined;
  }

  get unsentBytes(): number {
    return this.#socket.destroyed ? 0 : this.#socket.writableLength;
  }

  /** The memory of the commands that are incomplete, queued in a transaction, or waiting for another node. */
  get inputBytes(): number {
    return this.#socket.destroyed ? 0 : this.#reader.heldBytes + this.#dispatcher.heldBytes;
  }

  get clientCount(): number {
    return this.#options.countClients();
  }

  async authenticate(token: ByteString): Promise<boolean> {
    const { authenticator } = this.#options;
    const credentials = { authorization: `Bearer ${token.trim()}`, hasClientCertificate: false };
    await authenticator.load(credentials);
    const principal = authenticator.principalOf(credentials);
    if (principal === undefined) return false;
    this.#credentials = credentials;
    this.#principal = principal;
    return true;
  }

  require(permissions: readonly Permission[]): void {
    if (this.#principal === undefined) throw missingToken();
    if (this.#principal.scope === undefined) requirePermissions(this.#principal, permissions);
  }

  charge(command: readonly ByteString[]): ServiceError | undefined {
    if (this.#principal?.requestsPerMinute === undefined || this.#charged.has(command)) return undefined;
    const excess = this.#options.authenticator.charge(this.#credentials);
    if (excess === undefined) this.#charged.add(command);
    return excess;
  }

  /** Closes the connection if its token has expired or was revoked. */
  async recheck(): Promise<void> {
    const { authenticator } = this.#options;
    const credentials = this.#credentials;
    try {
      await authenticator.load(credentials);
      if (credentials !== this.#credentials) return;
      this.#principal = authenticator.principalOf(credentials);
      this.require([]);
      for (const listener of this.#recheckListeners) listener();
    } catch {
      this.#socket.destroy();
    }
  }

  push(reply: Reply): void {
    if (this.#socket.writableLength > outputMaxBytes) {
      if (!this.#socket.destroyed) this.#options.onDropped?.('buffers');
      return void this.#socket.destroy();
    }
    if (this.#output === '') queueMicrotask(() => this.#flush());
    this.#write(reply);
  }

  close(): void {
    this.#isClosing = true;
    queueMicrotask(() => this.#process());
  }

  /** Closes the connection at once, and discards its input and unsent output. */
  destroy(): void {
    this.#isClosing = true;
    this.#reader = new RequestReader();
    this.#dispatcher.discardTransaction();
    this.#socket.destroy();
  }

  onClose(listener: () => void): void {
    if (this.#socket.closed) listener();
    else this.#socket.once('close', listener);
  }

  onRecheck(listener: () => void): void {
    this.#recheckListeners.push(listener);
  }

  #process(): void {
    const socket = this.#socket;
    try {
      const isIdle = this.#executeBuffered();
      if (isIdle && this.#protocolError !== undefined && !this.#isClosing)
        this.#reply({ error: `ERR Protocol error: ${this.#protocolError.message}` });
      this.#isClosing ||= isIdle && (this.#protocolError !== undefined || socket.readableEnded);
      this.#flush();
      if (!isIdle && !this.#isClosing && this.#reader.bufferedBytes > inputMaxBytes) socket.pause();
      else if (socket.isPaused()) socket.resume();
      if (this.#isClosing && !this.#isWaiting && socket.writable) this.#end();
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Returns true if every complete command has been executed. */
  #executeBuffered(): boolean {
    const socket = this.#socket;
    const pauseBytes = this.isAuthenticated ? outputPauseBytes : socket.writableHighWaterMark;
    while (!this.#isWaiting && !this.#isClosing && socket.writable && socket.writableLength < pauseBytes) {
      const request = this.#take();
      if (request === undefined) return true;
      const pending = this.#dispatcher.dispatch(request);
      if (pending === undefined) continue;
      this.#isWaiting = true;
      pending.then(
        () => {
          this.#isWaiting = false;
          this.#process();
        },
        (error: unknown) => this.#fail(error),
      );
    }
    return false;
  }

  #take(): RespRequest | undefined {
    if (this.#returned.length > 0) return this.#returned.shift();
    if (this.#protocolError !== undefined) return undefined;
    try {
      return this.#reader.next(this.isAuthenticated ? cacheLimits.messageMaxBytes : unauthenticatedMaxBytes);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#protocolError = error;
      this.#options.onDropped?.('malformed');
      return undefined;
    }
  }

  #reply(reply: Reply): void {
    this.#options.onReply(typeof reply === 'object' && reply !== null && 'error' in reply);
    this.#write(reply);
  }

  #write(reply: Reply): void {
    this.#output += encodeReply(reply, this.protocol);
    if (this.#output.length > flushBytes) this.#flush();
  }

  #flush(): void {
    if (this.#output !== '' && this.#socket.writable) this.#socket.write(this.#output, 'latin1');
    this.#options.onOutput(this.#output.length);
    this.#output = '';
  }

  /**
   * Half-closes the socket but keeps reading and discarding input, because closing with unread input would reset the
   * connection and lose replies.
   */
  #end(): void {
    this.#socket.end();
    const timer = setTimeout(() => this.#socket.destroy(), lingerMs);
    this.onClose(() => clearTimeout(timer));
  }

  #fail(error: unknown): void {
    this.#options.onError(error);
    this.#socket.destroy();
  }
}
