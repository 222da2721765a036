// SPDX-License-Identifier: Apache-2.0
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { createLink, visitWithRetry } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

it('while a restarted node is still receiving a snapshot, it already serves redirects for new links', async () => {
  const set = ['raft.compactEntries=20', 'snapshot.bytesPerSecond=65536'];
  await using cluster = await TestCluster.start({ nodes: 3, set });
  const leader = await cluster.leader();
  const laggingNode = cluster.nodes.find((node) => node !== leader) ?? expect.fail('no follower');
  await laggingNode.terminate();
  // At the configured rate, a snapshot of these links takes minutes to transfer.
  const links = Array.from({ length: 30 }, () => ({ url: `https://example.com/${randomBytes(900).toString('hex')}` }));
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ links }) };
  for (let i = 0; i < 200; i++) {
    await eventually(`batch ${i} to be created`, async () => {
      const response = await fetch(`${leader.api}/api/v1/links:batch`, post);
      await response.arrayBuffer();
      return response.ok;
    });
  }
  const url = 'https://example.com/new';
  await eventually(
    'the new link to be created',
    async () => (await createLink(leader, { url, code: 'new' }, { 'idempotency-key': 'new' })).ok,
  );

  laggingNode.start();
  await cluster.ready();
  expect(await visitWithRetry(laggingNode, 'new')).toEqual({ status: 302, location: url });
  const own = await fetch(`${laggingNode.api}/api/v1/links/new`, { headers: { 'x-shortlink-consistency': 'stale' } });
  expect(own.status, 'the local replica must not have the link yet').toBe(404);
});
