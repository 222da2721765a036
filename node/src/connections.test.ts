// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { freeBasePort } from '../../e2e/harness/ports.ts';

let directory: string;
let child: ChildProcess;
let ports: Readonly<Record<'redirect' | 'api' | 'ops' | 'peer', number>>;
const sockets: Socket[] = [];

/**
 * Starts a node that is limited to 400 open files. This limit leaves 200 file descriptors for client connections, of
 * which 50 are for the APIs.
 */
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-connections-'));
  const base = await freeBasePort(1);
  ports = { redirect: base, api: base + 100, ops: base + 200, peer: base + 300 };
  const addresses = Object.entries(ports).flatMap(([name, port]) => [`--${name}.address`, `127.0.0.1:${port}`]);
  const names = ['--node.name', 'a', '--cluster.initialNodes', `a=127.0.0.1:${ports.peer}`, '--data.dir', directory];
  const program = [join(import.meta.dirname, 'cli', 'main.ts'), 'node', ...names, ...addresses];
  const shell = ['-c', 'ulimit -n 400; exec "$0" "$@"', process.execPath, '--disable-warning=ExperimentalWarning'];
  child = spawn('/bin/sh', [...shell, ...program, '--grpc.address', '127.0.0.1:0'], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let stderr = '';
  child.stderr?.on('data', (chunk: Buffer) => (stderr += chunk.toString()));
  try {
    await vi.waitUntil(async () => (await status('ops', '/readyz')) === 200, { timeout: 60_000 });
  } catch (cause) {
    throw new Error(`the node did not become ready:\n${stderr}`, { cause });
  }
});
afterAll(async () => {
  for (const socket of sockets) socket.destroy();
  if (child.exitCode === null && child.kill('SIGKILL')) await once(child, 'exit');
  rmSync(directory, { recursive: true, force: true });
});

async function status(listener: keyof typeof ports, path: string): Promise<number | undefined> {
  return fetch(`http://127.0.0.1:${ports[listener]}${path}`).then(
    (response) => response.status,
    () => undefined,
  );
}

/** Opens idle connections. The node may close them at once. */
async function crowd(listener: keyof typeof ports, count: number): Promise<void> {
  const open = async (): Promise<void> => {
    const socket = connect(ports[listener], '127.0.0.1');
    sockets.push(socket);
    await once(socket, 'connect');
    socket.on('error', () => {});
  };
  await Promise.all(Array.from({ length: count }, open));
  // The node accepts connections in order. Once this later request completes, the node has accepted all the idle
  // connections.
  await status(listener, '/');
}

async function rejectedByApis(): Promise<string | undefined> {
  const metrics = await (await fetch(`http://127.0.0.1:${ports.ops}/metrics`)).text();
  return /^shortlink_node_api_connections_dropped_total (\d+)$/m.exec(metrics)?.[1];
}

it('serves redirects even when idle connections have exhausted the API connection limit', async () => {
  await crowd('api', 300);
  expect(await status('redirect', '/none')).toBe(404);
  await expect.poll(rejectedByApis).toBe('251');
});
