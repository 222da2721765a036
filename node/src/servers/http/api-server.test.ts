// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { connect } from 'node:net';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { adminToken, apiToken, startApi } from '../testing/api-fixture.ts';
import type { ApiFixture } from '../testing/api-fixture.ts';

const url = 'https://example.org/a';
let api: ApiFixture;

beforeEach(async () => {
  api = await startApi();
});
afterEach(async () => {
  await api.server.close();
});

const problem = (kind: string, status: number) => ({ type: `https://shortlink.dev/problems/${kind}`, status });

describe('link endpoints', () => {
  test('a link can be created, read, updated and deleted', async () => {
    const body = {
      url: 'HTTPS://example.org/a',
      code: 'Team/Page',
      expiresAt: '2031-01-01T02:00:00.5+01:00',
      creatorId: 'me',
    };
    const created = await api.request('POST', '/api/v1/links', { body });
    const link = {
      code: 'Team/Page',
      url,
      creatorId: 'me',
      createdAt: '2030-01-01T00:00:00.000Z',
      updatedAt: '2030-01-01T00:00:00.000Z',
      expiresAt: '2031-01-01T01:00:00.500Z',
      disabled: false,
      revision: 1,
    };
    expect(created).toMatchObject({ status: 201, body: link });
    expect(created.headers.get('location')).toBe('/api/v1/links/Team/Page');
    expect(created.headers.get('etag')).toBe('"1"');
    for (const path of ['Team/Page', 'Team%2FPage', 'Team%2fP%61ge']) {
      expect(await api.request('GET', `/api/v1/links/${path}`)).toMatchObject({ status: 200, body: link });
    }
    const changed = await api.request('PATCH', '/api/v1/links/Team/Page', {
      body: { expiresAt: null, disabled: true },
    });
    expect(changed).toMatchObject({ status: 200, body: { url, expiresAt: null, disabled: true, revision: 2 } });
    expect(await api.request('DELETE', '/api/v1/links/Team/Page')).toMatchObject({ status: 204, body: undefined });
    expect(await api.request('GET', '/api/v1/links/Team/Page')).toMatchObject({
      status: 410,
      body: problem('gone', 410),
    });
    expect(await api.request('GET', '/api/v1/links/none')).toMatchObject({
      status: 404,
      body: problem('not-found', 404),
    });
  });

  test('if 1,000 concurrent requests create the same code, exactly one succeeds', { tags: ['slow'] }, async () => {
    const responses = await Promise.all(
      Array.from({ length: 1000 }, (_, i) =>
        api.request('POST', '/api/v1/links', { body: { url: `${url}/${i}`, code: 'one' } }),
      ),
    );
    const statuses = responses.map((response) => response.status);
    expect(statuses.filter((status) => status === 201)).toHaveLength(1);
    expect(statuses.filter((status) => status === 409)).toHaveLength(999);
  });

  test('a batch returns results in request order', async () => {
    await api.request('POST', '/api/v1/links', { body: { url, code: 'taken' } });
    const links = [{ url, code: 'new' }, { url, code: 'taken' }, { url: 'nonsense' }, { url }];
    const { status, body } = await api.request('POST', '/api/v1/links:batch', { body: { links } });
    expect(status).toBe(200);
    expect(body).toMatchObject({
      results: [
        { status: 201, link: { code: 'new' } },
        { status: 409, error: problem('conflict', 409) },
        { status: 422, error: { ...problem('invalid', 422), field: 'url' } },
        { status: 201, link: { creatorId: 'anonymous' } },
      ],
    });
  });

  test('a list is read page by page', async () => {
    const links = Array.from({ length: 25 }, (_, i) => ({ url, code: `${'az'[i % 2] ?? ''}${i}`, creatorId: 'ä b' }));
    await api.request('POST', '/api/v1/links:batch', { body: { links } });
    const codes: unknown[] = [];
    let cursor = '';
    do {
      const { status, body } = await api.request('GET', `/api/v1/links?creatorId=%C3%A4+b&limit=10${cursor}`);
      expect(status).toBe(200);
      const page = body as { links: { code: string }[]; cursor: string | null };
      codes.push(...page.links.map((link) => link.code));
      cursor = page.cursor === null ? '' : `&cursor=${page.cursor}`;
    } while (cursor !== '');
    expect(codes.sort()).toEqual(links.map((link) => link.code).sort());
  });

  test('If-Match makes an update or a delete conditional on the revision', async () => {
    await api.request('POST', '/api/v1/links', { body: { url, code: 'c' } });
    const change = (etag: string) =>
      api.request('PATCH', '/api/v1/links/c', { body: { disabled: true }, headers: { 'if-match': etag } });
    for (const etag of ['"7"', 'W/"7"', '1', '"1", "2"', '"x"']) {
      expect(await change(etag)).toMatchObject({ status: 412, body: problem('precondition-failed', 412) });
    }
    expect((await change('W/"1"')).headers.get('etag')).toBe('"2"');
    expect((await change('*')).status).toBe(200);
    expect((await api.request('DELETE', '/api/v1/links/c', { headers: { 'if-match': '"1"' } })).status).toBe(412);
  });

  test('reusing an Idempotency-Key replays the first response, or fails if the request differs', async () => {
    const headers = { 'idempotency-key': 'k' };
    const first = await api.request('POST', '/api/v1/links', { body: { url }, headers });
    expect((await api.request('POST', '/api/v1/links', { body: { url }, headers })).body).toEqual(first.body);
    const mine = { url, code: 'mine' };
    await api.request('POST', '/api/v1/links', { body: mine, headers: { 'idempotency-key': 'm' } });
    const other = await api.request('POST', '/api/v1/links', {
      body: { ...mine, url: `${url}2` },
      headers: { 'idempotency-key': 'm' },
    });
    expect(other).toMatchObject({ status: 422, body: problem('idempotency-mismatch', 422) });
  });

  test('X-Shortlink-Consistency selects the consistency level of a read', async () => {
    await api.request('POST', '/api/v1/links', { body: { url, code: 'c' } });
    const read = async (path: string, consistency?: string) => {
      const headers = consistency === undefined ? {} : { 'x-shortlink-consistency': consistency };
      return (await api.request('GET', path, { headers })).headers.get('age');
    };
    expect(await read('/api/v1/links/c', 'stale')).toBe('2');
    expect(await read('/api/v1/links?creatorId=me', 'stale')).toBe('2');
    expect(await read('/api/v1/links/missing', 'stale')).toBe('2');
    expect(await read('/api/v1/links/c', 'lease')).toBeNull();
    expect(await read('/api/v1/links/c')).toBeNull();
    const reads = api.shards.calls.filter((call) => call.type === 'read');
    // The list is read from both shards.
    expect(reads.map(({ options }) => 'consistency' in options && options.consistency)).toEqual([
      ...['stale', 'stale', 'stale', 'stale'],
      'lease',
      'linearizable',
    ]);
    expect(
      (await api.request('GET', '/api/v1/links/c', { headers: { 'x-shortlink-consistency': 'eventual' } })).status,
    ).toBe(422);
  });
});

