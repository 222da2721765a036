// SPDX-License-Identifier: Apache-2.0
// Connections whose lookups the test completes one by one, so that it can change the socket in between.
import { Socket } from 'node:net';
import { expect, test, vi } from 'vitest';
import type { Resolution } from '../../services/links/visit/redirect.ts';
import { SharedReadiness } from '../shared/ready-route.ts';
import type { CodeBatcher } from './code-batcher.ts';
import { Connection } from './connection.ts';
import { DomainTable } from './domain-table.ts';
import { Responses } from './responses.ts';
import { startRedirects } from './testing/redirect-fixture.ts';
import { VisitorPages } from './visitor-pages.ts';

const found = {
  kind: 'found',
  url: 'https://example.org/',
  creatorId: 'ann',
  createRevision: 1,
  expiresAtMs: undefined,
} as const;
const alias = { ...found, url: 'alias-of:b' };
const get = (path: string, fields = ''): string => `GET ${path} HTTP/1.1\r\nHost: a\r\n${fields}\r\n`;

function connected() {
  const socket = new Socket();
  const statuses: string[] = [];
  const record = (out: unknown): boolean => statuses.push(...(String(out).match(/(?<=HTTP\/1\.1 )\d+/g) ?? [])) >= 0;
  const write = vi.spyOn(socket, 'write').mockImplementation(record);
  vi.spyOn(socket, 'end').mockImplementation((out: unknown) => {
    record(out);
    if (statuses.at(-1) !== 'end') statuses.push('end');
    return socket;
  });
  const lookups: ((resolution: Resolution) => void)[] = [];
  const batcher: Pick<CodeBatcher, 'now' | 'add'> = {
    now: () => undefined,
    add: (_code, done) => lookups.push(done) > 0,
  };
  const clock = { nowMs: () => 0, monotonicMs: () => 0 };
  const domains = new DomainTable();
  domains.update({
    domains: [{ name: 'default', aliases: [], previewPage: true, caseInsensitive: true }],
    retiredHosts: [{ host: 'retired.example', domain: 'retired.example' }],
  });
  const count = vi.fn<() => void>();
  const dirty = vi.fn<() => void>();
  const onMiss = vi.fn<() => void>();
  const connection = new Connection(socket, {
    batcher: batcher as CodeBatcher,
    gate: { decide: ({ url }) => ({ kind: 'redirect', url, destination: url }) },
    responses: new Responses({ status: 302, maxAgeSeconds: 0, clock }),
    pages: new VisitorPages(),
    limits: { maxPipelined: 8, headTimeoutMs: 1000, idleTimeoutMs: 1000, writeTimeoutMs: 1000 },
    monotonicMs: clock.monotonicMs,
    isDraining: () => false,
    domains,
    readiness: new SharedReadiness(),
    count,
    dirty,
    onMiss,
  });
  function send(text: string): void {
    socket.emit('data', Buffer.from(text));
    connection.flush();
  }
  function resolve(...resolutions: readonly Resolution[]): void {
    for (const resolution of resolutions) lookups.shift()?.(resolution);
    connection.flush();
  }
  return { socket, connection, statuses, write, count, dirty, onMiss, batcher, lookups, send, resolve };
}

test.each<[string, string, Resolution[], string[]]>([
  ['a field with a name as long as Host', get('/a', 'From: b\r\n'), [found], ['302']],
  ['a bare CR before the request', `\r ${get('/a')}`, [], ['400', 'end']],
  ['an alias whose target is unavailable', get('/a'), [alias, { kind: 'unavailable' }], ['503']],
  ['a preview that is unavailable', get('/a+'), [{ kind: 'unavailable' }], ['503']],
  ['another spelling after a stale miss', get('/A'), [{ kind: 'unavailable', missAgeMs: 1 }, found], ['302']],
  [
    'a destination with a line break',
    get('/a'),
    [{ ...found, kind: 'conditional', isEarly: false, options: {}, url: `${found.url}\r\nSet-Cookie: a` }],
    ['404'],
  ],
])('responds to %s', (_, request, resolutions, expected) => {
  const { send, resolve, statuses } = connected();
  send(request);
  resolve(...resolutions);
  expect(statuses).toEqual(expected);
});

test.each([
  ['a link', '/a', []],
  ['a preview', '/a+', []],
  ['an alias', '/a', [alias]],
])('%s is not counted after the visitor has disconnected', (_, path, before) => {
  const { socket, connection, send, resolve, count, lookups } = connected();
  send(get(path));
  resolve(...before);
  expect(lookups).toHaveLength(1);
  socket.destroy();
  resolve(found);
  expect([count.mock.calls, connection.bufferedBytes]).toEqual([[], 0]);
});

test('an alias with rules is unavailable if the lookup that checks its target for a block is rejected', () => {
  const { batcher, send, resolve, statuses } = connected();
  send(get('/a'));
  vi.spyOn(batcher, 'add').mockReturnValue(false);
  resolve({ ...alias, kind: 'conditional', isEarly: false, options: {} });
  expect(statuses).toEqual(['503']);
});

test.each([
  { kind: 'notFound', status: '404', misses: 1 },
  { kind: 'unavailable', status: '503', misses: 0 },
] as const)('a lookup that ends as $kind reports $misses unknown codes', ({ kind, status, misses }) => {
  const { send, resolve, statuses, onMiss } = connected();
  send(get('/a'));
  resolve({ kind });
  expect(statuses).toEqual([status]);
  expect(onMiss).toHaveBeenCalledTimes(misses);
});

test('nothing is written to a destroyed socket', () => {
  const { socket, connection, send, lookups, statuses } = connected();
  send(get('/a'));
  lookups[0]?.(found);
  socket.destroy();
  connection.flush();
  expect(statuses).toEqual([]);
});

test('input after the last request is not buffered', () => {
  const { connection, send } = connected();
  send(get('/a', 'Connection: close\r\n'));
  const before = connection.bufferedBytes;
  send('a'.repeat(1000));
  expect(connection.bufferedBytes).toBe(before);
});

test('a connection that waits for a lookup is not idle', () => {
  const { connection, send, resolve, statuses } = connected();
  send(get('/a'));
  connection.sweep(5000);
  resolve(found);
  expect(statuses).toEqual(['302']);
});

test('responses that are ready together request one flush', () => {
  const { send, resolve, dirty } = connected();
  send(get('/a') + get('/b'));
  dirty.mockClear();
  resolve(found, found);
  expect(dirty).toHaveBeenCalledOnce();
});

test('a blocked connection waits for one drain event', () => {
  const { socket, write, send, resolve } = connected();
  write.mockReturnValue(false);
  send(get('/a') + get('/b'));
  resolve(found);
  resolve(found);
  expect(socket.listenerCount('drain')).toBe(1);
});

test('a retired host needs no lookup', () => {
  const { send, statuses, lookups } = connected();
  send('GET /a HTTP/1.1\r\nHost: retired.example\r\n\r\n');
  expect([statuses, lookups]).toEqual([['404'], []]);
});

test('a readiness probe needs no lookup', () => {
  const { send, statuses, lookups } = connected();
  send(get('/~ready'));
  expect([statuses, lookups]).toEqual([['503'], []]);
});

test('a network that is over its miss limit gets no lookup', async () => {
  const { visit, quorum } = await startRedirects({ missesPerMinute: 1 });
  await visit('/a');
  await visit('/b');
  expect(await visit('/c')).toBe('429');
  expect(quorum.reads.flat()).not.toContain('c');
});
