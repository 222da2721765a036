// SPDX-License-Identifier: Apache-2.0
// Runs nodes in real cgroups, under a load that uses every thread. Those of the supported size then get more large
// requests than fit in memory. MEMORY_SECONDS sets the first phase's duration.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import { ChannelCredentials, Client, status } from '@grpc/grpc-js';
import { defined } from '@shortlink/common/assert.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { KvService, PutRequestSchema } from '@shortlink/proto/kv.ts';
import { expect, test } from 'vitest';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';
import { Cgroup, cgroupProblem } from './cgroup.ts';

const mib = 2 ** 20;
const mixedMs = Number(process.env['MEMORY_SECONDS'] ?? 30) * 1000;
const overloadMs = mixedMs / 2;
const largeValue = randomBytes(mib / 2).toString('hex');
const largeKey = JSON.stringify({ value: largeValue });
const linksOf = (count: number, path: string): string =>
  JSON.stringify({ links: Array.from({ length: count }, (_, i) => ({ url: `https://example.org/${i}/${path}` })) });
/** Nearly the largest body that the API accepts. */
const largeBatch = linksOf(1000, largeValue.slice(0, 4000));

/** Sends one request, and returns its HTTP status. */
type Request = (node: TestNode, number: number) => Promise<number>;
/** The number of clients that send a request in a loop, and the pause between two requests. */
type Load = Readonly<Record<string, readonly [clients: number, pauseMs: number, request: Request]>>;

async function send(method: string, url: string, body?: string, type = 'application/json'): Promise<number> {
  const content = body === undefined ? {} : { body, headers: { 'content-type': type } };
  const response = await fetch(url, { method, redirect: 'manual', ...content });
  await response.body?.pipeTo(new WritableStream());
  return response.status;
}

const api = async ({ api: origin }: TestNode, method: string, path: string, body?: string): Promise<number> =>
  send(method, `${origin}/api/v1/${path}`, body);
const stream = async ({ live }: TestNode, method: string, path: string, body?: string): Promise<number> =>
  send(method, `${live}/streams/${path}`, body, 'text/plain');

function mixedLoad(codes: readonly string[], pauseMs: number): Load {
  const code = (number: number): string => codes[(number * 7919) % codes.length] ?? '';
  const link = (number: number): string => JSON.stringify({ url: `https://example.org/new/${number}` });
  return {
    redirect: [16, pauseMs, async (node, i) => send('GET', `${node.redirect}/${code(i)}`)],
    create: [4, pauseMs, async (node, i) => api(node, 'POST', 'links', link(i))],
    update: [1, pauseMs, async (node, i) => api(node, 'PATCH', `links/${code(i)}`, link(i))],
    search: [1, 500, async (node, i) => api(node, 'GET', `links:search?q=${i}`)],
    statistics: [1, 500, async (node, i) => api(node, 'GET', `clicks?code=${code(i)}`)],
    append: [1, pauseMs, async (node) => stream(node, 'POST', 'log', largeValue.slice(0, 1000))],
    upload: [1, 30_000, async (node) => api(node, 'POST', 'admin/shards:upload', '{}')],
  };
}

function overload(clients: ReadonlyMap<TestNode, Client>): Load {
  const value = Buffer.from(largeValue);
  const put: Request = async (node, i) =>
    serviceClient(KvService, defined(clients.get(node), 'a client'))
      .put(create(PutRequestSchema, { key: Buffer.from(`grpc-${i % 8}`), value }))
      .then(
        () => 200,
        ({ code }: { readonly code: status }) =>
          [status.RESOURCE_EXHAUSTED, status.UNAVAILABLE, status.DEADLINE_EXCEEDED].includes(code) ? 503 : 500,
      );
  return {
    'large batch': [30, 3000, async (node) => api(node, 'POST', 'links:batch', largeBatch)],
    'large write': [100, 3000, async (node, i) => api(node, 'PUT', `keys/http-${i % 8}`, largeKey)],
    'large gRPC write': [100, 3000, put],
    'large read': [200, 3000, async (node) => api(node, 'GET', 'keys/large')],
    'large append': [100, 3000, async (node) => stream(node, 'POST', 'log', largeValue)],
    'large stream read': [100, 3000, async (node) => stream(node, 'GET', 'large?offset=-1')],
  };
}

