// SPDX-License-Identifier: Apache-2.0
// This test contacts only the loopback nodes that it starts itself.
import { connect } from '@shortlink/client';
import { expect, test } from 'vitest';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const patienceMs = 60_000;
const creatorId = 'shop';
const linkOf = (i: number) => ({ url: `https://example.com/${i}`, creatorId, externalId: `Order-${i}`, tags: ['ann'] });

test('every node returns one link for each ID, although each is killed in turn', { timeout: 170_000 }, async () => {
  await using cluster = await TestCluster.start({ nodes: 3, shards: 4, set: ['search.enabled=false'] });
  const { api } = connect({ nodes: cluster.nodes.map((node) => node.api), timeoutMs: patienceMs });
  const clients = cluster.nodes.map((node) => connect({ nodes: [node.api], timeoutMs: 1500 }).api);
  /** The codes that any node has returned for each ID. */
  const returned: Set<string>[] = [];
  const creating = new AbortController();
  const creator = (async () => {
    while (!creating.signal.aborted && returned.length < 2000) {
      const body = { links: Array.from({ length: 4 }, (_, i) => linkOf(returned.length + i)) };
      const responses = await Promise.allSettled(clients.map(async (client) => client.createLinks({ body })));
      const results = responses.flatMap((one) => (one.status === 'fulfilled' ? [one.value.results] : []));
      for (const i of body.links.keys()) {
        const outcomes = results.flatMap((all) => all[i] ?? []);
        returned.push(new Set(outcomes.flatMap((one) => ('link' in one ? one.link.code : []))));
      }
    }
  })();
  for (const node of cluster.nodes) {
    const before = returned.length;
    await eventually('more links', () => returned.length > before + 8, patienceMs);
    await node.kill();
    await api.createLink({ body: { url: 'https://example.com/the-others-have-a-leader' } });
    await node.startUntilReady();
  }
  creating.abort();
  await creator;

  const codes: string[] = [];
  for (const [i, earlier] of returned.entries()) {
    const { code } = await api.createLink({ body: linkOf(i) });
    expect([...earlier.add(code)]).toEqual([code]);
    codes.push(code);
  }
  expect(await api.findLink({ creatorId, externalId: 'Order-0' })).toMatchObject({ code: codes[0] });

  const purged: string[] = [];
  let cursor: string | undefined;
  do {
    const page = await api.purgeLinks({ body: { creatorId, tag: 'ann', cursor } });
    purged.push(...page.codes);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  // A second link for any ID would be purged too.
  expect(purged.toSorted()).toEqual(codes.toSorted());
  await expect(api.findLink({ creatorId, externalId: 'Order-0' })).rejects.toMatchObject({ status: 404 });
});
