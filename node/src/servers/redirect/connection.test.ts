// SPDX-License-Identifier: Apache-2.0
import { Socket } from 'node:net';
import { expect, test, vi } from 'vitest';
import { CodeBatcher } from './code-batcher.ts';
import { Connection } from './connection.ts';
import { Responses } from './responses.ts';
import { VisitorPages } from './visitor-pages.ts';

const request = 'GET /a HTTP/1.1\r\nHost: a\r\n\r\n';
const limits = { maxPipelined: 8, headTimeoutMs: 10_000, idleTimeoutMs: 60_000, writeTimeoutMs: 10_000 };

/**
 * Creates a connection. The test controls its input, its clock and its timeout sweeps. `seen` records the status of
 * each response, followed by the string `end` when the connection closes.
 */
function connected(lookupMs = 0) {
  const server = { nowMs: 0, isDraining: false };
  const monotonicMs = (): number => server.nowMs;
  const seen: string[] = [];
  const note = (out: unknown): boolean => seen.push(...(String(out).match(/(?<=HTTP\/1\.1 )\d+/g) ?? [])) >= 0;
  const socket = new Socket();
  vi.spyOn(socket, 'write').mockImplementation(note);
  vi.spyOn(socket, 'end').mockImplementation((out: unknown) => {
    note(out);
    seen.push('end');
    return socket;
  });
  const batcher = new CodeBatcher(
    {
      resolver: {
        now: () => {
          server.nowMs += lookupMs;
          return { kind: 'gone' };
        },
        groupOf: () => 0,
        resolve: async () => [],
      },
      maxInFlight: 1,
      patienceMs: 1,
      pace: { minGapMs: 1, maxGapMs: 1, fullCodes: 1, busyCodesPerSecond: 1 },
      maxWaiting: 1,
      monotonicMs,
      onBatch: () => {},
      onResolved: () => {},
      onError: (error) => expect.fail(String(error)),
    },
    () => {},
  );
  const dropped: string[] = [];
  let isDirty = false;
  const connection = new Connection(socket, {
    batcher,
    responses: new Responses({ status: 302, maxAgeSeconds: 0, clock: { nowMs: monotonicMs, monotonicMs } }),
    pages: new VisitorPages(),
    limits,
    monotonicMs,
    isDraining: () => server.isDraining,
    count: () => {},
    onDropped: (reason) => dropped.push(reason),
    dirty: () => void (isDirty = true),
  });
  const flush = (): readonly string[] => {
    if (isDirty) connection.flush();
    isDirty = false;
    return seen;
  };
  const send = (text: string): readonly string[] => {
    socket.emit('data', Buffer.from(text, 'latin1'));
    return flush();
  };
  const sweepAt = (nowMs: number): readonly string[] => {
    server.nowMs = nowMs;
    connection.sweep(nowMs);
    return flush();
  };
  return { connection, server, socket, send, sweepAt, dropped, seen, flush };
}

test.each([
  [0.005, ['410']],
  [0.1, []],
])('a lookup of %d ms writes %j before the end of the event loop iteration', (lookupMs, immediate) => {
  const { socket, seen, flush } = connected(lookupMs);
  socket.emit('data', Buffer.from(request));
  expect(seen).toEqual(immediate);
  expect(flush()).toEqual(['410']);
});

test('during a drain, a new connection stays open until its first request has been served', () => {
  const { server, send, sweepAt } = connected();
  server.isDraining = true;
  expect(sweepAt(999)).toEqual([]);
  expect(send(request)).toEqual(['410', 'end']);
});

test('during a drain, a new connection is closed if it sends no request within one second', () => {
  const { server, sweepAt } = connected();
  server.isDraining = true;
  expect(sweepAt(1000)).toEqual(['end']);
});

test.each(['', '\r\n', '\r\n\r\n\r'])(
  'a drain immediately closes an idle connection (bytes received after its last request: %j)',
  (rest) => {
    const { server, send, sweepAt } = connected();
    send(request + rest);
    server.isDraining = true;
    expect(sweepAt(1)).toEqual(['410', 'end']);
  },
);

test('empty lines neither start a request nor keep an idle connection open', () => {
  const { send, sweepAt } = connected();
  send(request);
  for (const [i, byte] of ['\r', '\n', '\r', '\n'].entries()) {
    expect(sweepAt((i + 1) * 12_000)).toEqual(['410']);
    send(byte);
  }
  expect(sweepAt(60_000)).toEqual(['410', 'end']);
});

test('the header timeout starts at the first byte of a request, not at a preceding empty line', () => {
  const { send, sweepAt } = connected();
  send(`${request}\r\n`);
  sweepAt(9000);
  send('GET');
  expect(sweepAt(18_999)).toEqual(['410']);
  send(' /a');
  expect(sweepAt(19_000)).toEqual(['410', '408', 'end']);
});

test('leading empty lines count toward the size limit of the request headers', () => {
  const { send } = connected();
  expect(send('\r\n'.repeat(8000))).toEqual([]);
  expect(send('\r\n'.repeat(200))).toEqual(['414', 'end']);
});

test('a client that stops reading is dropped and counted after the write timeout', () => {
  const { socket, send, sweepAt, dropped } = connected();
  vi.spyOn(socket, 'write').mockReturnValue(false);
  send(request);
  sweepAt(limits.writeTimeoutMs - 1);
  expect(dropped).toEqual([]);
  sweepAt(limits.writeTimeoutMs);
  expect(dropped).toEqual(['timeout']);
  expect(socket.destroyed).toBe(true);
});

test.each([
  ['one at a time', 1],
  ['in large chunks', 250],
])('a client that sends 1,000 requests %s and reads slowly uses bounded memory', (_, perChunk) => {
  const { connection, socket, send, flush } = connected();
  let unsent = '';
  vi.spyOn(socket, 'write').mockImplementation((out) => {
    unsent += String(out);
    return false;
  });
  vi.spyOn(socket, 'writableLength', 'get').mockImplementation(() => unsent.length);
  const chunk = request.repeat(perChunk);
  const responseMaxBytes = 512;
  let sent = 0;
  let responses = 0;
  // Each round fills the connection until it stops reading. Only then does the client read its responses.
  for (let round = 0; responses < 1000 && round < 1000; round++) {
    for (; sent < 1000 && !socket.isPaused(); sent += perChunk) send(chunk);
    expect(connection.bufferedBytes).toBeLessThan(chunk.length + limits.maxPipelined * responseMaxBytes);
    responses += unsent.split('HTTP/1.1 410').length - 1;
    unsent = '';
    socket.emit('drain');
    flush();
  }
  expect(responses).toBe(1000);
});
