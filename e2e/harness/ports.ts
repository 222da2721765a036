// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { defined } from '@shortlink/common/assert.ts';

const offsets = [0, 100, 200, 300, 400, 500, 600];
const firstBase = 21_000;
// All ports stay below 32,768, which is the start of Linux's ephemeral port range.
const bases = 8;
const stepPorts = 700;
/** 0 or 1, because at most two Vitest workers run scenarios. */
export const workerIndex: number = Number(process.env['VITEST_POOL_ID'] ?? 0) % 2;
/** The workers use separate ranges, because a port is also free while its node is starting or stopped. */
const workerBase = firstBase + workerIndex * bases * stepPorts;

let given = 0;

/**
 * Returns a base port for a cluster of `nodes` nodes. All of the cluster's ports are currently free, and this process
 * has not used the base port recently.
 */
export async function freeBasePort(nodes: number): Promise<number> {
  const start = process.pid + given;
  for (let i = 0; i < bases; i++) {
    const base = workerBase + ((start + i) % bases) * stepPorts;
    const ports = offsets.flatMap((offset) => Array.from({ length: nodes }, (_, n) => base + offset + n));
    const free = await Promise.all(ports.map(isFree));
    if (!free.every(Boolean)) continue;
    given += i + 1;
    return base;
  }
  throw new Error('could not find a range of free ports on the loopback interface');
}

async function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

/** Returns a loopback port that is currently free. */
export async function freePort(): Promise<number> {
  return defined((await freePorts(1))[0], 'port');
}

/** Returns distinct loopback ports that are currently free. Separate calls to `freePort` may return the same port. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  try {
    await Promise.all(servers.map(async (server) => once(server, 'listening')));
    return servers.map((server) => (server.address() as AddressInfo).port);
  } finally {
    await Promise.all(servers.map(async (server) => once(server.close(), 'close')));
  }
}
