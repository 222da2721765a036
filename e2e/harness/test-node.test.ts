// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { isAlive } from './test-node.ts';

// The last thread to exit frees the memory before it closes the port, so a large buffer keeps the port open for longer.
const listener = `
  globalThis.memory = Buffer.alloc(2 ** 27, 1);
  const server = require('node:net').createServer().listen(0, '127.0.0.1', () => process.send(server.address().port));`;

it.runIf(process.platform === 'linux')(
  'a killed process counts as alive until its port is free',
  { repeats: 4 },
  async () => {
    const child = spawn(process.execPath, ['-e', listener], { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    const [port] = await once(child, 'message');
    const pid = Number(child.pid);
    expect(isAlive(pid)).toBe(true);

    child.kill('SIGKILL');
    // Poll without yielding, so that the child remains a zombie.
    const deadlineMs = performance.now() + 30_000;
    while (isAlive(pid) && performance.now() < deadlineMs);

    expect(isAlive(pid)).toBe(false);
    const server = createServer().listen(port, '127.0.0.1');
    onTestFinished(() => void server.close());
    await expect(once(server, 'listening')).resolves.toEqual([]);
  },
);
