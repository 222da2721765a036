// SPDX-License-Identifier: Apache-2.0
// Runs the typed client of the last release against a current node. Also compares the raw responses of a current node with
// those of that release's node.
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { connect } from '../client/src/index.ts';
import { defined } from '../common/src/assert.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import { deliberateDifferences } from './deliberate-differences.ts';
import { lastRelease } from './testing/last-release.ts';
import { releasedBuild } from './testing/released-build.ts';
import { streamsReady } from './tools/streams-ready.ts';

/** The timeout includes time to install the release on the first run. */
const options = { timeout: 10 * 60_000 };
const url = 'https://example.com/';

async function releasedConnect(context: TestContext): Promise<typeof connect> {
  const { tree } = await releasedBuild(lastRelease, context.skip);
  const client = (await import(join(tree, 'client/src/index.ts'))) as {
    connect: typeof connect;
  };
  expect(client.connect).not.toBe(connect);
  return client.connect;
}

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

it('the released client manages links, keys and streams on a current node', options, async (context) => {
  const connectOld = await releasedConnect(context);
  await using cluster = await TestCluster.start({ nodes: 1 });
  const settings = { nodes: [cluster.node(0).api], timeoutMs: 60_000 };
  const [old, current] = [connectOld(settings), connect(settings)];

  const attributes = { title: 'Title', tags: ['a', 'b'], notes: 'Notes' };
  const { revision } = await current.links.create({ url, code: 'team/a', creatorId: 'ann', ...attributes });
  await old.links.update('team/a', { url: `${url}new`, expiresAt: null }, { ifRevision: revision });
  await old.change([{ updateLink: { code: 'team/a', disabled: true } }]);
  expect(await current.links.get('team/a')).toMatchObject({ url: `${url}new`, disabled: true, ...attributes });

  const plain = await old.links.create({ url, creatorId: 'ann' });
  expect(await collect(old.links.list('ann'))).toMatchObject([{ code: 'team/a' }, plain]);
  await expect(old.links.create({ url, code: 'team/a' })).rejects.toMatchObject({ status: 409, kind: 'conflict' });
  await expect(old.links.delete('team/a', { ifRevision: revision })).rejects.toMatchObject({ status: 412 });
  await old.links.delete(plain.code);
  await expect(old.links.get(plain.code)).rejects.toMatchObject({ status: 410, kind: 'gone' });

  for (const key of ['a/b c', '..']) {
    await old.keys.set(key, 'value', { ifRevision: 0 });
    expect(await collect(old.keys.list(key))).toEqual([await old.keys.get(key)]);
    expect(await old.keys.delete(key)).toMatchObject({ existed: true });
    expect(await old.keys.get(key)).toBeUndefined();
  }

  const stream = old.stream<string>('news/today');
  await stream.appendAll(['a', 'b', 'c']);
  await stream.set(4, 'd');
  await stream.keep({ messages: 100 });
  await stream.trim(2);
  expect(await stream.deleteMessage(3)).toBe(true);
  expect(await stream.get(2)).toMatchObject({ value: 'b' });
  expect(await collect(stream.read())).toEqual(['b', 'd']);
  await stream.close();
  await stream.delete();

  const watch = old.watch({ links: ['team/a'] });
  expect((await watch.next()).value).toMatchObject({ changes: [{ value: { disabled: true } }] });
  await watch.return(undefined);
  await current.api.putDomain({ domain: 'brand.example', body: {} });
  const twin = await old.links.create({ url, code: '文档' });
  await current.links.create({ url, code: '文档', domain: 'brand.example', creatorId: 'bob' });
  const code = (await collect(old.links.list('bob')))[0]?.code ?? '';
  const changes = old.watch({ links: [code] });
  expect((await changes.next()).value).toMatchObject({ changes: [{ id: '文档@brand.example' }] });
  await changes.return(undefined);
  await old.links.delete(code);
  expect(await old.links.get('文档')).toEqual(twin);
  await old.denyToken((await old.issueToken({ grants: ['watch code=a'] })).id);
});

