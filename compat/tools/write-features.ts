// SPDX-License-Identifier: Apache-2.0
// Writes the kinds of data that feature level 4 introduced. The first letters of codes and names are chosen so that the
// data is spread over the shards.
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { createLink, get, getLink, post } from './api-requests.ts';
import { send, visit } from './questions.ts';
import type { Query } from './questions.ts';

const url = 'https://example.com/';
const iphone = { 'user-agent': 'Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X) Version/17.0 Safari/604.1' };
const dayMs = 86_400_000;

/**
 * Writes one round of data, and returns the requests that read it back. Rounds are numbered from 1, and each uses its
 * own names.
 */
export async function writeFeatures(node: TestNode, round: number): Promise<Query[]> {
  const queries: Query[] = [];
  for (const write of [writeOptions, writeDomain, writeHistory, writeCounts, writeTopic, writeCache])
    queries.push(...(await write(node, round)));
  return queries;
}

async function writeOptions(node: TestNode, round: number): Promise<Query[]> {
  const code = (name: string): string => `o${round}-${name}`;
  const rules = [
    { devices: ['ios'], url: `${url}ios` },
    { languages: ['de'], url: `${url}de` },
  ];
  const options = {
    described: { title: 'Zoë’s page', tags: ['one', 'two'], notes: 'Two\nlines' },
    future: { validFrom: '2999-01-01T00:00:00Z' },
    secret: { password: 'open sesame' },
    used: { maxVisits: 1, confirmVisit: false, expiredUrl: `${url}used` },
    rules: { rules },
    query: { forwardQuery: true },
    文档: {},
  };
  for (const [name, fields] of Object.entries(options)) await createLink(node, code(name), fields);
  await visit(node, { visit: code('used') });
  return [
    ...Object.keys(options).flatMap((name) => [getLink(code(name)), { visit: `${code(name)}?ref=mail` }]),
    ...['open sesame', 'wrong'].map((password) => ({ visit: code('secret'), form: `password=${password}` })),
    ...[iphone, { 'accept-language': 'de-AT' }].map((headers) => ({ visit: code('rules'), headers })),
  ];
}

async function writeDomain(node: TestNode, round: number): Promise<Query[]> {
  const domain = 'brand.example';
  const settings = { aliases: [`www.${domain}`], rootUrl: `${url}root`, notFoundUrl: `${url}not-found` };
  await send(node, { method: 'PUT', path: `/api/v1/domains/${domain}`, body: settings });
  const code = `w${round}-branded`;
  await createLink(node, code, { domain });
  return [
    get('domains'),
    getLink(`${code}@${domain}`),
    { visit: code },
    ...[domain, ...settings.aliases].flatMap((host) =>
      [code, '', 'unknown'].map((path) => ({ visit: path, headers: { host } })),
    ),
  ];
}

async function writeHistory(node: TestNode, round: number): Promise<Query[]> {
  const creatorId = `historian-${round}`;
  const codes = [`c${round}-restored`, `p${round}-trashed`, `x${round}-purged`] as const;
  for (const code of codes) {
    const { path } = getLink(code);
    await createLink(node, code, { creatorId });
    await send(node, { method: 'PATCH', path, body: { url: `${url}changed`, title: 'Changed' } });
    await send(node, { method: 'DELETE', path });
  }
  await post(node, 'links:restore', { code: codes[0] });
  await post(node, 'links:purge', { code: codes[2] });
  const imported = { url, code: `y${round}-imported`, creatorId, createdAt: '2020-01-01T00:00:00Z', clicks: 7 };
  await post(node, 'links:import', { links: [imported] });
  return [
    ...[...codes, imported.code].flatMap((code) => [getLink(code), get(`links:history?code=${code}`)]),
    get(`links:trash?creatorId=${creatorId}`),
  ];
}

/**
 * Imports clicks for a link, and adds values to a series. No query visits the link, so its click counts stay constant.
 */
async function writeCounts(node: TestNode, round: number): Promise<Query[]> {
  const code = `v${round}-clicked`;
  const creatorId = `marketer-${round}`;
  await createLink(node, code, { creatorId });
  const at = new Date().toISOString();
  const visits = [
    { at, count: 2, userAgent: iphone['user-agent'], referrer: 'https://news.example/a', country: 'DE' },
    { at, userAgent: 'Googlebot/2.1' },
  ];
  await post(node, 'clicks:import', { code, visits });
  const [from, to] = [-dayMs, dayMs].map((ms) => new Date(Date.now() + ms).toISOString().slice(0, 10));
  const clicks = [`code=${code}`, `creatorId=${creatorId}`].map((of) => get(`clicks?${of}&from=${from}&to=${to}`));
  const series = `series/views.${round}`;
  await post(node, series, { sums: { home: 3, refunds: -1 }, wait: true });
  return [...clicks, get(`${series}?resolution=day&from=${from}T00:00:00Z&to=${to}T23:59:00Z`)];
}

async function writeTopic(node: TestNode, round: number): Promise<Query[]> {
  const topic = `topics/orders-${round}`;
  const group = `${topic}/groups/billing`;
  const member = `/api/v1/${group}/members/worker`;
  await send(node, { method: 'PUT', path: `/api/v1/${topic}`, body: { partitions: 2 } });
  for (const key of ['ann', 'bob', 'eve']) await post(node, `${topic}/messages`, { key, messages: [{ key }, round] });
  const { assignments } = (await send(node, { method: 'PUT', path: member, body: { leaseMs: 60_000 } })) as {
    assignments: readonly { partition: number; epoch: number }[];
  };
  for (const { partition, epoch } of assignments) await post(node, `${group}:commit`, { partition, epoch, offset: 2 });
  await send(node, { method: 'DELETE', path: member });
  return [get(topic), get(group), ...[0, 1].map((partition) => get(`streams/orders-${round}.${partition}/messages`))];
}

/** Creates a cache. Only its definition is persistent, so no entries are written. */
async function writeCache(node: TestNode): Promise<Query[]> {
  await send(node, { method: 'PUT', path: '/api/v1/caches/sessions', body: { sizeBytes: 2 ** 21, database: 1 } });
  return [get('caches')];
}
