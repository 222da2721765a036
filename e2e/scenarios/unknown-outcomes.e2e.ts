// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { createLink } from '../harness/links-api.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

it('a ban, domain or cache that is reported as unavailable does not take effect', { timeout: 180_000 }, async () => {
  await using cluster = await TestCluster.start({ nodes: 3, shards: 1 });
  const { api } = connect({ nodes: cluster.nodes.map((node) => node.api), timeoutMs: 60_000 });
  const kinds = new Map<string, string>();
  // At least one of the two gateways forwards its requests to a paused leader.
  for (const gateway of [cluster.node(0), cluster.node(1)]) {
    const put = async (path: string, name: string): Promise<void> => {
      const init = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: '{}' };
      const { type } = (await (await fetch(`${gateway.api}/api/v1/${path}/${name}`, init)).json()) as { type: string };
      kinds.set(name, type.slice(type.lastIndexOf('/') + 1));
    };
    await connect({ nodes: [gateway.api], timeoutMs: 60_000 }).api.putDomain({ domain: 'ready.example', body: {} });
    const others = cluster.nodes.filter((node) => node !== gateway);
    for (const node of others) node.signal('SIGSTOP');
    try {
      await Promise.all([
        put('bans/host', `spam${gateway.index}.example`),
        put('domains', `brand${gateway.index}.example`),
        put('caches', `cache${gateway.index}`),
      ]);
    } finally {
      for (const node of others) node.signal('SIGCONT');
    }
    await cluster.ready();
  }
  const stored = JSON.stringify([await api.listBans(), await api.listDomains(), await api.listCaches()]);
  expect([...kinds.values()]).toContain('timeout');
  const untruthful = [...kinds].filter(
    ([name, kind]) => kind !== 'timeout' && (kind !== 'unavailable' || stored.includes(name)),
  );
  expect(untruthful).toEqual([]);

  await Promise.all([cluster.node(1).kill(), cluster.node(2).kill()]);
  await eventually('a rejection that names the lost quorum', async () => {
    const response = await createLink(cluster.node(0), { url: 'https://example.com/' });
    return ((await response.json()) as { reason?: string }).reason === 'noQuorum';
  });
});