it(
  'the released client uses history, search, clicks, series and topics on a current node',
  options,
  async (context) => {
    const connectOld = await releasedConnect(context);
    await using cluster = await TestCluster.start({ nodes: 1 });
    const old = connectOld({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
    const { api } = old;
    const code = 'sale';

    await api.createLink({ body: { url, code, title: 'Spring sale', maxVisits: 5 } });
    await api.deleteLink({ code });
    expect(await api.restoreLink({ body: { code } })).toMatchObject({ title: 'Spring sale', maxVisits: 5 });
    expect((await api.linkHistory({ code })).versions).toHaveLength(3);
    await expect
      .poll(async () => api.searchLinks({ q: 'spring' }), { timeout: 60_000 })
      .toMatchObject({ links: [{ code }] });
    await api.importClicks({
      body: { code, visits: [{ at: new Date().toISOString(), count: 2, userAgent: 'curl/8.0' }] },
    });
    expect(await api.getClicks({ code })).toMatchObject({ total: 2 });
    await api.addToSeries({ series: 'views', body: { sums: { home: 3 }, wait: true } });
    expect(await api.getSeries({ series: 'views' })).toMatchObject({ totals: { home: 3 } });

    await api.createTopic({ topic: 'orders', body: { partitions: 1 } });
    await old.topic('orders').append(['tea']);
    const stop = new AbortController();
    const consumed: unknown[] = [];
    await old.topic('orders').consume({ group: 'billing', signal: stop.signal }, ({ messages }) => {
      consumed.push(...messages.map(({ value }) => value));
      stop.abort();
    });
    expect(consumed).toEqual(['tea']);
  },
);

type Request = readonly [line: string, body?: unknown];

const oddValues = [null, '', 'x', 0, -1, 1.5, 1e20, true, [], {}];

/** Returns the valid request and its variants. In each variant, one field is missing or has an unusual value. */
function variants(line: string, valid: object, wrap = (body: object): unknown => body): Request[] {
  const changed = [...Object.keys(valid), 'unknown'].flatMap((name) =>
    [undefined, ...oddValues].map((value) => ({ ...valid, [name]: value })),
  );
  return [valid, ...changed].map((body) => [line, wrap(body)]);
}

const expiresAt = '2999-01-01 00:00:00,5+01:00';
const append = { stream: 's', create: true, contentType: 'application/json', ttlSeconds: 9999 };
const requests: readonly Request[] = [
  ...variants('POST /links', { url, code: 'a', expiresAt, creatorId: 'ann' }),
  ...variants('POST /links:batch', { url, codeLength: 9 }, (link) => ({ links: [link] })),
  ...variants('PATCH /links/a', { url, expiresAt, disabled: false }),
  ...variants('PUT /keys/k', { valueBase64: '/w==' }),
  ...variants('POST /changes', { key: 'new', value: 'v', ifRevision: 0 }, (putKey) => [{ putKey }]),
  ...variants('POST /changes', append, (fields) => [{ appendStream: { ...fields, messages: [1] } }]),
  ...variants('PATCH /streams/s', { keepMessages: 100 }),
  ...variants('POST /tokens', { grants: ['watch code=a'], ttlSeconds: 60, cookie: false }),
  ...variants('POST /admin/nodes/0123456789abcdef:hold', { operatorEpoch: 0, durationMs: 1000 }),
  ...oddValues.map((part): Request => ['POST /changes', [part]]),
  ...[
    '/links?creatorId=ann&limit=',
    '/keys?limit=',
    '/chunks?shard=',
    '/streams/s/messages?from=',
    '/streams/s/messages/',
    '/links/a?ignored=',
  ].flatMap((path) =>
    ['1', '0', '-1', 'x', '1.0', '99999', '1&limit=1'].map((value): Request => [`GET ${path}${value}`]),
  ),
  ...[
    'GET /links',
    'GET /streams',
    'GET /streams/s',
    'PUT /links/a',
    'GET /nothing',
    'DELETE /keys/k',
    'DELETE /links/a',
    'GET /links/a',
  ].map((line): Request => [line]),
];

const linkOptions = { title: 'T', tags: ['t'], notes: 'n', maxVisits: 2, forwardQuery: true, expiredUrl: url };
const featureRequests: readonly Request[] = [
  ...variants('POST /links', { url, ...linkOptions, rules: [{ devices: ['ios'], url }] }),
  ...variants('POST /links:restore', { code: 'a' }),
  ...variants('POST /links:import', { url, code: 'imported', clicks: 1 }, (link) => ({ links: [link] })),
  ...variants('PUT /domains/brand.example', { aliases: ['www.brand.example'], rootUrl: url }),
  ...variants('POST /series/views', { sums: { home: 1 }, wait: true }),
  ...variants('PUT /topics/orders', { partitions: 2 }),
  ...['links:history?code=a', 'links:trash', 'domains', 'series/views', 'topics/orders'].map((path): Request => [
    `GET /${path}`,
  ]),
];

/**
 * Sends a request and returns the parts of the response that programs rely on. These are the status, the `type` and
 * `field` values of an error, and the names and types of all other fields.
 */
async function outcome(api: string, [line, body]: Request): Promise<object> {
  const [method = '', path = ''] = line.split(' ');
  const content =
    body === undefined ? {} : { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(`${api}/api/v1${path}`, { method, ...content });
  const shape: unknown = JSON.parse((await response.text()) || 'null', (name, value: unknown) =>
    typeof value === 'object' || ['type', 'field', 'status'].includes(name) ? value : typeof value,
  );
  return { status: response.status, shape };
}

it('a current node accepts and rejects the same requests as the released one', options, async (context) => {
  const { program } = await releasedBuild(lastRelease, context.skip);
  await using old = await TestCluster.start({ nodes: 1, program });
  await using current = await TestCluster.start({ nodes: 1 });
  const nodes = [old.node(0), current.node(0)];
  await streamsReady(nodes.map(({ live }) => live));
  // Waits until both nodes have published their signing keys.
  for (const { api } of nodes)
    await connect({ nodes: [api], timeoutMs: 60_000 }).issueToken({ grants: ['read key=a'] });
  const declared = new Map(deliberateDifferences.flatMap((difference) => Object.entries(difference.requests ?? {})));
  const unused = new Set(declared.keys());
  for (const request of [...requests, ...featureRequests]) {
    const [before, after] = await Promise.all(nodes.map(async ({ api }) => outcome(api, request)));
    const [line, body] = request;
    const name = body === undefined ? line : `${line} ${JSON.stringify(body)}`;
    const released = defined(before, 'response');
    // A response may gain fields.
    expect.soft(after, name).toMatchObject(declared.get(name) ?? released);
    if (unused.delete(name)) expect.soft(after, `the declared difference of ${name}`).not.toMatchObject(released);
  }
  expect([...unused], 'these declared requests were not sent').toEqual([]);
});