/** Sends the whole request before it reads any of the response, as Python and Java HTTP clients do. */
async function sendThenRead(text: string): Promise<string> {
  const socket = connect(Number(new URL(api.origin).port), '127.0.0.1');
  socket.pause();
  await new Promise<void>((resolve, reject) => {
    socket.on('error', reject);
    for (let at = 0; at < text.length; at += 65_536) socket.write(text.slice(at, at + 65_536), 'latin1');
    socket.write('', () => resolve());
  });
  let response = '';
  for await (const chunk of socket) response += String(chunk);
  return response;
}

describe('HTTP details', () => {
  test('HEAD returns the same headers as GET', async () => {
    await api.request('POST', '/api/v1/links', { body: { url, code: 'a' } });
    for (const path of ['/openapi.json', '/api/v1/links/a', '/api/v1/links/none']) {
      const [get, head] = [await api.request('GET', path), await api.request('HEAD', path)];
      expect(head).toMatchObject({ status: get.status, body: undefined });
      for (const name of ['content-type', 'content-length', 'etag'])
        expect(head.headers.get(name)).toBe(get.headers.get(name));
    }
    expect((await api.request('HEAD', '/api/v1/links:batch')).status).toBe(405);
  });

  test('the server accepts absolute request targets and any Host header', async () => {
    const get = (target: string, host: string) =>
      sendThenRead(`GET ${target} HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`);
    expect(await get('http://go.example.com/openapi.json?', 'a')).toMatch(/^HTTP\/1\.1 200 /);
    expect(await get('http://go.example.com', 'a')).toMatch(/^HTTP\/1\.1 404 /);
    for (const host of ['b\u00c3\u00bccher.example', '::1', 'http://go.example.com', 'a, b'])
      expect(await get('/openapi.json', host)).toMatch(/^HTTP\/1\.1 200 /);
  });

  test.each([
    ['POST /api/v1/links:batch', 'application/json', 413],
    ['POST /api/v1/links:batch', 'text/plain', 415],
    ['POST /openapi.json', 'application/json', 405],
  ])('if a 20 MB body is sent to %s as %s, the client can still read the %i response', async (line, type, status) => {
    const fields = `Host: a\r\nAuthorization: Bearer ${apiToken}\r\nContent-Type: ${type}\r\nContent-Length: 20000000`;
    const response = await sendThenRead(`${line} HTTP/1.1\r\n${fields}\r\n\r\n${' '.repeat(20_000_000)}`);
    expect(response).toMatch(new RegExp(`^HTTP/1\\.1 ${status} [^]*"status":${status}`));
  });
});

