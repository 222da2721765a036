// SPDX-License-Identifier: Apache-2.0
// Detects whether a port is in use, and by which process.
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';

/** An address on which this process cannot listen. */
export interface TakenAddress {
  readonly address: string;
  /** The ID of the process that is using the address, or undefined if the process is unknown. */
  readonly pid: number | undefined;
  /** The problem and a suggested fix. Messages print this text directly after the address. */
  readonly problem: string;
}

interface PortOwner {
  readonly pid: number;
  /**
   * The program name and, for a node, its configuration file. Other arguments are omitted because they may contain
   * secrets.
   */
  readonly name: string;
}

const listening = '0A';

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

/**
 * Finds the process that listens on a port, like `ss -lp`. Returns undefined for other users' processes and on systems
 * without /proc.
 */
function ownerOfPort(port: number): PortOwner | undefined {
  const sockets = new Set(['tcp', 'tcp6'].flatMap((table) => socketsOn(port, table)));
  if (sockets.size === 0) return undefined;
  for (const pid of entries('/proc').filter((name) => /^\d+$/.test(name))) {
    const files = entries(`/proc/${pid}/fd`).map((file) => orEmpty(() => readlinkSync(`/proc/${pid}/fd/${file}`)));
    if (files.some((file) => sockets.has(file))) return { pid: Number(pid), name: nameOf(pid) };
  }
  return undefined;
}

/** Returns the port's listening sockets, named as in `/proc/PID/fd`. The columns are described in proc_net_tcp(5). */
function socketsOn(port: number, table: string): string[] {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const rows = read(`/proc/net/${table}`)
    .split('\n')
    .map((line) => line.trim().split(/\s+/));
  return rows
    .filter(([, local = '', , state]) => state === listening && local.endsWith(wanted))
    .map((columns) => `socket:[${columns[9]}]`);
}

function nameOf(pid: string): string {
  const argv = read(`/proc/${pid}/cmdline`).split('\0');
  const config = argv[argv.indexOf('--config') + 1];
  const isNode = argv.includes('node') && argv.includes('--config') && config !== undefined;
  return isNode ? `shortlink node --config ${shellWord(config)}` : read(`/proc/${pid}/comm`).trim();
}

function entries(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

function read(file: string): string {
  return orEmpty(() => readFileSync(file, 'utf8'));
}

/** Ignores errors, because a process may exit during the scan or belong to another user. */
function orEmpty(get: () => string): string {
  try {
    return get();
  } catch {
    return '';
  }
}
