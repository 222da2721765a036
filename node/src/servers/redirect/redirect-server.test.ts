// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterEach, describe, expect, test } from 'vitest';
import type { Resolution } from '../../services/links/visit/redirect.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { DomainTable } from './domain-table.ts';
import { RedirectServer } from './redirect-server.ts';
import type { RedirectServerOptions } from './redirect-server.ts';

const nowMs = Date.UTC(2030, 0, 1);
const url = 'https://example.org/a?b=c#d';
const known: Readonly<Record<string, Resolution>> = {
  a: { kind: 'found', url, expiresAtMs: undefined, createRevision: 1, creatorId: 'ann' },
  soon: { kind: 'found', url, expiresAtMs: nowMs + 12_345, createRevision: 1, creatorId: 'ann' },
  now: { kind: 'found', url, expiresAtMs: nowMs + 999, createRevision: 1, creatorId: 'ann' },
  evil: {
    kind: 'found',
    url: 'https://example.org/\r\nSet-Cookie: a=b',
    expiresAtMs: undefined,
    createRevision: 1,
    creatorId: 'ann',
  },
  'ü@b.example': { kind: 'found', url: 'https://b.org/', expiresAtMs: undefined, createRevision: 1, creatorId: 'ann' },
  dead: { kind: 'gone' },
  down: { kind: 'unavailable' },
  impossible: { kind: 'impossibleCode' },
};
const resolver = {
  groupOf: () => 0,
  resolve: async (codes: readonly string[]) => codes.map((code) => known[code] ?? ({ kind: 'notFound' } as const)),
};

const closers: (() => Promise<void> | void)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

interface Started {
  readonly server: RedirectServer;
  readonly port: number;
  readonly open: () => Socket;
  readonly exchange: (text: string) => Promise<string>;
}

async function start(options: Partial<RedirectServerOptions> = {}, wantedPort = 0): Promise<Started> {
  const server = new RedirectServer({
    resolver,
    clock: { nowMs: () => nowMs, monotonicMs: () => performance.now() },
    metrics: noMetrics,
    status: 302,
    maxAgeSeconds: 30,
    maxConnections: 100,
    onError: (error) => expect.fail(String(error)),
    ...options,
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: wantedPort });
  closers.push(() => server.close());
  const open = () => {
    const socket = connect({ port, host: '127.0.0.1' });
    closers.push(() => void socket.destroy());
    return socket;
  };
  const exchange = async (text: string) => {
    const socket = open();
    socket.end(text, 'latin1');
    return readAll(socket);
  };
  return { server, port, open, exchange };
}

async function readAll(socket: Socket): Promise<string> {
  let out = '';
  for await (const chunk of socket) out += (chunk as Buffer).toString('latin1');
  return out;
}

/** Reads until `text` has arrived `times` times. */
async function readUntil(socket: Socket, text: string, times = 1): Promise<string> {
  let out = '';
  return new Promise((resolve, reject) => {
    socket.on('data', (chunk: Buffer) => {
      out += chunk.toString('latin1');
      if (out.split(text).length > times) resolve(out);
    });
    socket.on('close', () => reject(new Error(`the connection closed after receiving ${JSON.stringify(out)}`)));
  });
}

const get = (code: string, more = '') => `GET /${code} HTTP/1.1\r\nHost: a\r\n${more}\r\n`;
const last = (code: string) => get(code, 'Connection: close\r\n');