/** Returns the number of responses by request and status. A connection that fails has the status 0. */
async function run(nodes: readonly TestNode[], load: Load, durationMs: number): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  const signal = AbortSignal.timeout(durationMs);
  let next = 0;
  const loops = Object.entries(load).flatMap(([name, [clients, pauseMs, request]]) =>
    Array.from({ length: clients }, async () => {
      while (!signal.aborted) {
        const result = await request(defined(nodes[next % nodes.length], 'a node'), next++).catch(() => 0);
        const key = `${name} ${result >= 200 && result < 400 ? 'ok' : result}`;
        counts[key] = (counts[key] ?? 0) + 1;
        await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
      }
    }),
  );
  await Promise.all(loops);
  return counts;
}

async function seed(node: TestNode, links: number): Promise<string[]> {
  const codes: string[] = [];
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: linksOf(1000, 'page') };
  while (codes.length < links) {
    const response = await fetch(`${node.api}/api/v1/links:batch`, init);
    const { results } = (await response.json()) as { results: { link: { code: string } }[] };
    codes.push(...results.map(({ link }) => link.code));
  }
  expect(await api(node, 'PUT', 'keys/large', largeKey)).toBeLessThan(300);
  expect(await stream(node, 'PUT', 'log', '')).toBe(201);
  expect(await stream(node, 'PUT', 'large', largeValue)).toBe(201);
  return codes;
}

test.for([
  { nodes: 3, limitMib: 512, links: 20_000, pauseMs: 10 },
  { nodes: 1, limitMib: 256, links: 10_000, pauseMs: 500 },
])(
  '$nodes nodes with $limitMib MiB each are not killed by their load',
  { timeout: 2 * (mixedMs + overloadMs) + 300_000 },
  async ({ nodes: count, limitMib, links, pauseMs }, { skip }) => {
    const problem = await cgroupProblem();
    if (problem !== undefined) skip(problem);
    await using stack = new AsyncDisposableStack();
    const groups = Array.from({ length: count }, (_, i) => stack.use(new Cgroup(`node${i}`, limitMib * mib)));
    const cluster = stack.use(await TestCluster.start({ nodes: count, isDetached: true }));
    const { nodes } = cluster;
    await Promise.all(nodes.map(async (node) => node.terminate()));
    for (const [i, node] of nodes.entries()) {
      groups[i]?.confine(node);
      node.start();
    }
    await cluster.ready();
    expect(cluster.node(0).log).toContain(`"node.memory":${limitMib}`);

    let peakBytes = 0;
    const sample = (): number => (peakBytes = Math.max(peakBytes, ...groups.map((group) => group.anonymousBytes)));
    stack.use(setInterval(sample, 50));
    const phase = async (name: string, load: Load, durationMs: number): Promise<readonly string[]> => {
      peakBytes = 0;
      const counts = await run(nodes, load, durationMs);
      console.log(`${name}: peak of ${Math.round(peakBytes / mib)} MiB`, counts);
      expect(groups.map((group) => group.oomKills)).toEqual(nodes.map(() => 0));
      expect(cluster.pids()).toHaveLength(count);
      return Object.keys(counts);
    };

    const mixed = mixedLoad(await seed(cluster.node(0), links), pauseMs);
    const results = await phase('mixed load', mixed, mixedMs);
    expect(results).toEqual(expect.arrayContaining(Object.keys(mixed).map((name) => `${name} ok`)));
    // A search returns 503 while its index is being built.
    expect(results.filter((result) => !/ (?:ok|503)$/.test(result))).toEqual([]);
    if (limitMib < 512) return;

    const clients = new Map(nodes.map((node) => [node, new Client(node.grpc, ChannelCredentials.createInsecure())]));
    for (const client of clients.values()) stack.defer(() => client.close());
    const overloaded = await phase('overload', { ...mixed, ...overload(clients) }, overloadMs);
    expect(overloaded).toEqual(expect.arrayContaining(['large batch 503', 'redirect ok']));
    expect(overloaded.filter((result) => result.endsWith(' 500'))).toEqual([]);

    const node = cluster.node(0);
    const recovers = async (what: string, request: () => Promise<number>): Promise<void> =>
      eventually(what, async () => (await request()) < 300, 60_000);
    await recovers('a large write', async () => api(node, 'PUT', 'keys/large', largeKey));
    await recovers('a large message', async () => stream(node, 'POST', 'large', largeValue.repeat(32)));
    await recovers('the largest batch', async () => api(node, 'POST', 'links:batch', largeBatch));
    expect(groups.map((group) => group.oomKills)).toEqual(nodes.map(() => 0));
  },
);
