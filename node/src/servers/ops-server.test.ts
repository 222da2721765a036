// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { LocalMetrics } from '../telemetry/local-metrics.ts';
import { MetricsHub } from '../telemetry/metrics-hub.ts';
import { OpsServer } from './ops-server.ts';
import type { Readiness } from './ops-server.ts';

let readiness: Readiness;
let live: boolean;
let started: boolean;
let metrics: LocalMetrics;
let server: OpsServer;
let origin: string;
let dropped: string[];

beforeEach(async () => {
  readiness = { ready: true, waitingFor: undefined };
  live = true;
  started = true;
  metrics = new LocalMetrics();
  dropped = [];
  server = new OpsServer({
    onDropped: (reason) => dropped.push(reason),
    maxConnections: 10,
    readiness: () => readiness,
    isStarted: () => started,
    isLive: () => live,
    metrics: new MetricsHub(metrics),
    onError: (error) => expect.fail(String(error)),
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  server.open();
  origin = `http://127.0.0.1:${port}`;
});
afterEach(async () => {
  await server.close();
});

async function get(path: string) {
  const response = await fetch(origin + path);
  return { status: response.status, text: await response.text(), type: response.headers.get('content-type') };
}

test('pipelined requests share one rendering of the metrics, and too many close the connection', async () => {
  const snapshot = vi.spyOn(metrics, 'snapshot');
  const socket = connect(Number(new URL(origin).port), '127.0.0.1').on('error', () => {});
  socket.resume().write('GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(20));
  await expect.poll(() => socket.closed).toBe(true);
  expect(socket.bytesRead).toBe(0);
  expect(dropped).toEqual(['pipelining']);
  expect(snapshot).toHaveBeenCalledTimes(1);
  expect((await get('/metrics')).status).toBe(200);
  expect(snapshot).toHaveBeenCalledTimes(2);
});

test('a ready node responds with 200', async () => {
  expect(await get('/readyz')).toMatchObject({
    status: 200,
    text: '{"ready":true,"waitingFor":null}\n',
  });
});

test('a node that is not ready reports what it is waiting for', async () => {
  readiness = { ready: false, waitingFor: 'node-2 and node-3' };
  expect(await get('/readyz')).toMatchObject({
    status: 503,
    text: '{"ready":false,"waitingFor":"node-2 and node-3"}\n',
  });
});

test('/startupz returns 503 while the node opens its database, and 200 afterwards, even if the node is not live', async () => {
  started = false;
  live = false;
  expect(await get('/startupz')).toMatchObject({ status: 503, text: 'starting\n' });
  started = true;
  expect(await get('/startupz')).toMatchObject({ status: 200, text: 'ok\n' });
});

test('a node is not ready until its listeners are open', async () => {
  const early = new OpsServer({
    maxConnections: 10,
    readiness: () => readiness,
    isStarted: () => true,
    isLive: () => true,
    metrics: new MetricsHub(metrics),
    onError: (error) => expect.fail(String(error)),
  });
  const { port } = await early.listen({ host: '127.0.0.1', port: 0 });
  const request = async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).text();
  expect(await request()).toBe('{"ready":false,"waitingFor":"its listeners to open"}\n');
  early.open();
  expect(await request()).toBe('{"ready":true,"waitingFor":null}\n');
  await early.close();
});

test('a draining node reports that it is not ready, and keeps serving the probe endpoints', async () => {
  await server.drain();
  expect((await get('/readyz')).text).toBe('{"ready":false,"waitingFor":"the node is shutting down"}\n');
  expect((await get('/livez')).status).toBe(200);
});

test('the "ready" and "writable" gauges agree with /readyz', async () => {
  const gauges = async () => (await get('/metrics')).text.match(/^shortlink_node_(?:ready|writable) .*/gm);
  expect(await gauges()).toEqual(['shortlink_node_ready 1']);
  await server.drain();
  expect(await gauges()).toEqual(['shortlink_node_ready 0']);
});

test('liveness is independent of readiness', async () => {
  readiness = { ready: false, waitingFor: 'x' };
  expect((await get('/livez')).status).toBe(200);
  live = false;
  expect((await get('/livez')).status).toBe(503);
});

test('metrics are served in the Prometheus format', async () => {
  metrics.add('shortlink_node_redirects_total', 3, { result: 'found' });
  const { text, type } = await get('/metrics');
  expect(type).toMatch(/^text\/plain; version=0\.0\.4/);
  expect(text).toContain('shortlink_node_redirects_total{result="found"} 3\n');
});

test('unknown paths and POST requests are rejected, but HEAD requests are accepted', async () => {
  expect((await get('/')).status).toBe(404);
  expect((await fetch(`${origin}/readyz`, { method: 'POST', body: 'x' })).status).toBe(405);
  expect((await fetch(`${origin}/readyz`, { method: 'HEAD' })).status).toBe(200);
});

test('connections beyond the limit are closed', async () => {
  const small = new OpsServer({
    maxConnections: 1,
    onDropped: (reason) => dropped.push(reason),
    readiness: () => readiness,
    isStarted: () => true,
    isLive: () => true,
    metrics: new MetricsHub(metrics),
    onError: (error) => expect.fail(String(error)),
  });
  const { port } = await small.listen({ host: '127.0.0.1', port: 0 });
  const request = async () => fetch(`http://127.0.0.1:${port}/livez`);
  const idle = connect(port, '127.0.0.1');
  await once(idle, 'connect');
  await expect(request()).rejects.toThrow('fetch failed');
  expect(dropped).toEqual(['limit']);
  idle.destroy();
  await expect
    .poll(async () =>
      request().then(
        ({ status }) => status,
        () => undefined,
      ),
    )
    .toBe(200);
  await small.close();
});
