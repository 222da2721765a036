// SPDX-License-Identifier: Apache-2.0
import { KubeConfig } from '@kubernetes/client-node';
import { ManualClock, settle } from '@shortlink/common/testing/manual-clock.ts';
import { afterEach, describe, expect, test } from 'vitest';
import { KubeError } from '../../ports/kube-api.ts';
import { systemClock } from '../system-clock.ts';
import { connectKube } from './connect.ts';
import { RateLimiter } from './rate-limiter.ts';
import { json, startServer } from './testing/scripted-server.ts';
import type { Responder, ScriptedServer } from './testing/scripted-server.ts';

const never = new AbortController().signal;
const maps = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
const clusters = { apiVersion: 'shortlink.dev/v1alpha1', kind: 'ShortLinkCluster', plural: 'slcs', namespaced: true };
const nodes = { apiVersion: 'v1', kind: 'Node', plural: 'nodes', namespaced: false };
const key = { namespace: 'ns', name: 'a' };
const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'ns' } };

let server: ScriptedServer;
afterEach(async () => server.close());

/** Starts a server that responds with `object` by default, and returns a client for it. */
async function serve(result: Responder = (_request, response) => json(response, 200, object)) {
  server = await startServer(result);
  return server.api();
}

function lastRequest() {
  const request = server.received.at(-1);
  if (request === undefined) throw new Error('no request arrived');
  return { line: `${request.method} ${request.url.pathname}${request.url.search}`, ...request };
}

function status(code: number, reason: string, more: object = {}) {
  return { kind: 'Status', apiVersion: 'v1', status: 'Failure', message: `${reason} it is`, reason, code, ...more };
}

async function errorOf(run: Promise<unknown>): Promise<KubeError> {
  const error: unknown = await run.then(
    () => new Error('expected the request to fail'),
    (thrown: unknown) => thrown,
  );
  if (error instanceof KubeError) return error;
  throw error;
}

describe('requests', () => {
  test('a request uses the Kubernetes path of its resource', async () => {
    const api = await serve();
    await api.get(maps, key, never);
    expect(lastRequest().line).toBe('GET /api/v1/namespaces/ns/configmaps/a');
    await api.get(nodes, { namespace: undefined, name: 'n' }, never);
    expect(lastRequest().line).toBe('GET /api/v1/nodes/n');
    await api.get(clusters, { namespace: 'ns', name: 'a/b' }, never);
    expect(lastRequest().line).toBe('GET /apis/shortlink.dev/v1alpha1/namespaces/ns/slcs/a%2Fb');
  });

  test('a request carries credentials and a user agent', async () => {
    const api = await serve();
    await api.get(maps, key, never);
    expect(lastRequest().headers).toMatchObject({
      authorization: 'Bearer secret',
      'user-agent': 'shortlink-operator/test',
      accept: 'application/json',
    });
  });

  test('create, replace and apply send the whole object', async () => {
    const api = await serve();
    expect(await api.create(maps, object, never)).toEqual(object);
    expect(lastRequest()).toMatchObject({
      line: 'POST /api/v1/namespaces/ns/configmaps',
      body: JSON.stringify(object),
    });
    await api.replace(maps, object, never);
    expect(lastRequest().line).toBe('PUT /api/v1/namespaces/ns/configmaps/a');
    await api.apply(maps, object, { fieldManager: 'm', force: true, dryRun: true, subresource: 'status' }, never);
    expect(lastRequest().line).toBe(
      'PATCH /api/v1/namespaces/ns/configmaps/a/status?fieldManager=m&force=true&dryRun=All',
    );
    expect(lastRequest().headers['content-type']).toBe('application/apply-patch+yaml');
  });

  test('a deletion carries its preconditions', async () => {
    const api = await serve();
    const options = { uid: 'u', resourceVersion: '7', gracePeriodSeconds: 5, propagation: 'Orphan' } as const;
    expect(await api.delete(maps, key, options, never)).toBe(true);
    expect(JSON.parse(lastRequest().body)).toEqual({
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      preconditions: { uid: 'u', resourceVersion: '7' },
      gracePeriodSeconds: 5,
      propagationPolicy: 'Orphan',
    });
    await api.delete(maps, key, {}, never);
    expect(JSON.parse(lastRequest().body)).toEqual({ apiVersion: 'v1', kind: 'DeleteOptions' });
  });

  test("an eviction is sent to the pod's eviction subresource, with its preconditions", async () => {
    const api = await serve();
    await api.evict({ namespace: 'ns', name: 'p' }, { uid: 'u' }, never);
    expect(lastRequest().line).toBe('POST /api/v1/namespaces/ns/pods/p/eviction');
    expect(JSON.parse(lastRequest().body)).toEqual({
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name: 'p', namespace: 'ns' },
      deleteOptions: { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid: 'u' } },
    });
  });

  test('sequential requests reuse one connection', async () => {
    const api = await serve();
    for (let i = 0; i < 5; i++) await api.get(maps, key, never);
    expect(await server.connections()).toBe(1);
  });
});

