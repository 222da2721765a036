// SPDX-License-Identifier: Apache-2.0
// Sends costly requests to every port of a node in a cgroup of 512 MiB, which must survive each test and keep
// redirecting. The routes come from the operation table and the proto files.
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import type { ClientHttp2Session } from 'node:http2';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DescMethod } from '@bufbuild/protobuf';
import { defined } from '@shortlink/common/assert.ts';
import { limits } from '@shortlink/common/limits.ts';
import { AdminService } from '@shortlink/proto/admin.ts';
import { Health } from '@shortlink/proto/health.ts';
import { KvService } from '@shortlink/proto/kv.ts';
import { LinksService } from '@shortlink/proto/links.ts';
import { Peer } from '@shortlink/proto/peer.ts';
import { StreamService } from '@shortlink/proto/streams.ts';
import { beforeAll, beforeEach, expect, test, vi } from 'vitest';
import {
  apiRoutes,
  costlyForms,
  costlyJson,
  filledArrays,
  listOf,
  sendBody,
} from '../../node/src/servers/testing/costly-json.ts';
import type { BodyRequest } from '../../node/src/servers/testing/costly-json.ts';
import {
  allGrpcMethods,
  callHeaders,
  costlyMessages,
  framed,
  sendFrames,
} from '../../node/src/servers/testing/costly-protobuf.ts';
import { incompleteHeaders, openedStreams } from '../../node/src/servers/testing/http2-frames.ts';
import { eventually } from '../harness/wait.ts';
import { cgroupProblem } from './cgroup.ts';
import { ConfinedNode, token } from './confined-node.ts';

const largestBytes = limits.httpBodyMaxBytes - 1024;
const burst = 80;
const problem = await cgroupProblem();
const methods = await allGrpcMethods();
let confined: ConfinedNode;

async function atOnce<T>(count: number, send: () => Promise<T>): Promise<ReadonlySet<T>> {
  return new Set(await Promise.all(Array.from({ length: count }, send)));
}

/** Also accepts 503, because the costliest bodies need more memory than is spare at times. */
async function expectStatus(what: string, request: BodyRequest, expected: RegExp): Promise<void> {
  confined.activity = `${request.method} ${request.url} ${what}`;
  expect.soft(String(await sendBody(request)), confined.activity).toMatch(new RegExp(`${expected.source}|503`));
}

/** Makes a call on a connection of its own. */
async function call(method: DescMethod, frames: Buffer, credential?: string): Promise<string> {
  const { grpc, peerPort } = confined.node;
  const session = connectHttp2(`http://${method.parent.typeName === Peer.typeName ? `127.0.0.1:${peerPort}` : grpc}`);
  session.on('error', () => {});
  return sendFrames(session, callHeaders(method, credential), frames).finally(() => session.destroy());
}

/** Opens the connections first, then sends `data` on all of them, and reads nothing for a while. */
async function stall(port: number | string, count: number, data: Buffer | string): Promise<void> {
  confined.activity = `${count} times ${data.length} bytes to port ${port}`;
  const sockets = [];
  const bytes = Buffer.from(data);
  for (let i = 0; i < count; i++) {
    const socket = connect(Number(port), '127.0.0.1').on('error', () => {});
    sockets.push(socket);
    if (i % 100 === 99) await once(socket, 'connect');
  }
  for (const socket of sockets) socket.write(bytes);
  await sleep(3000);
  for (const socket of sockets) socket.destroy();
}

async function expectSurvival(name: string, finish: ReturnType<ConfinedNode['observe']>): Promise<void> {
  const { peakMib, peakActivity, finalMib, oomKills, statuses } = await finish();
  console.log(
    `${name}: peak of ${peakMib} MiB (${peakActivity}), ${finalMib} MiB afterwards, ${statuses.length} visits`,
  );
  expect(oomKills).toBe(0);
  expect(new Set(statuses)).toEqual(new Set([302]));
  const errors = confined.node.log.split('\n').filter((line) => line.includes('"level":50'));
  // The node has no identity provider, and reports that for each sign-in.
  expect(errors.filter((line) => !line.includes('a sign-in failed because of the identity provider'))).toEqual([]);
}

vi.setConfig({ testTimeout: 600_000 });
beforeAll(async () => {
  if (problem !== undefined) return undefined;
  confined = await ConfinedNode.start(512);
  return async () => confined.stop();
});
beforeEach(({ task, skip }) => {
  if (problem !== undefined) skip(problem);
  const finish = confined.observe();
  return async () => expectSurvival(task.name, finish);
});

