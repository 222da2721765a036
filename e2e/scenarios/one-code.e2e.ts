// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createLink } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 3, shards: 4 });
});
afterAll(async () => cluster[Symbol.asyncDispose]());

it('if 1,000 clients create the same code concurrently through three nodes, exactly one succeeds', async () => {
  const statuses = await Promise.all(
    Array.from({ length: 1000 }, async (_, i) => {
      const response = await createLink(cluster.node(i % 3), { url: `https://example.com/${i}`, code: 'wanted' });
      await response.arrayBuffer();
      return response.status;
    }),
  );
  expect(statuses.filter((status) => status === 201)).toHaveLength(1);
  expect(statuses.filter((status) => status === 409)).toHaveLength(999);
});

it('retrying a create request with the same idempotency key returns the same generated code on every node', async () => {
  const responses = [];
  for (const node of cluster.nodes) {
    const response = await createLink(node, { url: 'https://example.com/once' }, { 'idempotency-key': 'order-77' });
    expect(response.status).toBe(201);
    responses.push(await response.json());
  }
  expect(responses[1]).toEqual(responses[0]);
  expect(responses[2]).toEqual(responses[0]);
  const other = await createLink(
    cluster.node(1),
    { url: 'https://example.com/other' },
    { 'idempotency-key': 'order-77' },
  );
  expect(other.status).toBe(422);
});
