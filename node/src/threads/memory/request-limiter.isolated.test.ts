// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Socket } from 'node:net';
import { expect, test, vi } from 'vitest';
import { configWith } from '../testing/config.ts';
import { usedBytes } from './process-usage.ts';
import { newRequestMemory, newScryptWithinMemory } from './request-limiter.ts';

vi.mock('../../adapters/system/process-memory.ts', () => ({ anonymousBytes: () => 230 * 2 ** 20 }));

test.for([
  { limit: '256MiB', expected: 32 },
  { limit: '264MiB', expected: 36 },
  { limit: '512MiB', expected: 200 },
])('a node that uses 230 MiB of $limit admits $expected of 200 HTTP/2 connections', async ({ limit, expected }) => {
  const memory = newRequestMemory(configWith({ 'node.memoryBytes': limit }));
  const before = usedBytes();
  const sockets = Array.from({ length: 200 }, () => new Socket());
  for (const socket of sockets) memory?.admitHttp2(socket);
  expect(sockets.filter(({ destroyed }) => !destroyed)).toHaveLength(expected);
  expect(usedBytes() - before).toBe(expected * 72 * 1024);
  await Promise.all(sockets.map(async (socket) => once(socket.destroy(), 'close')));
  expect(usedBytes()).toBe(before);
});

test('a single password hash may use the margin below the limit, but a burst may not', async () => {
  const scrypt = newScryptWithinMemory(configWith({ 'node.memoryBytes': '270MiB' }));
  const hash = async (): Promise<Uint8Array> => scrypt(Uint8Array.of(1), Uint8Array.of(2));
  expect(await hash()).toHaveLength(32);
  const results = await Promise.allSettled(Array.from({ length: 10 }, hash));
  expect(new Set(results.map(({ status }) => status))).toEqual(new Set(['rejected']));
});
