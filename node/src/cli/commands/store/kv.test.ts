// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { create } from '@bufbuild/protobuf';
import { Client, credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import type { ServerWritableStream } from '@grpc/grpc-js';
import { utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { serviceClient, serviceDefinition } from '@shortlink/proto/grpc-service.ts';
import { KvService, PutRequestSchema, StreamRangeResponseSchema } from '@shortlink/proto/kv.ts';
import type { StreamRangeResponse } from '@shortlink/proto/kv.ts';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { asApp, startGrpc } from '../../../servers/grpc/testing/grpc-fixture.ts';
import type { GrpcFixture } from '../../../servers/grpc/testing/grpc-fixture.ts';
import { apiToken } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

let grpc: GrpcFixture;
let address: string;
const disposers: (() => void)[] = [];
beforeEach(async () => {
  grpc = await startGrpc();
  address = `127.0.0.1:${grpc.port}`;
});
afterEach(async () => {
  vi.unstubAllEnvs();
  for (const dispose of disposers.splice(0)) dispose();
  await grpc.close();
});

async function run(argv: readonly string[], addresses = address, token = apiToken): ReturnType<typeof runCli> {
  return runCli([...argv, '--grpc', addresses], { SHORTLINK_TOKEN: token });
}

/** Accepts connections but never responds, like a stopped process. */
async function silentAddress(): Promise<{ readonly host: string; readonly connections: () => number }> {
  let connections = 0;
  const server = createServer((socket) => {
    connections++;
    socket.on('error', () => undefined);
    disposers.push(() => socket.destroy());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  disposers.push(() => server.close());
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, connections: () => connections };
}

test('sets, reads and deletes a value', async () => {
  expect(await run(['set', 'colour', 'blue'])).toMatchObject({ exitCode: 0, err: '' });
  expect(await run(['get', 'colour'])).toMatchObject({ exitCode: 0, out: 'blue' });
  expect(await run(['get', 'colour', '--consistency', 'stale'])).toMatchObject({ exitCode: 0, out: 'blue' });
  expect(await run(['scan', '--consistency', 'lease'])).toMatchObject({ exitCode: 0 });
  expect(await run(['delete', 'colour'])).toMatchObject({ exitCode: 0 });
  expect(await run(['get', 'colour'])).toMatchObject({ exitCode: 3 });
});

test('a value that is too large is a usage error, which another node would reject too', async () => {
  const result = await run(['set', 'a', 'x'.repeat(limits.kvValueMaxBytes + 1)]);
  expect(result).toMatchObject({ exitCode: 2, err: expect.not.stringContaining('--idempotency-key') });
});

test('a scan lists every key, unless it has a limit', { tags: ['integration'] }, async () => {
  for (let i = 0; i < 1200; i++) await grpc.kv.put({ key: utf8(`k${i}`), value: utf8('v') }, { deadlineMs: Infinity });
  const scan = async (...flags: string[]): Promise<unknown> =>
    JSON.parse((await run(['scan', '--output=json', ...flags])).out);
  expect(await scan()).toHaveLength(1200);
  expect(await scan('--limit=7')).toHaveLength(7);
});

test('stale reads report their age on stderr, even for a missing key', async () => {
  grpc.shards.staleAgeMs = 3_600_000;
  const note = /^shortlink: changes from the last 36\d\d s may be missing/;
  await run(['set', 'colour', 'blue']);
  for (const args of [['get', 'colour'], ['get', 'none'], ['scan'], ['scan', 'none']]) {
    expect((await run([...args, '--consistency', 'stale'])).err).toMatch(note);
    expect((await run(args)).err).not.toMatch(note);
  }
});

test('tries the next node if a node accepts the connection but never responds', { tags: ['slow'] }, async () => {
  const silent = await silentAddress();
  const result = await run(['set', 'a', 'b', '--timeout', '1h'], `${silent.host},${address}`);
  expect(result).toMatchObject({ exitCode: 0, err: '' });
  expect(silent.connections()).toBe(1);
});

test('reports a node as unavailable if it does not respond before the timeout', async () => {
  const silent = await silentAddress();
  // The gRPC deadline and the command's deadline can expire in either order.
  const all = Array.from({ length: 20 }, async () => run(['get', 'a', '--timeout', '100ms'], silent.host));
  for (const result of await Promise.all(all)) {
    expect(result).toMatchObject({ exitCode: 5, out: '' });
    expect(result.err).not.toContain('another node');
  }
});

test.each([0, 2000])(
  'a scan does not fail over while rows keep arriving, even after a stall of %i ms',
  { tags: ['slow'] },
  async (stallMs) => {
    const server = new Server();
    server.addService(serviceDefinition(KvService), {
      streamRange: (call: ServerWritableStream<unknown, StreamRangeResponse>) => {
        let sent = 0;
        const timer = setInterval(() => {
          call.write(create(StreamRangeResponseSchema, { rows: [{ key: utf8(`k${sent++}`) }] }));
          if (sent < 8) return;
          clearInterval(timer);
          call.end();
        }, 400);
        // This wait also blocks the CLI command, which runs in the same thread.
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, stallMs);
      },
    });
    disposers.push(() => server.forceShutdown());
    const bind = promisify(server.bindAsync.bind(server));
    const port = await bind('127.0.0.1:0', ServerCredentials.createInsecure());
    const next = await silentAddress();
    const result = await run(['scan', '--output', 'json', '--timeout', '1h'], `127.0.0.1:${port},${next.host}`);
    expect(JSON.parse(result.out)).toHaveLength(8);
    expect(next.connections()).toBe(0);
  },
);

test("raw output writes a value's bytes unchanged", async () => {
  const value = Uint8Array.of(0xff, 0xfe, 0, 0x0a);
  const client = new Client(address, credentials.createInsecure());
  await serviceClient(KvService, client).put(create(PutRequestSchema, { key: utf8('b'), value }), asApp);
  client.close();
  expect(await run(['get', 'b', '--output', 'raw'])).toMatchObject({ exitCode: 0, out: '', outBytes: value });
  expect(await run(['get', 'b'])).toMatchObject({ out: 'base64://4ACg==' });
});

test('keys and values are stored verbatim, including line endings', async () => {
  expect(await run(['set', 'a\r', 'b\r\n'])).toMatchObject({ exitCode: 0 });
  expect(await run(['get', 'a\r'])).toMatchObject({ out: 'b\r\n' });
  expect(await run(['get', 'a'])).toMatchObject({ exitCode: 3 });
  expect(JSON.parse((await run(['scan', '--prefix', 'a\r', '--output', 'json'])).out)).toHaveLength(1);
});

test('an idempotency key is used verbatim, including a byte-order mark', async () => {
  await run(['set', 'a', 'b', '--idempotency-key', '\uFEFFk']);
  expect(await run(['set', 'a', 'c', '--idempotency-key', 'k'])).toMatchObject({ exitCode: 0, err: '' });
  expect(await run(['get', 'a'])).toMatchObject({ out: 'c' });
});

test('ignores http_proxy, as the other commands do', async () => {
  const proxy = await silentAddress();
  vi.stubEnv('http_proxy', `http://${proxy.host}`);
  expect(await run(['set', 'colour', 'blue'])).toMatchObject({ exitCode: 0, err: '' });
  expect(proxy.connections()).toBe(0);
});

describe('the token', () => {
  test.each(['\r', '\r\n', '\n', ' '])(
    'may end with %j, which is common when the token is read from a file',
    async (end) => {
      expect(await run(['set', 'a', 'b'], address, `${apiToken}${end}`)).toMatchObject({ exitCode: 0, err: '' });
    },
  );

  test('is not printed when it is rejected as invalid', async () => {
    const result = await run(['set', 'a', 'b'], address, 'geh\reim');
    expect(result).toMatchObject({ exitCode: 2, out: '' });
    expect(result.err).toBe('shortlink: --token (from SHORTLINK_TOKEN): is not a valid HTTP header value: use ASCII');
  });

  test('is rejected by the key-value commands if it has characters that HTTP allows but gRPC does not', async () => {
    const result = await run(['get', 'a'], address, 'gehüim');
    expect(result).toMatchObject({ exitCode: 2, out: '' });
    expect(result.err).toBe('shortlink: the token contains characters that gRPC cannot send; use ASCII');
  });
});

test('if a node is unavailable, prints its address and the reason on one line', async () => {
  const unavailable = createServer().listen(0, '127.0.0.1');
  await once(unavailable, 'listening');
  const host = `127.0.0.1:${(unavailable.address() as AddressInfo).port}`;
  await new Promise((resolve) => unavailable.close(resolve));
  const result = await run(['get', 'a'], host);
  expect(result.exitCode).toBe(5);
  expect(result.err).toMatch(new RegExp(`^shortlink: ${host}: connect ECONNREFUSED ${host}[^\\n]*$`));
});
