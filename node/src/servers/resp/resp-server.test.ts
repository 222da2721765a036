// SPDX-License-Identifier: Apache-2.0
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { BufferBudget } from '@shortlink/common/throttling/buffer-budget.ts';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { RespClient } from '../../../../e2e/harness/resp-client.ts';
import type { CacheBatch } from '../../ports/cache-peers.ts';
import { memoryCaches } from '../../services/data/caches/testing/memory-caches.ts';
import { newAuthenticator, recheckMs } from '../auth/authenticator.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import type { TokenEntry } from '../auth/credentials.ts';
import { apiToken, pageEntry, pageToken, startApi, testTokens } from '../testing/api-fixture.ts';
import { connectionCommands } from './connection-commands.ts';
import type { RespCaches } from './resp-command.ts';
import { RespServer } from './resp-server.ts';

interface Setup {
  readonly authenticationTimeoutMs?: number;
  readonly isOwner?: boolean;
  readonly outputBudget?: BufferBudget;
  readonly authenticator?: Authenticator;
  readonly tokens?: () => readonly TokenEntry[];
  /** Runs before each forwarded batch. */
  readonly onForward?: (batch: CacheBatch) => Promise<void> | void;
}

async function start({
  isOwner = true,
  tokens,
  authenticator = newAuthenticator(tokens),
  onForward,
  outputBudget = new BufferBudget(128 * 2 ** 20),
  authenticationTimeoutMs = 60_000,
}: Setup = {}) {
  const { meta, executeNow } = memoryCaches();
  for (const [name, database] of [
    ['main', 0],
    ['second', 1],
    ['private', undefined],
  ] as const)
    meta.apply({ type: 'putCache', cache: { name, database, sizeBytes: cacheLimits.defaultBytes } });
  // The node's list of caches stays empty until `refresh` is called.
  let known: ReturnType<RespCaches['list']> = [];
  const caches: RespCaches = {
    list: () => known,
    refresh: async () => (known = meta.map().caches ?? []),
    tryExecute: (batch) => (isOwner ? executeNow(batch) : undefined),
    execute: async (batch) => {
      await onForward?.(batch);
      return executeNow(batch);
    },
  };
  const errors: unknown[] = [];
  const dropped: string[] = [];
  const server = new RespServer({
    caches,
    commands: connectionCommands(caches),
    authenticator,
    authenticationTimeoutMs,
    outputBudget,
    onDropped: (reason) => dropped.push(reason),
    onError: (error) => errors.push(error),
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => {
    await server.close();
    expect(errors).toEqual([]);
  });
  return { server, caches, dropped, client: await RespClient.connect(port) };
}

const error = (pattern: RegExp): unknown => expect.stringMatching(pattern);

afterEach(() => void vi.useRealTimers());

describe.each([
  ['to the cache owner', true],
  ['to a node that does not own the cache', false],
])('a RESP client connected %s', (_, isOwner) => {
  it('executes a pipeline in order across errors and SELECT', async () => {
    const { client } = await start({ isOwner });
    const commands = [
      'SET a 1',
      'incr a',
      'HSET h f v',
      'GET',
      'SELECT 1',
      'GET a',
      'SELECT main',
      'GET a',
      'SELECT 9',
    ];
    expect(await client.pipeline(commands)).toEqual([
      '+OK',
      ':2',
      error(/^-ERR unknown command 'HSET': shortlink supports/),
      "-ERR wrong number of arguments for 'get' command",
      '+OK',
      null,
      '+OK',
      '2',
      error(/^-ERR DB index is out of range.*--database 9$/),
    ]);
  });

  it('returns every reply of a pipeline with large values exactly once', async () => {
    const { client } = await start({ isOwner });
    const value = '\u0000\r\nÿ'.repeat(50_000);
    await client.call(['SET', 'large', value]);
    const replies = await client.pipeline(Array.from({ length: 5 }, () => ['GET large', 'INCR n']).flat());
    expect(replies).toEqual([1, 2, 3, 4, 5].flatMap((n) => [value, `:${n}`]));
  });

  it('executes a transaction as a whole, and aborts it if any command cannot be queued', async () => {
    const { client } = await start({ isOwner });
    const committed = await client.pipeline(['MULTI', 'SET a x', 'PING', 'INCR a', 'GET a', 'EXEC']);
    expect(committed.at(-1)).toEqual(['+OK', '+PONG', error(/^-ERR value is not an integer/), 'x']);
    const aborted = await client.pipeline(['MULTI', 'DEL a', 'SELECT 1', 'EXEC', 'GET a']);
    expect(aborted.slice(2)).toEqual([error(/not allowed inside a transaction/), error(/^-EXECABORT/), 'x']);
    // The replies of a transaction are buffered, so commands with large replies could exhaust the heap.
    const amplified = await client.pipeline(['MULTI', 'COMMAND', 'DISCARD']);
    expect(amplified[1]).toEqual(error(/not allowed inside a transaction/));
  });

  it('replies to the commands that precede a protocol error, and then closes the connection', async () => {
    const { client, dropped } = await start({ isOwner });
    client.socket.write('SET a "b c"\r\nGET a\r\n*1\r\n$x\r\nPING\r\n');
    const replies = await Promise.all([client.read(), client.read(), client.read()]);
    expect(replies).toEqual(['+OK', 'b c', '-ERR Protocol error: invalid bulk length']);
    expect(dropped).toEqual(['malformed']);
    await expect(client.read()).rejects.toThrow('connection closed');
  });

  it('replies to a client that has half-closed the connection', async () => {
    const { client } = await start({ isOwner });
    client.socket.end('INCR n\nINCR n\n');
    expect([await client.read(), await client.read()]).toEqual([':1', ':2']);
    await client.closed;
  });
});

describe('a RESP connection', () => {
  it('switches to RESP 3 with HELLO', async () => {
    const { client } = await start();
    expect(await client.pipeline(['GET a', 'HELLO 4', 'HELLO 3 SETNAME app', 'GET a', 'CLIENT GETNAME'])).toEqual([
      null,
      error(/^-NOPROTO/),
      expect.arrayContaining(['proto', ':3']),
      '_',
      'app',
    ]);
  });

  it('rejects oversized values, commands and replies, and stays usable', async () => {
    const { client } = await start();
    const value = 'x'.repeat(cacheLimits.valueMaxBytes);
    const commands = [
      ['SET', 'a', `${value}x`],
      ['SET', 'a', value.repeat(3)],
      ['SET', 'a', value],
      'MGET a a a',
      'DBSIZE',
    ];
    const tooLarge = error(/^-TOOLARGE/);
    expect(await client.pipeline(commands)).toEqual([tooLarge, tooLarge, '+OK', tooLarge, ':1']);
  });

  it('does not execute the body of an HTTP request', async () => {
    const { client } = await start();
    client.socket.write('POST / HTTP/1.1\r\nHost: localhost\r\n\r\nFLUSHALL\r\n');
    expect(await client.read()).toMatch(/does not serve HTTP/);
    await expect(client.read()).rejects.toThrow('connection closed');
  });

  it('clears only the caches that have a database number when it receives FLUSHALL', async () => {
    const { client } = await start();
    const fill = ['SET a 1', 'SELECT 1', 'SET a 1', 'SELECT private', 'SET a 1'];
    const replies = await client.pipeline([...fill, 'FLUSHALL', 'DBSIZE', 'SELECT 1', 'DBSIZE', 'SELECT 0', 'DBSIZE']);
    expect(replies.slice(-5)).toEqual([':1', '+OK', ':0', '+OK', ':0']);
  });

  it('returns TIMEOUT and does not retry if the outcome of a forwarded command is unknown', async () => {
    const onForward = vi.fn<() => void>().mockImplementationOnce(() => {
      throw new ServiceError('timeout', 'no response');
    });
    const { client } = await start({ isOwner: false, onForward });
    expect(await client.pipeline(['INCR n', 'INCR n'])).toEqual(['-TIMEOUT no response', '-TIMEOUT no response']);
    expect(await client.call('GET n')).toBeNull();
  });

  it('finishes its current command before a shutdown closes the connection', async () => {
    const [arrived, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const onForward = async (): Promise<void> => {
      arrived.resolve();
      return released.promise;
    };
    const { client, server } = await start({ isOwner: false, onForward });
    const reply = client.call('INCR n');
    await arrived.promise;
    const drained = server.drain();
    released.resolve();
    expect(await reply).toBe(':1');
    await drained;
  });
});

it('applies one shared output budget to the unread replies of all listeners', async () => {
  // A connection pauses at 16 MiB of unread output, so it takes two connections to exceed the budget.
  const outputBudget = new BufferBudget(20 * 2 ** 20);
  const listeners = [await start({ outputBudget }), await start({ outputBudget })];
  for (const { client } of listeners) {
    await client.call(['SET', 'a', 'x'.repeat(2 ** 20)]);
    client.socket.pause().write('GET a\r\n'.repeat(64));
  }
  await expect.poll(() => listeners.filter(({ server }) => server.connectionCount === 0)).toHaveLength(1);
});

it('rejects KEYS and returns shorter SCAN pages if a pattern is expensive to match', async () => {
  const { client } = await start();
  for (let i = 0; i < 100; i++) await client.call(['SET', `${'a'.repeat(4000)}${i}`, '']);
  const costly = `*${'?'.repeat(1000)}99`;
  expect(await client.call(['KEYS', costly])).toMatch(/^-TOOLARGE the pattern/);
  expect(await client.call(['KEYS', `*${'?'.repeat(60)}99`])).toHaveLength(1);
  const pages: string[][] = [];
  let cursor = '0';
  do {
    const page = (await client.call(['SCAN', cursor, 'MATCH', costly, 'COUNT', '1000'])) as [string, string[]];
    [cursor] = page;
    pages.push(page[1]);
  } while (cursor !== '0');
  expect(pages.length).toBeGreaterThan(1);
  expect(pages.flat()).toHaveLength(1);
});

it('supports the documented rate limiter: INCR counts requests, and EXPIRE NX does not extend the window', async () => {
  const { client } = await start();
  const count = async (seconds: number) =>
    (await client.pipeline(['MULTI', 'INCR n', `EXPIRE n ${seconds} NX`, 'EXEC'])).at(-1);
  expect([await count(60), await count(600)]).toEqual([
    [':1', ':1'],
    [':2', ':0'],
  ]);
});

describe('RESP authentication', () => {
  it('requires a valid token, and keeps the connection authenticated if a later attempt fails', async () => {
    const { client } = await start({ tokens: () => testTokens });
    const commands = [
      'GET a',
      'HELLO 3',
      'AUTH wrong',
      `AUTH default ${apiToken}`,
      'HELLO 3 AUTH default wrong',
      'GET a',
    ];
    const [noAuth, wrongPass] = [error(/^-NOAUTH/), error(/^-WRONGPASS/)];
    expect(await client.pipeline(commands)).toEqual([noAuth, noAuth, wrongPass, '+OK', wrongPass, null]);
  });

  it.each([true, false])('enforces cache grants (connected to the cache owner: %s)', async (isOwner) => {
    const { client } = await start({ isOwner, tokens: () => [pageEntry('write cache=main, read cache=second')] });
    await client.call(`AUTH ${pageToken}`);
    const revealing = ['GET a', 'SET a 2 GET', 'GETDEL a', 'INCR a', 'KEYS *'];
    expect(await client.pipeline(['SET a 1', ...revealing, 'SELECT 1', 'GET a', 'DEL a', 'FLUSHALL'])).toEqual([
      '+OK',
      ...revealing.map(() => '-NOPERM the token lacks the grant "read cache=main"'),
      '+OK',
      null,
      error(/"write cache=second"/),
      error(/"write cache=second"/),
    ]);
  });

  it.each([true, false])(
    "counts each command once against an API key's rate limit (connected to the cache owner: %s)",
    async (isOwner) => {
      const { server, apiKeys, authenticator } = await startApi();
      onTestFinished(async () => server.close());
      const key = { name: 'k', creatorId: 'k', role: 'admin', requestsPerMinute: 4 } as const;
      const { token } = await apiKeys.create(key, { deadlineMs: Infinity });
      const { client } = await start({ isOwner, authenticator });
      await client.call(`AUTH ${token}`);
      const commands = ['INCR a', 'PING', 'INCR a', 'INCR a', 'INCR a', 'MULTI', 'INCR a', 'EXEC'];
      const limited = error(/^-TRYAGAIN this API key is limited to 4 requests/);
      const replies = [':1', '+PONG', ':2', ':3', limited, '+OK', limited, error(/^-EXECABORT/)];
      expect(await client.pipeline(commands)).toEqual(replies);
    },
  );

  it('checks the grants of queued commands again at EXEC', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    let grants = 'write cache=main';
    const { client } = await start({ tokens: () => [pageEntry(grants)] });
    expect(await client.pipeline([`AUTH ${pageToken}`, 'MULTI', 'SET a 1'])).toEqual(['+OK', '+OK', '+QUEUED']);
    grants = 'read cache=main';
    vi.advanceTimersByTime(recheckMs);
    expect(await client.pipeline(['EXEC', 'GET a'])).toEqual([error(/^-NOPERM/), null]);
  });

  it('closes and counts a connection that does not authenticate in time', async () => {
    const { client, dropped } = await start({ tokens: () => testTokens, authenticationTimeoutMs: 50 });
    await expect(client.read()).rejects.toThrow('connection closed');
    expect(dropped).toEqual(['timeout']);
  });

  it('closes the connection when its token is revoked', async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    let tokens = testTokens;
    const { client } = await start({ tokens: () => tokens });
    await client.call(`AUTH ${apiToken}`);
    vi.advanceTimersByTime(recheckMs);
    expect(await client.call('PING')).toBe('+PONG');
    tokens = [];
    vi.advanceTimersByTime(recheckMs);
    await expect(client.read()).rejects.toThrow('connection closed');
  });
});

