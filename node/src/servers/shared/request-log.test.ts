// SPDX-License-Identifier: Apache-2.0
import { create } from '@bufbuild/protobuf';
import { ServiceError } from '@shortlink/common/errors.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { CreateLinkRequestSchema, LinksService } from '@shortlink/proto/links.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { grpcFailure } from '../../cli/client/grpc-access.ts';
import { startGrpc, withToken } from '../grpc/testing/grpc-fixture.ts';
import { compatibleApis } from '../http/compatibility/compatible-apis.ts';
import { RequestMemory } from '../memory/request-memory.ts';
import { apiToken, startApi } from '../testing/api-fixture.ts';
import { recordedRequests } from '../testing/recorded-requests.ts';

const url = 'https://secret.example/page';
const uuid = /^[\da-f-]{36}$/;

async function start() {
  const recorded = recordedRequests();
  const api = await startApi({ ...recorded, compatibility: compatibleApis(['yourls', 'shlink']) });
  onTestFinished(async () => api.server.close());
  return { ...recorded, api, get: async (headers = {}) => api.request('GET', '/api/v1/links/a', { headers }) };
}

test('a response echoes a well-formed request ID, and replaces any other', async () => {
  const { get, lines, counts } = await start();
  const idFor = async (id: string) => (await get({ 'x-request-id': id })).headers.get('x-request-id');
  expect(await idFor('Root=1-67891233.a_b')).toBe('Root=1-67891233.a_b');
  for (const id of ['', 'a b', '"a"', url, 'a'.repeat(129)]) expect(await idFor(id)).toMatch(uuid);
  expect(lines).toEqual([]);
  expect(counts).toContain('request_errors_total http notFound');
});

test.for([
  ['createLink', '/api/v1/links', JSON.stringify({ url })],
  ['YOURLS shorturl', `/yourls-api.php?action=shorturl&keyword=secret&signature=${apiToken}&url=${url}`, null],
  ['Shlink shorten', `/rest/v3/short-urls/shorten?apiKey=${apiToken}&longUrl=${url}`, null],
] as const)(
  'a failure of %s is logged once, without its key, destination or address',
  async ([operation, path, body]) => {
    const { api, lines } = await start();
    vi.spyOn(api.shards, 'write').mockRejectedValue(new ServiceError('unavailable', `shard 1 lost "secret" ${url}`));
    const headers = { authorization: `Bearer ${apiToken}`, 'content-type': 'application/json' };
    const response = await fetch(api.origin + path, body === null ? {} : { method: 'POST', headers, body });
    const requestId = response.headers.get('x-request-id');
    const cause = 'shard 1 lost [redacted] [redacted]';
    expect(lines).toEqual([
      {
        msg: 'request failed',
        requestId,
        transport: 'http',
        operation,
        caller: 'app',
        durationMs: 0,
        status: 503,
        kind: 'unavailable',
        cause,
      },
    ]);
  },
);

test('a quoted value is redacted whole if it contains an escaped quote', async () => {
  const { api, get, lines } = await start();
  const quoted = JSON.stringify(`${url}?q="secret"`);
  vi.spyOn(api.links, 'get').mockRejectedValue(new ServiceError('unavailable', `cannot read ${quoted} now`));
  await get();
  expect(lines).toMatchObject([{ cause: 'cannot read [redacted] now' }]);
});

test('a slow request is logged without the message of a client error', async () => {
  const { api, get, lines, clock } = await start();
  vi.spyOn(api.links, 'get').mockImplementation(async () => {
    clock.atMs += 1000;
    throw new ServiceError('invalid', 'secret');
  });
  await get();
  expect(lines).toMatchObject([{ msg: 'slow request', operation: 'getLink', durationMs: 1000, cause: undefined }]);
});

test('lines are limited for each error kind, but every failure is counted', async () => {
  const { api, get, lines, counts, clock } = await start();
  const read = vi.spyOn(api.links, 'get').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
  for (let i = 0; i < 33; i++) await get();
  read.mockRejectedValueOnce(new Error(url));
  await get();
  clock.atMs += 10_000;
  await get();
  expect(lines.slice(30)).toMatchObject([{ kind: 'internal' }, { kind: 'unavailable', suppressed: 3 }]);
  expect(counts.filter((one) => one === 'request_errors_total http unavailable')).toHaveLength(34);
});

test('gRPC calls that are rejected before their handler are counted, and the CLI shows the logged ID', async () => {
  const { requestLog, metrics, lines, counts } = recordedRequests();
  const grpc = await startGrpc({
    requestLog,
    metrics,
    timeoutMs: 20,
    memory: new RequestMemory(0, () => 0, { metrics }),
  });
  onTestFinished(async () => grpc.close());
  const call = async (token: string) => {
    const options = withToken(token);
    options.metadata.set('x-request-id', 'mine');
    return serviceClient(LinksService, grpc.client)
      .createLink(create(CreateLinkRequestSchema), options)
      .catch(grpcFailure);
  };
  expect(await call('wrong')).toMatchObject({ reason: expect.not.stringContaining('mine') });
  expect(await call(apiToken)).toMatchObject({ reason: expect.stringContaining('(request ID mine)') });
  expect(counts).toEqual([
    'api_requests_total grpc clientError',
    'link_creates_total clientError',
    'request_errors_total grpc unauthenticated',
    'memory_rejections_total deadline',
    'api_requests_total grpc serverError',
    'link_creates_total serverError',
    'request_errors_total grpc overloaded',
  ]);
  expect(lines).toMatchObject([{ requestId: 'mine', caller: 'app', memoryWaitMs: expect.any(Number) }]);
});
