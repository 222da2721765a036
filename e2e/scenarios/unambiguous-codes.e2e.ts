// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { TestCluster } from '../harness/test-cluster.ts';

it('generates unambiguous codes although a shard has none, and deduplicates retries on another node', async () => {
  // The first of 18 shards ends at the code `20`.
  await using cluster = await TestCluster.start({ nodes: 3, shards: 18, set: ['links.unambiguousCodes=true'] });
  const urls = Array.from({ length: 150 }, (_, i) => `https://example.com/${i}`);
  const createOn = async (node: number, hasKeys: boolean): Promise<readonly string[]> => {
    const create = async (url: string): Promise<string> => {
      const response = await fetch(`${cluster.node(node).api}/api/v1/links`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', ...(hasKeys && { 'idempotency-key': url }) },
        body: JSON.stringify({ url }),
      });
      expect(response.status).toBe(201);
      return ((await response.json()) as { code: string }).code;
    };
    return Promise.all(urls.map(create));
  };
  const keyed = await createOn(0, true);
  expect(await createOn(1, true)).toEqual(keyed);
  const codes = [...keyed, ...(await createOn(2, false))];
  expect(codes.filter((code) => /[01lo]/.test(code))).toEqual([]);
  const { api } = connect({ nodes: [cluster.node(0).api] });
  const { links } = await api.listLinks({ creatorId: 'anonymous', limit: 1000 });
  expect(links.map(({ code }) => code).toSorted()).toEqual(codes.toSorted());
});
