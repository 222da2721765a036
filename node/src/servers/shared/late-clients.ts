// SPDX-License-Identifier: Apache-2.0
// Keeps a port open at a shutdown for clients whose load balancer has noticed it late.
import type { Server } from 'node:net';
import { setImmediate as turn, setTimeout as sleep } from 'node:timers/promises';

/** Without a new connection for this time, the load balancers are taken to have noticed. */
const quietMs = 500;
const longestMs = 3000;

/** How long a drain waits for the first request of a connection, which may be that of a late client. */
export const firstRequestGraceMs = 1000;

/**
 * Resolves when clients have stopped connecting, after `lameDuckMs` or 3 s at the latest. The system would reset the
 * connections that arrive while the port is closed.
 */
export async function untilNoneConnects(
  server: Server,
  lameDuckMs: number,
  pause: (ms: number) => Promise<void> = sleep,
): Promise<void> {
  const limitMs = Math.min(lameDuckMs, longestMs);
  let connected = true;
  const onConnection = (): void => void (connected = true);
  server.on('connection', onConnection);
  for (let waitedMs = 0; connected && waitedMs < limitMs; waitedMs += quietMs) {
    connected = false;
    await pause(Math.min(quietMs, limitMs - waitedMs));
    // After a stall of this thread, the pause ends before the connections that wait are accepted.
    await turn();
  }
  server.off('connection', onConnection);
}
