// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { LifecycleCommand } from '../../core/statemachine/commands/table.ts';
import { chunkObject } from '../../core/statemachine/testing/lifecycle.ts';
import { issuerOf } from '../auth/issue-token.ts';
import { exhaustedKey, failing } from '../testing/api-failures.ts';
import { adminToken, forApp, pageToken, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture, RequestOptions } from '../testing/api-fixture.ts';
import { asArray, asObject, newSchemaChecker } from '../testing/json-schema.ts';
import { operationsIn } from '../testing/operations.ts';
import type { Operation } from '../testing/operations.ts';

const url = 'https://example.org/a';
const node = 'aaaaaaaaaaaaaaaa';
let api: ApiFixture;
/** The same API on a node without an object store. */
let storeless: ApiFixture;
let document: Readonly<Record<string, unknown>>;
let schemaProblems: ReturnType<typeof newSchemaChecker>;
/** The `operationId status` pairs of all responses seen so far. */
const produced = new Set<string>();

beforeAll(async () => {
  api = await startApi({ live: { port: 8084, isTls: false }, shortUrlBase: 'https://go.example.com' });
  storeless = await startApi({ hasObjectStore: false });
  document = asObject((await api.request('GET', '/openapi.json', { token: undefined })).body);
  schemaProblems = newSchemaChecker(asObject(asObject(document['components'])['schemas']));
});
afterAll(async () => {
  await api.server.close();
  await storeless.server.close();
});

/** The other operations are tested in the test files of their handlers. */
const testedHere: ReadonlySet<string> = new Set([
  ...['createLink', 'createLinks', 'listLinks', 'getLink', 'updateLink', 'deleteLink'],
  ...['listKeys', 'getKey', 'putKey', 'deleteKey', 'change'],
  ...['listStreams', 'getStream', 'configureStream', 'deleteStream'],
  ...['listMessages', 'getMessage', 'trimStream', 'deleteMessage'],
  ...['issueToken', 'denyToken', 'watch', 'getDescription'],
  ...['getCluster', 'raiseLevel', 'removeNode', 'cancelRemoveNode', 'transferLeadership'],
  ...['takeOperatorEpoch', 'holdNode', 'releaseNode', 'hastenNode'],
  ...['uploadShard', 'uploadShards', 'listChunks', 'collectChunks', 'scrubChunks', 'getChunkJob'],
]);

const operations = (): readonly Operation[] =>
  operationsIn(document).filter(({ operation }) => testedHere.has(String(operation['operationId'])));

function operationOf(id: string): Operation {
  const found = operations().find(({ operation }) => operation['operationId'] === id);
  return found ?? expect.fail(`operation ${id} is not documented`);
}

interface Try extends RequestOptions {
  readonly path?: string;
  readonly query?: string;
  readonly on?: ApiFixture;
}

/** Calls an operation and checks the response against the OpenAPI document. */
async function expectResponse(
  id: string,
  expectedStatus: number,
  { path, query = '', on = api, ...init }: Try = {},
): Promise<void> {
  const { path: template, method, operation } = operationOf(id);
  const isAdmin = asArray(operation['tags']).includes('admin');
  const result = await on.request(method.toUpperCase(), (path ?? template) + query, {
    ...(isAdmin ? { token: adminToken } : {}),
    ...init,
  });
  expect(result.status, `${id} ${JSON.stringify(result.body)}`).toBe(expectedStatus);
  const responses = asObject(operation['responses']);
  const response = asObject(
    responses[String(result.status)] ?? expect.fail(`${id} does not document ${result.status}`),
  );
  // A response has the warning header only if there is something to warn about.
  for (const name of Object.keys(asObject(response['headers'])).filter((one) => one !== 'X-Shortlink-Warning'))
    expect(result.headers.has(name), `${id}: header ${name}`).toBe(true);
  const content = asObject(response['content']);
  if (result.body === undefined) {
    expect(content).toEqual({});
  } else {
    const media = asObject(
      content[result.headers.get('content-type') ?? ''] ?? expect.fail(`${id}: undocumented content type`),
    );
    expect(schemaProblems(media['schema'], result.body), id).toEqual([]);
    const type = asObject(result.body)['type'];
    if (result.status >= 400) expect(String(response['description'])).toContain(String(type));
  }
  produced.add(`${id} ${result.status}`);
}