describe('responses', () => {
  test('a redirect has Location, max-age and noindex headers', async () => {
    const { exchange } = await start();
    expect(await exchange(last('a'))).toBe(
      `HTTP/1.1 302 Found\r\nLocation: ${url}\r\nCache-Control: private, max-age=30\r\nX-Robots-Tag: noindex\r\n` +
        `Content-Length: 0\r\nDate: Tue, 01 Jan 2030 00:00:00 GMT\r\nConnection: close\r\n\r\n`,
    );
  });

  test.each([
    ['soon', 'private, max-age=12'],
    ['now', 'private, no-store'],
  ])('a redirect is not cached past the expiry of its link (link "%s")', async (code, cache) => {
    const { exchange } = await start();
    expect(await exchange(last(code))).toContain(`\r\nCache-Control: ${cache}\r\n`);
  });

  test('a preflight request gets 204 only if an origin is allowed', async () => {
    const preflight = last('a').replace('GET', 'OPTIONS');
    const { exchange } = await start({ headers: { corsOrigin: '*' } });
    expect(await exchange(preflight)).toMatch(/^HTTP\/1\.1 204 .*Allow-Origin: \*.*Allow-Headers: \*/s);
    expect(await exchange(last('a').replace('GET', 'PUT'))).toMatch(/^HTTP\/1\.1 405 /);
    expect(await (await start()).exchange(preflight)).toMatch(/^HTTP\/1\.1 405 /);
  });

  test('a redirect uses the configured status, and has Cache-Control: private, no-store if maxAgeSeconds is 0', async () => {
    const { exchange } = await start({ maxAgeSeconds: 0, status: 308 });
    const response = await exchange(last('a'));
    expect(response).toMatch(/^HTTP\/1\.1 308 Permanent Redirect\r\n/);
    expect(response).toContain('Cache-Control: private, no-store\r\n');
  });

  test.each([
    ['none', 404],
    ['dead', 410],
    ['down', 503],
    ['evil', 404],
  ])('the code "%s" returns an error page with status %i', async (code, status) => {
    const { exchange } = await start();
    const response = await exchange(last(code));
    expect(response.startsWith(`HTTP/1.1 ${status} `)).toBe(true);
    expect(response).toContain('Cache-Control: private, no-store\r\nX-Robots-Tag: noindex\r\n');
    expect(response).not.toContain('Set-Cookie');
    expect(response.includes('Retry-After: 1\r\n')).toBe(status === 503);
    const body = response.slice(response.indexOf('\r\n\r\n') + 4);
    expect(response).toContain(`Content-Length: ${body.length}\r\n`);
    expect(body).toContain(`<h1>${status} `);
  });

  test('HEAD returns the same headers without a body', async () => {
    const { exchange } = await start();
    for (const code of ['a', 'none']) {
      const [head] = (await exchange(last(code))).split('\r\n\r\n');
      expect(await exchange(last(code).replace('GET', 'HEAD'))).toBe(`${head ?? ''}\r\n\r\n`);
    }
  });

  test.each([
    ['POST /a HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx', 405],
    ['GET /a HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx', 413],
    [`GET /${'a'.repeat(9000)} HTTP/1.1\r\n\r\n`, 414],
    [`GET /a HTTP/1.1\r\nX: ${'a'.repeat(9000)}\r\n\r\n`, 431],
    ['nonsense\r\n\r\n', 400],
    ['GET /a HTTP/3.0\r\n\r\n', 505],
  ])('rejects %j and closes the connection', async (request, status) => {
    const { exchange } = await start();
    const response = await exchange(`${get('a')}${request}${get('a')}`);
    expect(response.match(/HTTP\/1\.1 (\d+)/g)).toEqual(['HTTP/1.1 302', `HTTP/1.1 ${status}`]);
    expect(response.includes('Allow: GET, HEAD\r\n')).toBe(status === 405);
    expect(response).toContain('Connection: close\r\n');
  });

  test.each([
    [`HEAD /a HTTP/1.1\r\nHost: a\r\nX: ${'a'.repeat(9000)}\r\n\r\n`, 431],
    ['\r\nHEAD /a%zz HTTP/1.1\r\nHost: a\r\n\r\n', 400],
    ['HEAD /a HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx', 413],
  ])('the error response to %j has no body', async (request, status) => {
    const { exchange } = await start();
    const response = await exchange(request);
    expect(response.startsWith(`HTTP/1.1 ${status} `)).toBe(true);
    expect(response.endsWith('Connection: close\r\n\r\n')).toBe(true);
  });

  test('the query does not affect the response, even if it is raw UTF-8', async () => {
    const { exchange } = await start();
    expect(await exchange(last('a?utm_campaign=M\u00c3\u00a4rz'))).toBe(await exchange(last('a')));
  });

  test('if the resolver fails, the server reports the error and responds with 503', async () => {
    const errors: unknown[] = [];
    const broken = { groupOf: () => 0, resolve: async () => Promise.reject(new TypeError('broken')) };
    const { exchange } = await start({ resolver: broken, onError: (error) => errors.push(error) });
    expect(await exchange(last('a'))).toMatch(/^HTTP\/1\.1 503 /);
    expect(errors).toHaveLength(1);
  });
});