describe('bad input', () => {
  test.each([
    [{}, 'url'],
    [{ url: 1 }, 'url'],
    [{ url, codes: 'x' }, 'codes'],
    [{ url, codeLength: '8' }, 'codeLength'],
    [{ url, codeLength: 3 }, 'codeLength'],
    [{ url, expiresAt: 'tomorrow' }, 'expiresAt'],
    [{ url, expiresAt: '2030-02-30T00:00:00Z' }, 'expiresAt'],
    [{ url, expiresAt: '2020-01-01T00:00:00Z' }, 'expiresAt'],
    [{ url: 'https://go.example.com/' }, 'url'],
    [[], undefined],
  ])('the body %j returns 422, and the error names the invalid field', async (body, field) => {
    const response = await api.request('POST', '/api/v1/links', { body });
    expect(response).toMatchObject({
      status: 422,
      body: { ...problem('invalid', 422), ...(field === undefined ? {} : { field }) },
    });
    expect(response.headers.get('content-type')).toBe('application/problem+json');
  });

  test('__proto__ is rejected like any other unknown field', async () => {
    const response = await api.request('POST', '/api/v1/links', { body: `{"url":"${url}","__proto__":{"code":"x"}}` });
    expect(response).toMatchObject({ status: 422, body: { field: '__proto__' } });
  });

  test('the API returns 400 for invalid JSON, 415 for an unsupported content type and 413 for an oversized body', async () => {
    expect((await api.request('POST', '/api/v1/links', { body: '{"url":' })).body).toMatchObject(
      problem('malformed', 400),
    );
    const asText = await api.request('POST', '/api/v1/links', {
      body: '{}',
      headers: { 'content-type': 'text/plain' },
    });
    expect(asText.body).toMatchObject(problem('unsupported-media-type', 415));
    const large = await api.request('POST', '/api/v1/links', { body: { url: 'a'.repeat(5_000_000) } });
    expect(large).toMatchObject({ status: 413, body: problem('too-large', 413) });
  });

  test('unknown paths, unsupported methods and invalid parameters are rejected', async () => {
    expect((await api.request('GET', '/api/v2/links')).body).toMatchObject(problem('no-such-resource', 404));
    const wrong = await api.request('DELETE', '/api/v1/links');
    expect(wrong).toMatchObject({ status: 405, body: problem('method-not-allowed', 405) });
    expect(wrong.headers.get('allow')).toBe('POST, GET, HEAD');
    expect((await api.request('GET', '/api/v1/links/%zz')).status).toBe(400);
    for (const query of [
      '',
      '?creatorId=a&limit=0',
      '?creatorId=a&limit=x',
      '?creatorId=a&page=1',
      '?creatorId=a&creatorId=b',
    ]) {
      expect((await api.request('GET', `/api/v1/links${query}`)).status, query).toBe(422);
    }
  });

  test('a batch of 1,001 links is rejected before processing', async () => {
    const links = Array.from({ length: 1001 }, () => ({ url }));
    expect((await api.request('POST', '/api/v1/links:batch', { body: { links } })).status).toBe(422);
    expect(api.shards.calls).toEqual([]);
  });
});

describe('failures', () => {
  test('a shard without a leader causes 503 with Retry-After', async () => {
    api.shards.failures.set(1, new ServiceError('unavailable', 'the shard has no leader'));
    const response = await api.request('GET', '/api/v1/links/a');
    expect(response).toMatchObject({ status: 503, body: { ...problem('unavailable', 503), retryable: true } });
    expect(response.headers.get('retry-after')).toBe('1');
  });

  test('an unresponsive shard causes 503 at the deadline', async () => {
    const shortTimeout = await startApi({ timeoutMs: 1 });
    shortTimeout.shards.gate = new Promise(() => {});
    expect((await shortTimeout.request('GET', '/api/v1/links/a')).body).toMatchObject(problem('timeout', 503));
    await shortTimeout.server.close();
  });

  test('an internal error returns 500 without details, and is reported to onError', async () => {
    api.shards.read = async () => Promise.reject(new TypeError('secret'));
    const response = await api.request('GET', '/api/v1/links/a');
    expect(response.body).toMatchObject(problem('internal', 500));
    expect(JSON.stringify(response.body)).not.toContain('secret');
    expect(api.errors).toHaveLength(1);
  });
});

