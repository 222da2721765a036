// SPDX-License-Identifier: Apache-2.0
// Binds ports, and prevents exposing the APIs to other machines without authentication.
import { createServer, isIP } from 'node:net';
import type { Server, Socket } from 'node:net';
import { assert } from '@shortlink/common/assert.ts';
import { formatHostPort, isLoopback } from '@shortlink/common/config/host-port.ts';
import type { HostPort } from '@shortlink/common/config/host-port.ts';

/** The number of connections that the kernel queues until a server accepts them. */
export const backlog = 1024;

/** An address could not be bound. The message explains how to fix it. */
export class ListenError extends Error {
  override readonly name = 'ListenError';
}

/**
 * Resolves once the server accepts connections. Rejects with ListenError if the address cannot be bound.
 * @param reusePort lets several threads listen on the same address. The kernel gives each connection to one of them.
 */
export async function listen(server: Server, { host, port }: HostPort, reusePort = false): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const failed = (cause: NodeJS.ErrnoException): void => reject(listenError({ host, port }, cause));
    server.once('error', failed);
    server.listen({ host, port, backlog, reusePort }, () => {
      server.removeListener('error', failed);
      resolve();
    });
  });
}

/**
 * Rejects with ListenError if the address is in use. Threads that bind with SO_REUSEPORT cannot detect a conflict
 * themselves, because any process of the same user may share their address.
 */
export async function checkFree(address: HostPort): Promise<void> {
  const server = createServer();
  await listen(server, address);
  await new Promise((resolve) => server.close(resolve));
}

/** A TLS client must complete its handshake within this time. */
export const handshakeTimeoutMs = 10_000;

/**
 * Returns a continuously updated set of the server's open connections. Call this before the server listens. The set
 * includes connections with an unfinished TLS handshake. Node.js skips such connections when it closes a server's
 * connections, although `server.close` waits for them.
 */
export function openConnections(server: Server): ReadonlySet<Socket> {
  const open = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    open.add(socket);
    socket.once('close', () => open.delete(socket));
  });
  return open;
}

function listenError(address: HostPort, cause: NodeJS.ErrnoException): ListenError {
  const advice =
    cause.code === 'EADDRINUSE'
      ? 'the address is already in use: check whether this node is already running, or choose another address'
      : `${cause.message}: choose a local address that this user is allowed to bind`;
  return new ListenError(`cannot listen on ${formatHostPort(address)}: ${advice}`, { cause });
}

export function boundAddress(server: Server): HostPort {
  const address = server.address();
  assert(typeof address === 'object' && address !== null, 'a server that listens on TCP has an address');
  return { host: address.address, port: address.port };
}

export interface Exposure {
  /** The configuration option that sets the address. */
  readonly option: string;
  readonly address: HostPort;
}

/**
 * Returns the reason why an API must not listen on its address, or undefined if it may. Without tokens or client
 * certificates every request is allowed, so the API must use a loopback address. This is checked once at startup,
 * before any port is bound.
 */
export function exposureProblem(exposure: Exposure, hasAuthentication: boolean): string | undefined {
  const { option, address } = exposure;
  // Accept only `localhost` and IP addresses. Any other host name, even one that begins with "127.", may resolve to any
  // address.
  const isLocal = isLoopback(address.host) && (address.host === 'localhost' || isIP(address.host) !== 0);
  if (hasAuthentication || isLocal) return undefined;
  return (
    `${option} ${address.host} is not a loopback address, and no API tokens are configured: ` +
    `set auth.tokensFile, or listen on 127.0.0.1 or ::1`
  );
}
