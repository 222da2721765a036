// SPDX-License-Identifier: Apache-2.0
// Binds ports, and refuses to open the APIs to other machines without authentication.
import { createServer, isIP } from 'node:net';
import type { Server, Socket } from 'node:net';
import { assert } from '@shortlink/common/assert.ts';
import { formatHostPort, isLoopback } from '@shortlink/common/host-port.ts';
import type { HostPort } from '@shortlink/common/host-port.ts';

/** An address that cannot be bound; the message says what to do. */
export class ListenError extends Error {
  override readonly name = 'ListenError';
}

/**
 * Resolves once the server accepts connections; rejects with ListenError when the address cannot be bound.
 * @param reusePort several threads listen on the same address, and the system gives each connection to one of them.
 */
export async function listen(server: Server, { host, port }: HostPort, reusePort = false): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const failed = (cause: NodeJS.ErrnoException): void => reject(listenError({ host, port }, cause));
    server.once('error', failed);
    server.listen({ host, port, backlog: 1024, reusePort }, () => {
      server.removeListener('error', failed);
      resolve();
    });
  });
}

/**
 * Rejects with ListenError when the address cannot be bound now. Threads that share an address would not notice: the
 * system lets every process of the same user join them (SO_REUSEPORT).
 */
export async function checkFree(address: HostPort): Promise<void> {
  const server = createServer();
  await listen(server, address);
  await new Promise((resolve) => server.close(resolve));
}

/** A client that connects to a port for TLS must have completed its handshake after this time. */
export const handshakeTimeoutMs = 10_000;

/**
 * Returns the connections that a server has open. Call it before the server listens. Those without a complete TLS
 * handshake are among them: Node.js does not close them with the others, and `server.close` waits for them.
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
  /** The option that names the address. */
  readonly option: string;
  readonly address: HostPort;
}

/**
 * Returns why an API must not listen on its address, or undefined when it may. Without tokens and client certificates
 * every request is allowed, so the address must be a loopback one. Checked once at start, before any port is bound.
 */
export function exposureProblem(exposure: Exposure, hasAuthentication: boolean): string | undefined {
  const { option, address } = exposure;
  // A host name may resolve to any address, even one that begins with "127.".
  const isLocal = isLoopback(address.host) && (address.host === 'localhost' || isIP(address.host) !== 0);
  if (hasAuthentication || isLocal) return undefined;
  return (
    `${option} ${address.host} is not a loopback address, and no API tokens are configured: ` +
    `set auth.tokensFile, or listen on 127.0.0.1 or ::1`
  );
}