describe('responses match the OpenAPI document:', () => {
  const link = '/api/v1/links/c';
  const large = { url: 'a'.repeat(5_000_000) };

  test('operations that request a routing hint', async () => {
    const offer = vi.spyOn(api.links, 'routingHint').mockReturnValue('80000000');
    for (const [id, body] of Object.entries({ createLink: { url }, createLinks: { links: [{ url }] } }))
      await expectResponse(id, 412, { body, headers: { 'x-shortlink-near': 'ask' } });
    offer.mockRestore();
  });

  test('link operations', async () => {
    await expectResponse('createLink', 201, {
      body: { url, code: 'c', expiresAt: '2031-01-01T00:00:00Z' },
      headers: { 'idempotency-key': 'k' },
    });
    await expectResponse('createLink', 200, { body: { url, expiresAt: '2031-01-01T00:00:00Z', reuse: true } });
    await expectResponse('createLink', 409, { body: { url, code: 'c' } });
    await expectResponse('createLink', 422, { body: { url, code: 'c' }, headers: { 'idempotency-key': 'k' } });
    await expectResponse('createLink', 422, { body: { url: 'ftp://x' } });
    await expectResponse('createLinks', 200, { body: { links: [{ url }, { url, code: 'c' }, { url: 'x' }] } });
    await expectResponse('createLinks', 422, { body: { links: [] } });
    await expectResponse('getLink', 200, { path: link });
    await expectResponse('getLink', 404, { path: `${link}2` });
    await expectResponse('getLink', 422, { path: link, headers: { 'x-shortlink-consistency': 'x' } });
    await expectResponse('listLinks', 200, { query: '?creatorId=anonymous&limit=1' });
    await expectResponse('listLinks', 200, { query: '?creatorId=nobody' });
    await expectResponse('listLinks', 422);
    await expectResponse('updateLink', 200, { path: link, body: { expiresAt: null } });
    await expectResponse('updateLink', 404, { path: `${link}2`, body: { disabled: true } });
    await expectResponse('updateLink', 412, { path: link, body: { disabled: true }, headers: { 'if-match': '"1"' } });
    await expectResponse('updateLink', 422, { path: link, body: {} });
    await expectResponse('deleteLink', 412, { path: link, headers: { 'if-match': '"1"' } });
    await expectResponse('deleteLink', 422, { path: link, headers: { 'idempotency-key': 'k'.repeat(256) } });
    await expectResponse('deleteLink', 204, { path: link });
    await expectResponse('deleteLink', 404, { path: `${link}2` });
    await expectResponse('deleteLink', 410, { path: link });
    await expectResponse('getLink', 410, { path: link });
    await expectResponse('updateLink', 410, { path: link, body: { disabled: true } });
  });

  test('key operations', async () => {
    const path = '/api/v1/keys/k';
    const conditions = { path, headers: { 'if-match': '"999"' } };
    await expectResponse('getKey', 404, { path });
    await expectResponse('putKey', 200, { path, body: { value: 'v' } });
    await expectResponse('putKey', 412, { ...conditions, body: { value: 'v' } });
    await expectResponse('putKey', 422, { path, body: {} });
    await expectResponse('getKey', 200, { path });
    await expectResponse('getKey', 422, { path, headers: { 'x-shortlink-consistency': 'x' } });
    await expectResponse('listKeys', 200, { query: '?prefix=k' });
    await expectResponse('listKeys', 422, { query: '?limit=x' });
    await expectResponse('deleteKey', 412, conditions);
    await expectResponse('deleteKey', 422, { path, headers: { 'idempotency-key': 'k'.repeat(256) } });
    await expectResponse('deleteKey', 200, { path });
  });

  test('transactions', async () => {
    const created = { createLink: { code: 'd', url } };
    const deleted = { deleteLink: { code: 'd' } };
    await expectResponse('change', 404, { body: [deleted] });
    await expectResponse('change', 200, { body: [created, { putKey: { key: 'd', value: 'v' } }] });
    await expectResponse('change', 409, { body: [created] });
    await expectResponse('change', 412, { body: [{ deleteLink: { code: 'd', ifRevision: 999 } }] });
    await expectResponse('change', 422, { body: [] });
    await expectResponse('change', 200, { body: [deleted, { deleteKey: { key: 'd' } }] });
    await expectResponse('change', 410, { body: [deleted] });
  });

  test('stream operations', async () => {
    const path = '/api/v1/streams/team%2Fnews%3A1';
    const messages = { path: `${path}/messages` };
    const [one, two] = [1, 2].map((number) => ({ path: `${path}/messages/${number}` }));
    const tooLong = { headers: { 'idempotency-key': 'k'.repeat(256) } };
    for (const id of ['getStream', 'deleteStream']) await expectResponse(id, 404, { path });
    await expectResponse('configureStream', 404, { path, body: { keepMessages: 1 } });
    await expectResponse('listMessages', 404, messages);
    await expectResponse('trimStream', 404, { ...messages, query: '?before=1' });
    for (const id of ['getMessage', 'deleteMessage']) await expectResponse(id, 404, one);
    const appendStream = { stream: 'team/news:1', messages: [{ a: 1 }, 'two', 3], create: true };
    await expectResponse('change', 200, { body: [{ appendStream }] });
    await expectResponse('listStreams', 200, { query: '?prefix=team' });
    await expectResponse('listStreams', 422, { query: '?limit=1' });
    await expectResponse('getStream', 200, { path });
    await expectResponse('getStream', 422, { path, headers: { 'x-shortlink-consistency': 'x' } });
    await expectResponse('configureStream', 200, { path, body: { keepMessages: 100 } });
    await expectResponse('configureStream', 422, { path, body: { keep: 100 } });
    await expectResponse('listMessages', 200, { ...messages, query: '?from=2' });
    await expectResponse('listMessages', 422, { ...messages, query: '?from=0' });
    await expectResponse('getMessage', 200, one);
    await expectResponse('getMessage', 422, { path: `${path}/messages/first` });
    await expectResponse('trimStream', 200, { ...messages, query: '?before=2' });
    await expectResponse('trimStream', 422, messages);
    await expectResponse('deleteMessage', 204, two);
    await expectResponse('deleteMessage', 422, { ...two, ...tooLong });
    await expectResponse('deleteStream', 422, { path, ...tooLong });
    await expectResponse('deleteStream', 204, { path });
  });

  test('watch operations', async () => {
    await expectResponse('watch', 307, { query: '?code=c', token: undefined });
    await expectResponse('watch', 404, { on: storeless });
  });

  test('cluster and admin operations', async () => {
    await expectResponse('getCluster', 200);
    api.shards.formed = false;
    await expectResponse('getCluster', 200);
    api.shards.formed = true;
    const byOperation = {
      removeNode: { path: `/api/v1/admin/nodes/${node}:remove` },
      cancelRemoveNode: { path: `/api/v1/admin/nodes/${node}:cancelRemove` },
      transferLeadership: { path: '/api/v1/admin/shards/1:transfer', body: { toNodeId: node } },
      holdNode: { path: `/api/v1/admin/nodes/${node}:hold`, body: { operatorEpoch: 7, durationMs: 60_000 } },
      releaseNode: { path: `/api/v1/admin/nodes/${node}:release`, body: { operatorEpoch: 7 } },
      hastenNode: { path: `/api/v1/admin/nodes/${node}:hasten`, body: { operatorEpoch: 7 } },
    };
    for (const [id, request] of Object.entries(byOperation)) {
      await expectResponse(id, 202, request);
      await expectResponse(id, 422, { ...request, path: request.path.replace(node, 'x').replace('/1:', '/x:') });
      await expectResponse(id, 403, { ...request, token: 'api-token' });
      api.shards.adminResponse = { type: 'refused', message: 'no' };
      await expectResponse(id, 412, request);
      api.shards.adminResponse = { type: 'unavailable', message: 'no leader' };
      await expectResponse(id, 503, request);
      api.shards.adminResponse = undefined;
    }
    await expectResponse('raiseLevel', 202, { body: { level: 2 } });
    await expectResponse('raiseLevel', 422, { body: { level: 0 } });
    await expectResponse('raiseLevel', 403, { body: { level: 2 }, token: 'api-token' });
    await expectResponse('takeOperatorEpoch', 200);
    await expectResponse('takeOperatorEpoch', 403, { token: 'api-token' });
    api.shards.adminResponse = { type: 'refused', message: 'no' };
    await expectResponse('takeOperatorEpoch', 412);
    await expectResponse('raiseLevel', 412, { body: { level: 2 } });
    api.shards.adminResponse = { type: 'unavailable', message: 'no leader' };
    await expectResponse('takeOperatorEpoch', 503);
    await expectResponse('raiseLevel', 503, { body: { level: 2 } });
    api.shards.adminResponse = undefined;
  });

  test('chunk operations', async () => {
    const path = '/api/v1/admin/shards/1:upload';
    await expectResponse('uploadShard', 202, { path });
    await expectResponse('createLink', 201, { body: { url, code: 'f' } });
    await expectResponse('createLink', 201, { body: { url, code: 'z' } });
    await expectResponse('uploadShard', 202, { path });
    api.shards.failures.set(1, new ServiceError('overloaded', 'the object store is unavailable'));
    await expectResponse('uploadShards', 202);
    api.shards.failures.clear();
    await expectResponse('uploadShards', 202);
    await expectResponse('uploadShard', 403, { path, token: 'api-token' });
    await expectResponse('uploadShard', 404, { path: path.replace('/1:', '/9:') });
    await expectResponse('uploadShard', 412, { path, on: storeless });
    await expectResponse('uploadShard', 422, { path: path.replace('/1:', '/x:') });
    await expectResponse('uploadShards', 403, { token: 'api-token' });
    await expectResponse('uploadShards', 412, { on: storeless });
    const object = chunkObject('chunk-1');
    const [of, placement] = [
      { generation: 1, object: object.name },
      { ringEpoch: 1, nodes: [node], redundancy: 2 },
    ];
    const steps: readonly LifecycleCommand[] = [
      { type: 'digest', generation: 1, replica: 1, digest: object.contentDigest },
      { type: 'exported', generation: 1, object, replaces: undefined },
      { type: 'readback', ...of, digest: object.contentDigest },
      { type: 'place', ...of, placement },
      { type: 'holdings', node, holds: [object.name], drops: [], placement },
      { type: 'retire', ...of, chunkSetVersion: 0 },
    ];
    for (const step of steps) {
      await api.shards.write(1, [step], { deadlineMs: Infinity });
      await expectResponse('listChunks', 200);
    }
    await expectResponse('listChunks', 200, { query: '?shard=1&limit=1' });
    await expectResponse('listChunks', 403, { token: 'api-token' });
    await expectResponse('listChunks', 404, { query: '?shard=9' });
    for (const query of ['?shard=x', '?limit=x', '?limit=1001', '?cursor=x', '?shards=1'])
      await expectResponse('listChunks', 422, { query });
  });

  test('chunk job operations', async () => {
    await expectResponse('getChunkJob', 404);
    await expectResponse('getChunkJob', 412, { on: storeless });
    await expectResponse('collectChunks', 412, { body: {}, on: storeless });
    await expectResponse('scrubChunks', 412, { body: {}, on: storeless });
    await expectResponse('collectChunks', 403, { body: {}, token: 'api-token' });
    await expectResponse('scrubChunks', 403, { body: {}, token: 'api-token' });
    await expectResponse('getChunkJob', 403, { token: 'api-token' });
    await expectResponse('collectChunks', 422, { body: { dryRun: 'x' } });
    await expectResponse('scrubChunks', 422, { body: { dryRun: true } });
    await expectResponse('collectChunks', 202, { body: { dryRun: true } });
    await expectResponse('getChunkJob', 200);
    await expectResponse('collectChunks', 409, { body: {} });
    await expectResponse('scrubChunks', 409, { body: {} });
    api.jobs.end({ kind: 'failed', message: 'the store is unavailable', endedAtMs: 1_900_000_001_000 });
    await expectResponse('getChunkJob', 200);
    const counts = { shard: 1, pending: 1, foreign: 0 };
    await expectResponse('collectChunks', 202, { body: {} });
    const objects = [{ name: 'a', sizeBytes: 1, standing: 'garbage', wait: 'age' } as const];
    const collections = [{ ...counts, objects, abortedUploads: 2 }];
    const ended = { kind: 'done', endedAtMs: 1_900_000_001_000 } as const;
    api.jobs.end({ ...ended, report: { kind: 'gc', dryRun: false, shards: collections } });
    await expectResponse('getChunkJob', 200);
    await expectResponse('scrubChunks', 202, { body: { repair: true } });
    const findings = [{ name: 'a', problem: 'missing', detail: 'gone', repair: 'repaired' } as const];
    const scrubs = [{ ...counts, findings, checkedObjects: 1, checkedBytes: 10 }];
    api.jobs.end({ ...ended, report: { kind: 'scrub', repair: true, shards: scrubs } });
    await expectResponse('getChunkJob', 200);
    expect(api.jobs.requests).toEqual([
      { kind: 'gc', dryRun: true },
      { kind: 'gc', dryRun: false },
      { kind: 'scrub', repair: true },
    ]);
  });

  const revocationPath = `/api/v1/tokens/${issuerOf({ id: forApp.issuerId })}.1.2.abcdefghijkl`;

  test('signed token operations', async () => {
    const body = { grants: ['watch code=c'] };
    await expectResponse('issueToken', 422, { body: { grants: ['fly'] } });
    const token = api.signed.keys.sign({ ...forApp, ...body, expiresAtMs: Date.now() + 60_000 });
    await expectResponse('issueToken', 403, { token, body: { grants: ['write code=c'] } });
    await expectResponse('issueToken', 200, { token, body: { ...body, cookie: true } });
    const path = revocationPath;
    await expectResponse('denyToken', 204, { path, token: adminToken });
    await expectResponse('denyToken', 422, { path: '/api/v1/tokens/1' });
    await expectResponse('denyToken', 400, { path: '/api/v1/tokens/%ff' });
    api.shards.adminResponse = { type: 'refused', message: 'too many issuers' };
    await expectResponse('denyToken', 412, { path });
    api.shards.adminResponse = undefined;
  });

  test('every operation with a body rejects invalid JSON, oversized bodies and other content types', async () => {
    for (const { path: template, operation } of operations()) {
      if (!('requestBody' in operation)) continue;
      const id = String(operation['operationId']);
      const path = template.replace(/\{(?:code|key)\}/, 'd').replace('{id}', '1');
      await expectResponse(id, 400, { path, body: '{' });
      await expectResponse(id, 413, { path, body: large });
      await expectResponse(id, 415, { path, body: '{}', headers: { 'content-type': 'text/plain' } });
    }
  });

  test('every protected operation requires a token, and returns its documented errors when the shards fail', async () => {
    const bodies: Readonly<Record<string, unknown>> = {
      createLink: { url, code: 'e' },
      collectChunks: {},
      scrubChunks: {},
      createLinks: { links: [{ url }] },
      updateLink: { disabled: true },
      putKey: { value: 'v' },
      change: [{ deleteKey: { key: 'd' } }],
      transferLeadership: { toNodeId: node },
      holdNode: { operatorEpoch: 7, durationMs: 1 },
      releaseNode: { operatorEpoch: 7 },
      hastenNode: { operatorEpoch: 7 },
      configureStream: { keepMessages: 1 },
      raiseLevel: { level: 2 },
      issueToken: { grants: ['watch code=c'] },
    };
    for (const { path: template, operation } of operations()) {
      const id = String(operation['operationId']);
      if (asArray(operation['security']).length === 0) continue;
      const path = (id === 'denyToken' ? revocationPath : template)
        .replace(/\{(?:code|key|stream)\}/, 'd')
        .replace('{number}', '1')
        .replace('{id}', template.includes('/shards/') ? '1' : node);
      const body = id in bodies ? { body: bodies[id] } : {};
      const query = { listLinks: '?creatorId=x', trimStream: '?before=1' }[id] ?? '';
      await expectResponse(id, 401, { path, query, ...body, token: undefined });
      await expectResponse(id, 429, { path, query, ...body, on: storeless, token: await exhaustedKey(storeless) });
      if ('403' in asObject(operation['responses']) && id !== 'issueToken')
        await expectResponse(id, 403, { path, query, ...body, token: pageToken });
      await failing(api, new ServiceError('unavailable', 'no leader'), async () => {
        // In a batch, each item fails separately, so the request as a whole succeeds.
        const byRow = ['createLinks', 'uploadShards'];
        if (!byRow.includes(id)) await expectResponse(id, 503, { path, query, ...body });
      });
      await failing(api, new TypeError('defect'), () => expectResponse(id, 500, { path, query, ...body }));
    }
    api.shards.formed = false;
    await expectResponse('createLinks', 503, { body: { links: [{ url }] } });
    await expectResponse('uploadShards', 503);
    api.shards.formed = true;
  });

  test('a path that is not valid UTF-8 is rejected with 400', async () => {
    for (const id of ['getLink', 'deleteLink']) await expectResponse(id, 400, { path: '/api/v1/links/%ff' });
    for (const id of ['getKey', 'putKey', 'deleteKey'])
      await expectResponse(id, 400, { path: '/api/v1/keys/%ff', ...(id === 'putKey' ? { body: { value: 'v' } } : {}) });
    for (const verb of ['remove', 'cancelRemove', 'hold', 'release', 'hasten'])
      await expectResponse(`${verb}Node`, 400, { path: `/api/v1/admin/nodes/%ff:${verb}` });
    for (const { path, operation } of operations().filter((one) => one.path.includes('{stream}')))
      await expectResponse(String(operation['operationId']), 400, {
        path: path.replace('{stream}', '%ff').replace('{number}', '1'),
        ...(operation['requestBody'] === undefined ? {} : { body: {} }),
      });
    await expectResponse('uploadShard', 400, { path: '/api/v1/admin/shards/%ff:upload' });
    await expectResponse('getDescription', 200, { token: undefined });
  });

  test('every documented status code was returned by at least one test above', () => {
    const documented = operations().flatMap(({ operation }) =>
      Object.keys(asObject(operation['responses'])).map((status) => `${String(operation['operationId'])} ${status}`),
    );
    // All operations read their body in the same way, whose 408 is tested in request-body.test.ts.
    expect(documented.filter((each) => !produced.has(each) && !each.endsWith(' 408'))).toEqual([]);
  });
});