test('only eight uploads at a time get a large flow control window', async ({ onTestFinished }) => {
  const sessions: ClientHttp2Session[] = [];
  for (let i = 0; i < 12; i++) {
    const session = connectHttp2(`http://${confined.node.grpc}`);
    onTestFinished(() => session.destroy());
    session.request(callHeaders(StreamService.method.appendLarge, token));
    await once(session, 'remoteSettings');
    // A response to a ping may overtake the settings, but the next one cannot.
    for (let ping = 0; ping < 2; ping++) await new Promise((resolve) => session.ping(resolve));
    sessions.push(session);
  }
  expect(sessions.filter(({ remoteSettings }) => remoteSettings.initialWindowSize === 2 ** 22)).toHaveLength(8);
});

test(`${burst} bodies at once for each HTTP reader`, async () => {
  const { api, live } = confined.node;
  const { long, wide } = costlyJson(largestBytes);
  const targets = [
    { url: `${api}/api/v1/links`, token, body: long },
    { url: `${api}/api/v1/links`, token, body: wide },
    { url: `${api}/api/v1/links`, body: long },
    { url: `${api}/api/v1/shared-reports:read`, body: long },
    { url: `${api}/api/v1/admin/level:raise`, token, body: long },
    { url: `${api}/scim/v2/Users`, token, body: long },
    { url: `${api}/rest/v3/short-urls`, token, body: costlyJson(65_000).wide },
    ...costlyForms(65_000).map((form) => ({ url: `${api}/yourls-api.php`, ...form })),
    { url: `${live}/api/v1/tokens`, token, body: long },
    { url: `${live}/api/v1/rooms/messages?room=a`, token, body: long },
    { url: `${live}/streams/json`, token, body: listOf('{}', 200_000) },
    { url: `${live}/streams/text`, token, body: long, contentType: 'text/plain' },
  ];
  for (const target of targets)
    for (const isChunked of [false, true]) {
      confined.activity = target.url;
      const statuses = await atOnce(burst, async () => sendBody({ ...target, method: 'POST', isChunked }));
      expect
        .soft(
          [...statuses].filter((status) => !/^[24]|503/.test(String(status))),
          target.url,
        )
        .toEqual([]);
    }
});

test(`${burst} calls at once for each kind of gRPC method`, async () => {
  const { put, mutate, streamRange } = KvService.method;
  const kinds = [LinksService.method.createLink, put, mutate, streamRange, StreamService.method.appendLarge];
  for (const method of [...kinds, Health.method.check, ...Peer.methods]) {
    const long = defined(costlyMessages(method.input, largestBytes).get('long'), 'a long message');
    confined.activity = method.name;
    const compressed = framed(long, true);
    for (const frames of [framed(long), Buffer.concat(Array.from({ length: 8 }, () => compressed))])
      expect.soft(await atOnce(burst, async () => call(method, frames, token)), method.name).not.toContain('internal');
  }
});

test('many streams and incomplete headers on the gRPC and peer ports', async () => {
  const { grpc, peerPort } = confined.node;
  const grpcPort = new URL(`http://${grpc}`).port;
  const targets = [
    { port: grpcPort, headers: callHeaders(KvService.method.put), streams: 1000 },
    { port: grpcPort, headers: callHeaders(KvService.method.mutate, token), streams: 1000 },
    { port: peerPort, headers: callHeaders(Peer.method.exchange), streams: 256 },
  ];
  for (const { port, headers, streams } of targets) {
    await stall(port, 40, openedStreams(headers, streams));
    await stall(port, 10, openedStreams({ ...headers, padding: 'x'.repeat(3000) }, streams, 19));
    await stall(port, 2000, incompleteHeaders(headers));
  }
});

test('incomplete and queued Redis commands', async () => {
  const { respPort } = confined.node;
  const login = `AUTH ${token}\r\n`;
  await stall(respPort, 2 * burst, `${login}*3\r\n$3\r\nSET\r\n$1\r\na\r\n$2000000\r\n${'x'.repeat(1_999_000)}`);
  await stall(respPort, burst, `${login}*200001\r\n$3\r\nDEL\r\n${'$2\r\nab\r\n'.repeat(199_000)}`);
  await stall(
    respPort,
    2 * burst,
    `${login}MULTI\r\n${`*2\r\n$4\r\nECHO\r\n$100000\r\n${'x'.repeat(100_000)}\r\n`.repeat(19)}`,
  );
  await stall(respPort, 3000, 'x'.repeat(60_000));
});