describe('list responses', () => {
  test('a list can be read page by page, and apiVersion and kind are added to each item', async () => {
    const item = { metadata: { name: 'a', namespace: 'ns' } };
    const api = await serve(({ url }, response) => {
      const isLast = url.searchParams.get('continue') === 'more';
      json(response, 200, {
        metadata: { resourceVersion: '9', continue: isLast ? '' : 'more' },
        items: isLast ? null : [item],
      });
    });
    const first = await api.list(maps, { namespace: 'ns', labelSelector: 'a=b', limit: 1 }, never);
    expect(lastRequest().line).toBe('GET /api/v1/namespaces/ns/configmaps?labelSelector=a%3Db&limit=1');
    expect(first).toEqual({ items: [object], resourceVersion: '9', continue: 'more' });
    const second = await api.list(maps, { continue: first.continue }, never);
    expect(lastRequest().line).toBe('GET /api/v1/configmaps?continue=more');
    expect(second).toEqual({ items: [], resourceVersion: '9', continue: undefined });
    await api.list(maps, { namespace: 'ns', name: 'a' }, never);
    expect(lastRequest().line).toBe('GET /api/v1/namespaces/ns/configmaps?fieldSelector=metadata.name%3Da');
  });

  test.each([
    ['without a resourceVersion', { metadata: {}, items: [] }],
    ['without items', { metadata: { resourceVersion: '1' } }],
    ['with an unnamed item', { metadata: { resourceVersion: '1' }, items: [{ metadata: {} }] }],
    ['that is not an object', []],
  ])('a response %s is rejected', async (_title, body) => {
    const api = await serve((_request, response) => json(response, 200, body));
    expect(await errorOf(api.list(maps, {}, never))).toMatchObject({ status: 0, reason: 'Malformed' });
  });
});