it.each([
  ['HELLO three', /not an integer/],
  ['HELLO 2 SETNAME é', /names cannot contain/],
  ['AUTH a b c', /syntax error/],
  ['PING a b', /wrong number of arguments/],
  ['SELECT', /wrong number of arguments/],
  ['CLIENT KILL', /unknown subcommand/],
  ['CLIENT SETNAME', /wrong number of arguments/],
  ['CLIENT SETNAME é', /names cannot contain/],
  ['FLUSHALL LATER', /syntax error/],
  ['EXEC', /EXEC without MULTI/],
])('rejects %s', async (command, message) => {
  const { client } = await start();
  expect(await client.call(command)).toMatch(message);
});

it('CLIENT ID and SETINFO keep the name of the client', async () => {
  const { client } = await start();
  const replies = await client.pipeline([
    'CLIENT SETNAME app',
    'CLIENT ID',
    'CLIENT SETINFO lib-ver 1',
    'CLIENT GETNAME',
  ]);
  expect(replies).toEqual(['+OK', expect.stringMatching(/^:\d+$/), '+OK', 'app']);
});

it('executes no queued command after DISCARD, or once the cache is deleted', async () => {
  const { client, caches } = await start();
  expect(await client.pipeline(['MULTI', 'SET a 1', 'DISCARD', 'GET a'])).toEqual(['+OK', '+QUEUED', '+OK', null]);
  await client.pipeline(['MULTI', 'SET a 1']);
  vi.spyOn(caches, 'list').mockReturnValue([]);
  expect(await client.call('EXEC')).toMatch(/^-ERR .*cache/);
});
