// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { checkHistory } from '../checkers/check-history.ts';
import type { HistoryEvent } from '../checkers/models/history.ts';
import { linkModel } from '../checkers/models/link.ts';
import type { LinkInput, LinkOutput } from '../checkers/models/link.ts';
import { callLink, createLink, visit } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';

const visitorsPerNode = 6;
const writers = 3;
const codes = 3;
const loadMinMs = 6000;

/** Returns the number of redirects served from the link cache, summed over all nodes. */
async function cacheHits(nodes: readonly TestNode[]): Promise<number> {
  const hits = nodes.map(async (node) => {
    const metrics = await (await fetch(`${node.ops}/metrics`)).text();
    return Number(/^shortlink_node_link_cache_lookups_total\{result="hit"\} (\d+)$/m.exec(metrics)?.[1] ?? 0);
  });
  return (await Promise.all(hits)).reduce((sum, count) => sum + count, 0);
}

it('every node serves redirects from its link cache, but reflects link changes immediately', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: ['redirect.threads=2'] });
  const events: HistoryEvent<LinkInput, LinkOutput>[] = [];
  const load = new AbortController();
  let nextProcess = 0;
  const client = async (node: TestNode, pauseMs: number, next: (i: number) => LinkInput): Promise<void> => {
    let process = nextProcess++;
    for (let i = 0; !load.signal.aborted; i++) {
      const input = next(i);
      events.push({ process, type: 'invoke', input });
      const output = await callLink(node, input);
      events.push(output === 'unknown' ? { process, type: 'info' } : { process, type: 'ok', output });
      // An operation without a response may still take effect, so the client continues with a new process ID.
      if (output === 'unknown') process = nextProcess++;
      await sleep(pauseMs);
    }
  };
  // A deleted code can never be recreated, so use new codes every second.
  const key = (i: number): string => `k${Math.floor(performance.now() / 1000)}-${i % codes}`;
  const change = (writer: number, i: number): LinkInput => {
    const value = `https://example.com/${writer}/${i}`;
    if (i % 20 === 19) return { f: 'delete', key: key(i) };
    return i % 4 === 0 ? { f: 'create', key: key(i), value } : { f: 'update', key: key(i), value };
  };
  // A slow machine needs longer for a history that is large enough, and that includes cache hits.
  const isEnough = async (): Promise<boolean> =>
    events.filter((event) => event.type === 'ok').length > 500 && (await cacheHits(cluster.nodes)) > 100;
  await Promise.all([
    sleep(loadMinMs)
      .then(async () => eventually('over 500 responses and 100 cache hits', isEnough))
      .finally(() => load.abort()),
    ...cluster.nodes.flatMap((node) =>
      Array.from({ length: visitorsPerNode }, async () => client(node, 1, (i) => ({ f: 'get', key: key(i) }))),
    ),
    ...Array.from({ length: writers }, async (_, writer) => client(cluster.node(writer), 5, (i) => change(writer, i))),
  ]);
  expect(checkHistory(events, linkModel)).toEqual({ verdict: 'linearizable' });
});

async function statusesOf({ nodes }: TestCluster, code: string): Promise<readonly number[]> {
  return Promise.all(nodes.map(async (node) => (await visit(node, code)).status));
}

/**
 * Creates a link that expires soon, and visits it through every node so that each node caches it. If the link expires
 * before all nodes have responded, this function retries with a longer lifetime.
 */
async function cachedLink(cluster: TestCluster): Promise<{ readonly code: string; readonly expiresAtMs: number }> {
  for (const lifeMs of [3000, 10_000, 30_000]) {
    const [code, expiresAtMs] = [`soon-${lifeMs}`, Date.now() + lifeMs];
    const body = { url: 'https://example.com/', code, expiresAt: new Date(expiresAtMs).toISOString() };
    const { status } = await createLink(cluster.node(0), body);
    const seen = await statusesOf(cluster, code);
    if (Date.now() >= expiresAtMs) continue;
    expect(status).toBe(201);
    expect(seen).toEqual([302, 302, 302]);
    return { code, expiresAtMs };
  }
  return expect.fail('every link expired before all nodes had responded');
}

it('returns 410 for a cached link as soon as it expires', async () => {
  await using cluster = await TestCluster.start({ nodes: 3 });
  const { code, expiresAtMs } = await cachedLink(cluster);
  await staysTrueFor(expiresAtMs - Date.now(), 'every node redirects', async () => {
    const seen = await statusesOf(cluster, code);
    // A response that arrives after the expiry may be either 302 or 410.
    return Date.now() >= expiresAtMs || seen.every((status) => status === 302);
  });
  expect(await statusesOf(cluster, code)).toEqual([410, 410, 410]);
});