describe('failures', () => {
  test('an error contains the code, reason and message of the Status object', async () => {
    const api = await serve((_request, response) => json(response, 409, status(409, 'Conflict')));
    const error = await errorOf(api.replace(maps, object, never));
    expect(error).toMatchObject({
      status: 409,
      reason: 'Conflict',
      message: 'Conflict it is',
      retryAfterMs: undefined,
    });
  });

  test('a list request reports 410 Expired as an error', async () => {
    const api = await serve((_request, response) => json(response, 410, status(410, 'Expired')));
    expect(await errorOf(api.list(maps, {}, never))).toMatchObject({ status: 410, reason: 'Expired' });
  });

  test('a read is retried after a 429 or 503 response if Retry-After is short', async () => {
    const codes = [429, 503, 429];
    const api = await serve((_request, response) => {
      const code = codes.shift();
      if (code === undefined) json(response, 200, object);
      else json(response, code, status(code, 'Busy'), { 'retry-after': '1' });
    });
    const clock = new ManualClock();
    const result = server.api({ clock }).get(maps, key, never);
    while (codes.length > 0 || clock.timers > 0) {
      await settle();
      await clock.advance(500);
    }
    expect(await result).toEqual(object);
    expect(await api.get(maps, key, never)).toEqual(object);
    expect(server.received).toHaveLength(5);
  });

  test('a write is not retried after 429, because leadership may change during the wait', async () => {
    const api = await serve((_request, response) => {
      json(response, 429, status(429, 'TooManyRequests'), { 'retry-after': '1' });
    });
    expect(await errorOf(api.delete(maps, key, {}, never))).toMatchObject({ status: 429, retryAfterMs: 1000 });
    expect(server.received).toHaveLength(1);
  });

  test('if a 429 response specifies a long delay in its header or body, the call fails and reports that delay', async () => {
    const details = { retryAfterSeconds: 70 };
    const headers = [{ 'retry-after': '30' }, {}];
    const api = await serve((_request, response) => {
      json(response, 429, status(429, 'TooManyRequests', { details }), headers.shift());
    });
    expect(await errorOf(api.get(maps, key, never))).toMatchObject({ status: 429, retryAfterMs: 30_000 });
    expect(await errorOf(api.get(maps, key, never))).toMatchObject({ status: 429, retryAfterMs: 70_000 });
  });

  test('a plain-text error from a proxy is reported with its HTTP status', async () => {
    const api = await serve((_request, response) => {
      response.writeHead(503, { 'content-type': 'text/plain' });
      response.end('upstream connect error');
    });
    expect(await errorOf(api.get(maps, key, never))).toMatchObject({ status: 503, message: 'upstream connect error' });
  });

  test('a 404 is an error for an unknown resource type, but not for a missing object', async () => {
    const responses: [number, object][] = [
      [404, status(404, 'NotFound', { details: { name: 'a', kind: 'configmaps' } })],
      [404, status(404, 'NotFound', { details: { name: 'a', kind: 'configmaps' } })],
      [404, status(404, 'NotFound', { details: {} })],
    ];
    const api = await serve((_request, response) => {
      const [code, body] = responses.shift() ?? [500, {}];
      json(response, code, body);
    });
    expect(await api.get(maps, key, never)).toBeUndefined();
    expect(await api.delete(maps, key, {}, never)).toBe(false);
    expect(await errorOf(api.get(maps, key, never))).toMatchObject({ status: 404 });
  });

  test('a non-JSON response is an error', async () => {
    const api = await serve((_request, response) => void response.end('{"metadata": {'));
    expect(await errorOf(api.get(maps, key, never))).toMatchObject({ status: 0, reason: 'Malformed' });
  });

  test('a truncated response is an error', async () => {
    const api = await serve((_request, response) => {
      response.writeHead(200, { 'content-length': '1000' });
      response.write('{}', () => response.destroy());
    });
    expect(await errorOf(api.get(maps, key, never))).toMatchObject({ status: 0, reason: 'ECONNRESET' });
  });

  test('a refused connection is an error', async () => {
    const api = await serve();
    await server.close();
    expect(await errorOf(api.get(maps, key, never))).toMatchObject({ status: 0, reason: 'ECONNREFUSED' });
    expect(server.metrics.value(`rest_client_requests_total{<error>,GET,${new URL(server.url).host}}`)).toBe(1);
    server = await startServer((_request, response) => void response.end());
  });

  test('a request times out if the response headers never arrive or the body never finishes', async () => {
    const clock = new ManualClock();
    let arrived = Promise.withResolvers<void>();
    server = await startServer(({ url }, response) => {
      if (url.pathname.endsWith('/slow')) response.write('{');
      arrived.resolve();
    });
    const api = server.api({ clock });
    for (const name of ['silent', 'slow']) {
      arrived = Promise.withResolvers();
      const call = errorOf(api.get(maps, { namespace: 'ns', name }, never));
      await arrived.promise;
      await clock.advance(30_000);
      expect(await call).toMatchObject({ status: 0, reason: 'Timeout' });
      expect(clock.timers).toBe(0);
    }
  });

  test("an aborted call throws the signal's reason", async () => {
    const stopping = new AbortController();
    const api = await serve(() => stopping.abort(new Error('enough')));
    await expect(api.get(maps, key, stopping.signal)).rejects.toThrow('enough');
    await expect(api.get(maps, key, stopping.signal)).rejects.toThrow('enough');
    expect(server.received).toHaveLength(1);
  });
});

