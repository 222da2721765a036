// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { startGrpc } from './testing/grpc-fixture.ts';

/** Returns the connection preface, empty settings, and a frame. */
function afterPreface(frameHex: string): Buffer {
  return Buffer.concat([
    Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
    Buffer.from(`000000040000000000${frameHex}`, 'hex'),
  ]);
}

test.each([
  ['HTTP/1.1', Buffer.from('GET / HTTP/1.1\r\nHost: example.com\r\n\r\n')],
  ['settings on a stream', afterPreface('000000040000000001')],
  ['headers that cannot be decoded', afterPreface('00000101050000000180')],
])('a connection that sends %s is counted, unlike one that only closes', async (_, bytes) => {
  const dropped: string[] = [];
  const grpc = await startGrpc({ onDropped: (reason) => dropped.push(reason) });
  onTestFinished(async () => grpc.close());
  const open = () =>
    connect(grpc.port, '127.0.0.1')
      .on('error', () => {})
      .resume();
  await once(open().end(afterPreface('')), 'close');
  expect(dropped).toEqual([]);
  open().write(bytes);
  await expect.poll(() => dropped).toEqual(['malformed']);
});