test('incomplete headers, long URLs and pipelined requests without credentials', async () => {
  for (const origin of [confined.node.api, confined.node.live]) {
    await stall(new URL(origin).port, 3000, `GET / HTTP/1.1\r\nA: ${'a'.repeat(60_000)}`);
    await stall(new URL(origin).port, 3000, `GET /x?${'a'.repeat(60_000)} HTTP/1.1\r\nHost: a\r\n\r\n`);
    await stall(new URL(origin).port, burst, 'GET /x HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(4000));
  }
});

test('incomplete YOURLS forms without credentials', async () => {
  const head =
    'POST /yourls-api.php HTTP/1.1\r\nHost: a\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: 65000\r\n\r\n';
  await stall(new URL(confined.node.api).port, 3000, head + 'a'.repeat(64_000));
});

test('forms and incomplete headers on the redirect port', async () => {
  const { redirect } = confined.node;
  const { port } = new URL(redirect);
  const contentType = 'application/x-www-form-urlencoded';
  for (const body of [costlyJson(largestBytes).long, 'password=wrong'])
    for (const isChunked of [false, true])
      expect(
        await atOnce(burst, async () =>
          sendBody({ method: 'POST', url: `${redirect}/secret`, body, isChunked, contentType }),
        ),
      ).not.toContain(500);
  const form = `POST /secret HTTP/1.1\r\nHost: a\r\nContent-Type: ${contentType}\r\nContent-Length: 1000\r\n\r\n`;
  await stall(port, 5 * burst, `${form}${'password=a&'.padEnd(1000, 'a')}`.repeat(250));
  await stall(port, 8000, `GET /a HTTP/1.1\r\n${`A: ${'a'.repeat(5000)}\r\n`.repeat(3)}`);
});

test('deep, wide and long bodies on every route of the API port', async () => {
  // The widest body, which the first test sends, needs 200 MiB. After the bursts, it would only wait until its deadline,
  // and no route would parse it.
  const bodies = Object.entries({ ...costlyJson(largestBytes), wide: listOf('{}', 600_000) });
  for (const { method, path, readsBody, operation } of apiRoutes)
    for (const [shape, body] of bodies)
      for (const isChunked of [false, true]) {
        const request = { method, url: confined.node.api + path, body, token, isChunked };
        // A sign-in is unavailable, because there is no identity provider.
        if (operation?.response.status === 303) expect(await sendBody(request)).toBeOneOf([400, 503]);
        // A SCIM search ignores everything in its body except known attributes.
        else if (path.endsWith('/.search') && shape !== 'deep') await expectStatus(shape, request, /200|413/);
        else await expectStatus(shape, request, readsBody ? /^4/ : /^[234]|501/);
      }
});

test('every array of every operation, filled with as many items as the node admits', async () => {
  for (const { method, path, operation } of apiRoutes)
    for (const [item, count] of [
      ['0', 1_000_000],
      ['{}', 200_000],
      ['""', 60_000],
    ] as const)
      for (const [array, body] of operation === undefined ? [] : filledArrays(operation, item, count))
        await expectStatus(`${array} ${item}`, { method, url: confined.node.api + path, body, token }, /^[24]/);
});

test('deep, wide and long bodies on the live port', async () => {
  const paths = ['/api/v1/tokens', '/api/v1/rooms/messages?room=a', '/streams/json'];
  for (const bytes of [largestBytes, 2_000_000, 1_000_000, 200_000])
    for (const [shape, body] of Object.entries(costlyJson(bytes)))
      for (const path of paths)
        for (const isChunked of [false, true])
          await expectStatus(
            shape,
            { method: 'POST', url: confined.node.live + path, body, token, isChunked },
            /^[24]/,
          );
});

const encodings = [
  { bytes: largestBytes, isCompressed: false },
  { bytes: largestBytes, isCompressed: true },
  { bytes: 120_000, isCompressed: false },
];
const services = [...new Set(methods.map(({ parent }) => parent.typeName))];

// After the bursts, each of the widest messages waits for memory until its deadline, which adds up to minutes per service.
test.each(encodings.flatMap((encoding) => services.map((service) => ({ service, ...encoding }))))(
  'deep, wide and long messages for every gRPC method: %j',
  async ({ service, bytes, isCompressed }) => {
    // A final invalid tag keeps administrative methods from running.
    const end = Buffer.alloc(service === AdminService.typeName ? 1 : 0);
    for (const method of methods.filter(({ parent }) => parent.typeName === service))
      for (const [shape, message] of costlyMessages(method.input, bytes)) {
        const name = `${method.name} ${shape} ${bytes}`;
        const frames = framed(Buffer.concat([message, end]), isCompressed);
        confined.activity = name;
        expect.soft(await call(method, frames, token), name).not.toMatch(/internal|closed/);
      }
  },
);

test('large valid requests are served afterwards', async () => {
  const { api, live } = confined.node;
  const links = Array.from({ length: 1000 }, (_, i) => ({ url: `https://example.org/${i}/${'x'.repeat(1000)}` }));
  const requests = [
    { url: `${api}/api/v1/links:batch`, body: JSON.stringify({ links }) },
    { url: `${live}/streams/json`, body: costlyJson(1_000_000).deep },
    { url: `${live}/streams/json`, body: listOf('0', 40_000) },
  ];
  for (const request of requests) {
    confined.activity = request.url;
    const isServed = async () => String(await sendBody({ ...request, method: 'POST', token })).startsWith('2');
    await eventually(`${request.url} to succeed`, isServed, 60_000);
  }
});
