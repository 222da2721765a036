// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { expect, test, vi } from 'vitest';
import { HttpLimits } from './http-limits.ts';

test('a connection that pipelines too many requests is closed, and the others only wait for that', async () => {
  const onDropped = vi.fn<() => void>();
  const limits = new HttpLimits(() => Infinity, onDropped);
  const greedy = new Socket();
  const other = new Socket();
  limits.addConnection(greedy);
  limits.addConnection(other);
  const send = (socket: Socket): boolean => limits.addRequest(socket, new ServerResponse(new IncomingMessage(socket)));
  expect(Array.from({ length: 4100 }, () => send(greedy)).indexOf(false)).toBe(4097);
  expect(other.isPaused()).toBe(true);
  await once(greedy, 'close');
  expect(other.isPaused()).toBe(false);
  expect([send(other), send(other)]).toEqual([true, true]);
  expect(onDropped.mock.calls).toEqual([['pipelining']]);
});
