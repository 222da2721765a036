// SPDX-License-Identifier: Apache-2.0
import type { ServerResponse } from 'node:http';
import { expect, onTestFinished, test } from 'vitest';
import { loopbackSender, startLoopback } from '../../../adapters/outbound/testing/loopback.ts';
import type { HttpSender, SendResult } from '../../../ports/http-sender.ts';
import { HostLists } from '../../../services/links/fields/host-lists.ts';
import { Titles } from '../../../services/links/titles/titles.ts';
import { adminToken, apiToken, startApi } from '../../testing/api-fixture.ts';

const html = { 'content-type': 'text/html' };
const page = (response: ServerResponse, body = '<title>Sale</title>') => response.writeHead(200, html).end(body);

async function start(sender: Pick<HttpSender, 'send'> | undefined) {
  const time = { ms: 0 };
  const hostLists = new HostLists({ allowed: [], blocked: ['blocked.test'] });
  const destinations = { schemes: new Set(['http', 'ftp']), ownHosts: new Set<string>(), hostLists };
  const clock = { nowMs: () => time.ms, monotonicMs: () => time.ms };
  const api = await startApi({ titles: sender && new Titles({ sender, clock, destinations, userAgent: 'test' }) });
  onTestFinished(async () => api.server.close());
  const fetchTitle = async (url: string, token = apiToken): Promise<unknown> => {
    const { status, body } = await api.request('POST', '/api/v1/links:fetchTitle', { body: { url }, token });
    return status === 200 ? body : status;
  };
  return { api, time, fetchTitle };
}

test('is off by default', async () => {
  expect(await (await start(undefined)).fetchTitle('http://a.test/')).toBe(412);
});

test('follows redirects with their cookies, and reads only a successful HTML page', async () => {
  const { origin, requests } = await startLoopback(({ path, headers }, response) => {
    if (path === '/loop') return response.writeHead(302, { location: path }).end();
    if (path === '/error') return response.writeHead(404, html).end('<title>Not found</title>');
    if (path === '/text') return response.writeHead(200, { 'content-type': 'text/plain' }).end('<title>a</title>');
    if (headers.cookie === 'a=1') return page(response);
    return response.writeHead(301, { location: '/sale', 'set-cookie': 'a=1' }).end();
  });
  const { fetchTitle } = await start(loopbackSender());
  expect(await fetchTitle(origin)).toEqual({ title: 'Sale' });
  for (const path of ['/error', '/text', '/loop']) expect(await fetchTitle(origin + path), path).toEqual({});
  expect(requests.filter(({ path }) => path === '/loop')).toHaveLength(6);
  expect(requests.filter(({ headers }) => 'authorization' in headers)).toEqual([]);
});

test('does not connect to an address that the policy forbids, directly or after a redirect', async () => {
  const { origin, port, connections } = await startLoopback((_, response) => page(response));
  const strict = loopbackSender([]);
  const { fetchTitle } = await start({
    send: async (request) => {
      const { hostname, searchParams } = new URL(request.url);
      const redirect: SendResult = { kind: 'response', status: 302, location: searchParams.get('to') ?? '' };
      return hostname === 'public.test' ? redirect : strict.send(request);
    },
  });
  for (const url of [origin, `http://internal.test:${port}/`])
    expect([await fetchTitle(url), await fetchTitle(`http://public.test/?to=${url}`)]).toEqual([{}, {}]);
  expect(connections()).toBe(0);
});

test('applies the destination policy to each hop', async () => {
  const { origin, port, requests } = await startLoopback(({ path }, response) =>
    response.writeHead(302, { location: path.slice(1) }).end(),
  );
  const { fetchTitle } = await start(loopbackSender());
  const targets = [`http://blocked.test:${port}/`, `http://a:b@a.test:${port}/`, `ftp://a.test:${port}/`];
  const results = [];
  for (const url of targets) results.push(await fetchTitle(url), await fetchTitle(`${origin}/${url}`));
  expect([results, requests.length]).toEqual([[422, {}, 422, {}, {}, {}], 3]);
});

test('stops reading an endless page at the size limit', async () => {
  const { origin } = await startLoopback(({ path }, response) => {
    const title = '<title>Sale</title>';
    const filler = ' '.repeat(2 ** 20);
    response.writeHead(200, html).write(path === '/early' ? title + filler : filler + title);
  });
  const { fetchTitle } = await start(loopbackSender());
  expect([await fetchTitle(`${origin}/early`), await fetchTitle(`${origin}/late`)]).toEqual([{ title: 'Sale' }, {}]);
});

test('redirects share one timeout, and a stalled page yields what has arrived', async () => {
  const sender = loopbackSender();
  const timeouts: number[] = [];
  const { time, fetchTitle } = await start({
    send: async (request) => {
      timeouts.push(request.timeoutMs);
      return sender.send(request);
    },
  });
  const { origin } = await startLoopback(({ path }, response) => {
    if (path === '/stalled') return response.writeHead(200, html).write('<title>Sale</title>');
    time.ms += Number(path.slice(1));
    return response.writeHead(302, { location: '/stalled' }).end();
  });
  expect([await fetchTitle(`${origin}/2400`), await fetchTitle(`${origin}/3000`)]).toEqual([{ title: 'Sale' }, {}]);
  expect(timeouts).toEqual([3000, 600, 3000]);
});

test('limits concurrent fetches and the rate of each caller, and creates are unaffected', async () => {
  const response = Promise.withResolvers<SendResult>();
  const full = Promise.withResolvers<void>();
  let sent = 0;
  const { api, fetchTitle } = await start({
    send: async () => {
      if (++sent === 16) full.resolve();
      return response.promise;
    },
  });
  const url = 'http://a.test/';
  const pending = Array.from({ length: 16 }, async () => fetchTitle(url));
  await full.promise;
  expect(await fetchTitle(url)).toBe(503);
  expect([(await api.request('POST', '/api/v1/links', { body: { url } })).status, sent]).toEqual([201, 16]);
  response.resolve({ kind: 'timeout', message: '' });
  await Promise.all(pending);
  for (let i = 16; i < 30; i++) expect(await fetchTitle(url)).toEqual({});
  expect([await fetchTitle(url), await fetchTitle(url, adminToken)]).toEqual([429, {}]);
});
