// SPDX-License-Identifier: Apache-2.0
// Detects whether a port is in use, and by which process.
import { createServer } from 'node:net';
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import { ownerOfPort } from './port-owner.ts';

/** An address on which this process cannot listen. */
export interface TakenAddress {
  readonly address: string;
  /** The ID of the process that is using the address, or undefined if the process is unknown. */
  readonly pid: number | undefined;
  /** The problem and a suggested fix. Messages print this text directly after the address. */
  readonly problem: string;
}

/** Returns the first of the addresses on which this process cannot listen; undefined when all are free. */
export async function firstTaken(addresses: readonly string[]): Promise<TakenAddress | undefined> {
  for (const address of addresses) {
    const { host, port } = checkedHostPort(address);
    const code = await listenError(host, port);
    if (code === undefined) continue;
    if (code !== 'EADDRINUSE') return { address, pid: undefined, problem: `cannot be used (${code})` };
    const owner = ownerOfPort(port);
    const who = owner === undefined ? 'another process' : `process ${owner.pid} (${owner.name})`;
    return { address, pid: owner?.pid, problem: `is in use by ${who}: stop it` };
  }
  return undefined;
}

async function listenError(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}