test.skipIf(process.platform === 'darwin')(
  'two servers can listen on the same address only if sharesAddress is set',
  async () => {
    const first = await start({ sharesAddress: true });
    const second = await start({ sharesAddress: true }, first.port);
    expect(second.port).toBe(first.port);
    await first.server.close();
    expect(await second.exchange(last('a'))).toContain('HTTP/1.1 302 Found');
    const alone = await start();
    await expect(start({}, alone.port)).rejects.toThrow('already in use');
  },
);

describe('connections', () => {
  test('one connection serves several requests that arrive one byte at a time', async () => {
    const { open } = await start();
    const socket = open();
    for (const byte of Buffer.from(get('a') + get('none') + get('dead'))) {
      socket.write(Buffer.of(byte));
      await new Promise(setImmediate);
    }
    const responses = await readUntil(socket, '</html>\n', 2);
    expect(responses.match(/HTTP\/1\.1 (\d+)/g)).toEqual(['HTTP/1.1 302', 'HTTP/1.1 404', 'HTTP/1.1 410']);
  });

  test('pipelined responses are sent in request order, even if a later response is ready first', async () => {
    const gate = Promise.withResolvers<void>();
    const slow = {
      groupOf: (code: string) => (code === 'dead' ? 1 : 0),
      resolve: async (codes: readonly string[]) => {
        if (codes[0] === 'dead') await gate.promise;
        else setTimeout(() => gate.resolve(), 20);
        return resolver.resolve(codes);
      },
    };
    const { exchange } = await start({ resolver: slow });
    const responses = await exchange(get('dead') + get('a') + get('dead') + get('none'));
    expect(responses.match(/HTTP\/1\.1 (\d+)/g)).toEqual([
      'HTTP/1.1 410',
      'HTTP/1.1 302',
      'HTTP/1.1 410',
      'HTTP/1.1 404',
    ]);
  });

  test('serves 10,000 pipelined requests from a slow reader in order', async () => {
    const { open } = await start();
    const socket = open();
    socket.pause();
    const codes = Array.from({ length: 10_000 }, (_, i) => (i % 3 === 0 ? 'none' : 'a'));
    socket.end(codes.map((code) => get(code)).join(''));
    await new Promise((resolve) => setTimeout(resolve, 100));
    const statuses = (await readAll(socket)).match(/HTTP\/1\.1 (\d+)/g) ?? [];
    expect(statuses).toEqual(codes.map((code) => (code === 'a' ? 'HTTP/1.1 302' : 'HTTP/1.1 404')));
  });

  test('batches the codes that arrive in one event loop turn into one resolver call', async () => {
    const batches: number[] = [];
    const counting = {
      groupOf: () => 0,
      resolve: async (codes: readonly string[]) => {
        batches.push(codes.length);
        await new Promise((resolve) => setTimeout(resolve, 5));
        return resolver.resolve(codes);
      },
    };
    const { exchange } = await start({ resolver: counting });
    await Promise.all(Array.from({ length: 20 }, () => exchange(get('a').repeat(10))));
    expect(batches.reduce((sum, count) => sum + count, 0)).toBe(200);
    expect(batches.length).toBeLessThan(40);
  });

  test('rejects connections beyond maxConnections', async () => {
    const dropped: string[] = [];
    const { open } = await start({ maxConnections: 1, onDropped: (reason) => dropped.push(reason) });
    const first = open();
    first.write(get('a'));
    await readUntil(first, '\r\n\r\n');
    expect(await readAll(open())).toBe('');
    expect(dropped).toEqual(['limit']);
  });

  test('on timeout, a connection with incomplete headers gets 408, and an idle connection is closed silently', async () => {
    const limits = { headTimeoutMs: 10, idleTimeoutMs: 10 };
    const { open } = await start({ limits });
    const half = open();
    half.write('GET /a HT');
    const halfHead = open();
    halfHead.write('HEAD /a HT');
    const idle = open();
    const responses = [readAll(half), readAll(halfHead), readAll(idle)] as const;
    const [halfResponse, halfHeadResponse, idleResponse] = await Promise.all(responses);
    expect(halfResponse).toMatch(/^HTTP\/1\.1 408 [^]*<h1>408 /);
    expect(halfHeadResponse).toMatch(/^HTTP\/1\.1 408 [^]*\r\n\r\n$/);
    expect(idleResponse).toBe('');
  });

  test.each([
    ['a request', 0],
    ['the rest of a request header', 10],
  ])('a connection does not time out if %s arrives while the server is stalled', async (_, sentBytes) => {
    let monotonicMs = 0;
    const { open } = await start({ clock: { nowMs: () => nowMs, monotonicMs: () => monotonicMs } });
    const socket = open().setNoDelay();
    socket.write(get('a') + last('a').slice(0, sentBytes));
    await once(socket, 'readable');
    // After this, the event loop runs its timers before it reads from sockets again.
    await new Promise(setImmediate);
    socket.write(last('a').slice(sentBytes));
    monotonicMs += 3_600_000;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
    expect((await readAll(socket)).match(/HTTP\/1\.1 \d+/g)).toEqual(['HTTP/1.1 302', 'HTTP/1.1 302']);
  });
});

