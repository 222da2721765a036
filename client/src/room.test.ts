// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from './index.ts';

/**
 * Connects to a fake node. The node handles its first request with the first handler, its second request with the
 * second handler, and so on.
 */
async function connectTo(...handlers: readonly ((response: ServerResponse) => void)[]) {
  const urls: string[] = [];
  const server = createServer((request, response) => handlers[urls.push(request.url ?? '') - 1]?.(response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const nodes = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`];
  return { shortlink: connect({ nodes, live: nodes }), urls };
}

it('a publish is retried after a 503 response, but not after a broken connection (the outcome is unknown)', async () => {
  const { shortlink, urls } = await connectTo(
    (response) => response.writeHead(503).end('{"type":"unavailable","detail":"try again"}'),
    (response) => response.end('{"subscribers":2}'),
    (response) => response.destroy(),
  );
  const room = shortlink.room<number>('a/b #1');
  expect(await room.publish(1)).toBe(2);
  await expect(room.publish(2)).rejects.toThrow('fetch failed');
  expect(urls).toEqual(Array.from({ length: 3 }, () => '/api/v1/rooms/messages?room=a%2Fb+%231'));
});

it('a room subscription emits events for reconnects and non-JSON messages, and throws on a 403 response', async () => {
  const subscribed = 'event: subscribed\ndata: {"isComplete":true}\n\n';
  const message = (data: string): string => `event: message\ndata: ${JSON.stringify({ room: 'r', data })}\n\n`;
  const { shortlink } = await connectTo(
    (response) => response.end(subscribed + message('{"n":1}')),
    (response) => response.end(subscribed + message('plain')),
    (response) => response.writeHead(403).end('{"type":"forbidden","detail":"revoked"}'),
  );
  const events: unknown[] = [];
  const follow = async (): Promise<void> => {
    for await (const event of shortlink.room('r').events()) events.push(event);
  };
  await expect(follow()).rejects.toThrow('revoked');
  expect(events).toEqual([
    { type: 'subscribed', isComplete: true },
    { type: 'message', room: 'r', value: { n: 1 } },
    { type: 'interrupted', isComplete: true },
    { type: 'raw', room: 'r', data: 'plain' },
  ]);
});