test('requests are counted by status, method and host', async () => {
  const codes = [200, 409, 200];
  const api = await serve((_request, response) => json(response, codes.shift() ?? 500, object));
  await api.get(maps, key, never);
  await errorOf(api.get(maps, key, never));
  await api.get(maps, key, never);
  const { host } = new URL(server.url);
  expect(server.metrics.value(`rest_client_requests_total{200,GET,${host}}`)).toBe(2);
  expect(server.metrics.value(`rest_client_requests_total{409,GET,${host}}`)).toBe(1);
});

test("one client's rate limit does not delay another client", async () => {
  server = await startServer((_request, response) => json(response, 200, object));
  const clock = new ManualClock();
  const limited = server.api({ limiter: new RateLimiter(clock, { perSecond: 1, burst: 1 }) });
  const free = server.api();
  await limited.get(maps, key, never);
  const stopping = new AbortController();
  const waiting = [limited.get(maps, key, never), errorText(limited.get(maps, key, stopping.signal))] as const;
  await settle();
  await free.get(maps, key, never);
  expect(server.received).toHaveLength(2);
  stopping.abort(new Error('enough'));
  expect(await waiting[1]).toBe('enough');
  await clock.advance(1000);
  await waiting[0];
  expect(server.received).toHaveLength(3);
  expect(clock.timers).toBe(0);
});

async function errorText(run: Promise<unknown>): Promise<string> {
  return run.then(
    () => 'it succeeded',
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
}

test('connectKube reads a kubeconfig and uses separate connections for Lease requests', async () => {
  server = await startServer((_request, response) => json(response, 200, object));
  const config = new KubeConfig();
  config.loadFromString(`
apiVersion: v1
kind: Config
current-context: here
clusters: [{name: c, cluster: {server: '${server.url}', insecure-skip-tls-verify: true}}]
users: [{name: u, user: {token: secret}}]
contexts: [{name: here, context: {cluster: c, user: u, namespace: mine}}]
`);
  const kube = connectKube({ config, clock: systemClock, metrics: server.metrics, userAgent: 'test' });
  await kube.api.get(maps, key, never);
  await kube.leaseApi.get(maps, key, never);
  expect(await server.connections()).toBe(2);
  expect([kube.namespace, lastRequest().headers.authorization]).toEqual(['mine', 'Bearer secret']);
  kube.close();
});

describe('discovery', () => {
  const listing = (name: string, kind: string) => ({ kind: 'APIResourceList', resources: [{ name, kind }] });

  test('checks whether a resource is in the resource list of its API group', async () => {
    const api = await serve((_request, response) => json(response, 200, listing('slcs', 'ShortLinkCluster')));
    expect(await api.serves(clusters, never)).toBe(true);
    expect(lastRequest().line).toBe('GET /apis/shortlink.dev/v1alpha1');
    expect(await api.serves({ ...clusters, plural: 'others' }, never)).toBe(false);
  });

  test('treats an API group as absent on 404, and throws on other errors', async () => {
    let result = status(404, 'NotFound');
    const api = await serve((_request, response) => json(response, result.code, result));
    expect(await api.serves(clusters, never)).toBe(false);
    result = status(403, 'Forbidden');
    expect((await errorOf(api.serves(clusters, never))).status).toBe(403);
  });
});