describe('drain', () => {
  test(
    'completes in-flight requests, closes existing connections and rejects new ones',
    { tags: ['slow'] },
    async () => {
      const gate = Promise.withResolvers<void>();
      const pendingRequest = Promise.withResolvers<void>();
      const gated = {
        groupOf: () => 0,
        resolve: async (codes: readonly string[]) => {
          pendingRequest.resolve();
          await gate.promise;
          return resolver.resolve(codes);
        },
      };
      const { server, open } = await start({ resolver: gated });
      const idle = open();
      const busy = open();
      busy.write(get('a'));
      await pendingRequest.promise;
      const drained = server.drain();
      const rejected = open();
      const failure = new Promise((resolve) => rejected.on('error', resolve));
      expect(await readAll(idle)).toBe('');
      gate.resolve();
      expect(await readAll(busy)).toMatch(/^HTTP\/1\.1 302 /);
      await drained;
      expect(await failure).toMatchObject({ code: 'ECONNREFUSED' });
    },
  );
});

test('a syntactically invalid code gets the same response as an unknown code', async () => {
  const { exchange } = await start();
  const responseTo = async (code: string): Promise<string> => exchange(`GET /${code} HTTP/1.1\r\nHost: x\r\n\r\n`);
  const response = await responseTo('impossible');
  expect(response).toMatch(/^HTTP\/1.1 404 /);
  expect(response).toBe(await responseTo('unknown'));
});

test('pasted paths with stray characters resolve to the intended links, and responses are sent in request order', async () => {
  const { exchange } = await start();
  const paths = ['soon).', 'dead,', '/soon', 'missing.', 'soon%E2%80%8B', 'soon%C3%A9'];
  const text = await exchange(paths.map((path) => get(path)).join(''));
  expect(text.match(/(?<=HTTP\/1\.1 )\d+/g)).toEqual(['302', '410', '302', '404', '302', '404']);
});

test.each([
  ['b.example', '/%C3%BC', '308 https://b.org/'],
  ['WWW.B.example.:8080', '/u%CC%88).', '308 https://b.org/'],
  ['other.example', 'http://b.example/%C3%BC', '308 https://b.org/'],
  ['b.example', '/', '302 https://b.org/root'],
  ['b.example', '/a', '302 https://b.org/missing'],
  ['b.example', '/%C3%BC@b.example', '302 https://b.org/missing'],
  ['other.example', '/a', `308 ${url}`],
  ['other.example', '/', '302 https://default.org/'],
  ['other.example', '/%C3%BC', '404 '],
  ['other.example', '/%C3%BC%40b.example', '404 '],
  ['other.example', '/a@default', '404 '],
])('selects the domain for a request with Host %s and target %s', async (host, target, expected) => {
  const domains = new DomainTable();
  domains.update({
    domains: [
      {
        name: 'b.example',
        aliases: ['www.b.example'],
        rootUrl: 'https://b.org/root',
        notFoundUrl: 'https://b.org/missing',
      },
      { name: 'default', aliases: [], rootUrl: 'https://default.org/' },
    ],
  });
  const { exchange } = await start({ domains, status: 308 });
  const response = await exchange(`GET ${target} HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
  expect(`${response.slice(9, 12)} ${/Location: (\S+)/.exec(response)?.[1] ?? ''}`).toBe(expected);
});