describe('tokens', () => {
  test('only the OpenAPI document is available without a valid token', async () => {
    for (const token of [undefined, 'wrong', '']) {
      const response = await api.request('GET', '/api/v1/links/a', { token });
      expect(response.body).toMatchObject(problem('unauthenticated', 401));
      expect(response.headers.get('www-authenticate')).toBe('Bearer realm="shortlink"');
    }
    expect((await api.request('GET', '/openapi.json', { token: undefined })).status).toBe(200);
    expect(api.shards.calls).toEqual([]);
  });

  test('administration requires the admin scope', async () => {
    const path = '/api/v1/admin/nodes/aaaaaaaaaaaaaaaa:remove';
    expect((await api.request('POST', path)).body).toMatchObject(problem('forbidden', 403));
    expect((await api.request('POST', path, { token: adminToken })).status).toBe(202);
    expect((await api.request('POST', path.replace('remove', 'cancelRemove'), { token: adminToken })).status).toBe(202);
    const transfer = { token: adminToken, body: { toNodeId: 'aaaaaaaaaaaaaaaa' } };
    expect((await api.request('POST', '/api/v1/admin/shards/2:transfer', transfer)).status).toBe(202);
    expect(api.shards.adminRequests).toEqual([
      { type: 'removeNode', nodeId: 'aaaaaaaaaaaaaaaa', actor: 'root' },
      { type: 'cancelRemoveNode', nodeId: 'aaaaaaaaaaaaaaaa', actor: 'root' },
      { type: 'transferLeadership', shard: 2, toNodeId: 'aaaaaaaaaaaaaaaa' },
    ]);
    const hold = { token: adminToken, body: { operatorEpoch: 7, durationMs: 60_000 } };
    expect((await api.request('POST', path.replace('remove', 'hold'), hold)).status).toBe(202);
    expect(api.shards.adminRequests.at(-1)).toEqual({
      type: 'order',
      actor: 'root',
      operatorEpoch: 7,
      order: { type: 'hold', nodeId: 'aaaaaaaaaaaaaaaa', durationMs: 60_000 },
    });
    const withoutEpoch = { token: adminToken, body: { durationMs: 60_000 } };
    expect((await api.request('POST', path.replace('remove', 'hold'), withoutEpoch)).status).toBe(422);
    expect(await api.request('POST', '/api/v1/admin/operator:takeEpoch', { token: adminToken })).toMatchObject({
      status: 200,
      body: { operatorEpoch: 8 },
    });
    expect((await api.request('POST', '/api/v1/admin/nodes/x:remove', { token: adminToken })).status).toBe(422);
    api.shards.adminResponse = { type: 'refused', message: 'the last node stays' };
    expect(await api.request('POST', path, { token: adminToken })).toMatchObject({
      status: 412,
      body: { detail: 'the last node stays' },
    });
    expect((await api.request('GET', '/api/v1/links/a', { token: adminToken })).status).toBe(404);
  });
});

test('the idle timeout of connections is configurable', async () => {
  const longTimeout = await startApi({ idleTimeoutMs: 620_000 });
  expect((await longTimeout.request('GET', '/openapi.json')).headers.get('keep-alive')).toBe('timeout=620');
  await longTimeout.server.close();
});

describe('connection handling', () => {
  test('a drain completes in-flight requests, closes idle connections and rejects new connections', async () => {
    const gate = Promise.withResolvers<void>();
    api.shards.gate = gate.promise;
    const port = Number(new URL(api.origin).port);
    const idle = connect(port, '127.0.0.1');
    const idleClosed = new Promise((resolve) => idle.on('close', resolve));
    idle.resume();
    const pending = api.request('GET', '/api/v1/links/a');
    await expect.poll(() => api.shards.calls.length).toBe(1);
    const drained = api.server.drain();
    gate.resolve();
    const response = await pending;
    expect(response.status).toBe(404);
    expect(response.headers.get('connection')).toBe('close');
    await Promise.all([drained, idleClosed]);
    await expect(fetch(api.origin)).rejects.toThrow('fetch failed');
  });

  test('a drain does not wait for the body of a rejected request', async () => {
    const socket = connect(Number(new URL(api.origin).port), '127.0.0.1');
    socket.write('POST /openapi.json HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\nbegin');
    await new Promise((resolve) => socket.once('data', resolve));
    socket.resume();
    const ended = new Promise((resolve) => socket.once('end', resolve));
    await Promise.all([api.server.drain(), ended]);
  });

  test('a request for an unknown path keeps its connection open', async () => {
    const { status, headers } = await api.request('GET', '/nothing');
    expect([status, headers.get('connection')]).toEqual([404, 'keep-alive']);
  });

  test('connections are kept alive between requests', async () => {
    const socket = connect(Number(new URL(api.origin).port), '127.0.0.1');
    let seen = '';
    socket.on('data', (chunk: Buffer) => (seen += chunk.toString()));
    for (let i = 1; i <= 3; i++) {
      socket.write('GET /api/v1/links/a HTTP/1.1\r\nHost: a\r\n\r\n');
      await expect.poll(() => seen.match(/HTTP\/1\.1 401/g)?.length).toBe(i);
    }
    socket.destroy();
  });
});
