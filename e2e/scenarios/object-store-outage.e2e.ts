// SPDX-License-Identifier: Apache-2.0
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createLink, visit } from '../harness/links-api.ts';
import { metric } from '../harness/metric.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const maxHotBytes = 60_000;
const settings = [
  // Counted visits would add rows to the chunks that these tests inspect.
  'clicks.enabled=false',
  'chunks.sealAfterBytes=4096',
  `chunks.maxHotBytes=${maxHotBytes}`,
  'request.timeoutMs=1000',
];
/** Far more links than the hot data limit allows. */
const linksMax = 20_000;

/**
 * Creates a link, and retries while there is no leader or the outcome is unknown. Every 503 response is retried, except
 * for an `overloaded` error, which is returned to the caller.
 */
async function create(cluster: TestCluster, i: number): Promise<{ readonly status: number; readonly body: unknown }> {
  const headers = { 'idempotency-key': `key-${i}` };
  for (;;) {
    const response = await createLink(cluster.node(i % 3), { url: `https://example.com/${i}`, code: `a${i}` }, headers);
    const body: unknown = await response.json();
    if (response.status !== 503 || JSON.stringify(body).includes('/overloaded'))
      return { status: response.status, body };
  }
}

/** Creates links until the cluster rejects one. Returns the error and the number of created links. */
async function fill(cluster: TestCluster): Promise<{ readonly created: number; readonly rejection: unknown }> {
  for (let i = 0; i < linksMax; i++) {
    const result = await create(cluster, i);
    if (result.status === 503) return { created: i, rejection: result.body };
    expect(result.status).toBe(201);
  }
  return expect.fail(`the cluster rejected none of ${linksMax} links`);
}

async function expectAllThere(cluster: TestCluster, count: number): Promise<void> {
  for (const node of cluster.nodes) {
    for (let i = 0; i < count; i++)
      expect(await visit(node, `a${i}`)).toEqual({ status: 302, location: `https://example.com/${i}` });
  }
}

it('a long object store outage blocks writes but not reads, and writes resume when the outage ends', async () => {
  await using cluster = await TestCluster.start({ nodes: 3, set: settings });
  const directory = join(cluster.data, 'objects');
  renameSync(directory, `${directory}.away`);
  // Some nodes may never have connected to the object store. Digests, metrics and the hot data limit must still work on
  // those nodes.
  const { created, rejection } = await fill(cluster);
  expect(rejection).toMatchObject({
    type: 'https://shortlink.dev/problems/overloaded',
    detail: expect.stringMatching(/16 generations .* object store/),
    retryable: true,
  });
  for (const node of cluster.nodes) {
    await eventually(
      'the metrics to show the backlog',
      async () =>
        (await metric(node, 'shortlink_node_generations_waiting')) === 16 &&
        (await metric(node, 'shortlink_node_hot_bytes')) > maxHotBytes,
    );
  }
  await expectAllThere(cluster, created);

  renameSync(`${directory}.away`, directory);
  await eventually('the cluster to accept writes', async () => {
    const response = await createLink(cluster.node(0), { url: 'https://example.com/b', code: 'b' });
    await response.arrayBuffer();
    // A 409 means that an earlier attempt succeeded but timed out.
    return response.status === 201 || response.status === 409;
  });
  await eventually('the generations to be retired', async () => {
    const waiting = await Promise.all(
      cluster.nodes.map(async (node) => metric(node, 'shortlink_node_generations_waiting')),
    );
    return waiting.every((count) => count === 0);
  });
  await expectAllThere(cluster, created);
});
