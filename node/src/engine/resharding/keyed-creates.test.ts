// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { decodeCommand } from '../../core/statemachine/command-codec.ts';
import { newLinksService } from '../../services/links/links.ts';
import { decodeList } from '../wire/shard-payload.ts';
import { ReshardingCluster, splitAt, timeout } from './testing/resharding-cluster.ts';

const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
const rows = Array.from({ length: 8 }, (_, i) => ({ url: `https://example.com/${i}` }));

it('a retry of a batch create is deduplicated even if the original request arrived during a split', async () => {
  const cluster = await ReshardingCluster.start();
  const links = newLinksService(cluster.dependencies, policy);
  const create = async (idempotencyKey: string) => links.createBatch(rows, { ...timeout, idempotencyKey });
  // Delays the `close` command, so that the new shards can receive the first batch only from the log.
  const { router } = cluster.node.engine;
  const route = router.route.bind(router);
  const held: (() => void)[] = [];
  router.route = (request, respond) => {
    const isWrite = request.kind === 'write' && request.shard === 1;
    if (isWrite && decodeList(request.payload, decodeCommand)[0]?.type === 'close')
      held.push(() => route(request, respond));
    else route(request, respond);
  };
  await cluster.begin(splitAt(1, 'i'));
  await cluster.chunks.untilAtRest('the scan', () => held.length > 0);
  const applied = await cluster.chunks.atRest(create('applied'));
  router.route = route;
  for (const release of held) release();
  const delayed = await cluster.chunks.atRest(create('delayed'));
  await cluster.untilEnded();

  expect(cluster.ids).toEqual([2, 3]);
  expect([...applied, ...delayed].filter(({ ok }) => !ok)).toEqual([]);
  expect(await cluster.chunks.atRest(create('applied'))).toEqual(applied);
  expect(await cluster.chunks.atRest(create('delayed'))).toEqual(delayed);
});

it('a node that starts after a split derives the same codes for reuse', async () => {
  const cluster = await ReshardingCluster.start();
  const reusing = rows.map((row) => ({ ...row, reuse: true }));
  const create = async () =>
    cluster.chunks.atRest(newLinksService(cluster.dependencies, policy).createBatch(reusing, timeout));
  const before = await create();
  await cluster.begin(splitAt(1, 'i'));
  await cluster.untilEnded();
  expect(cluster.ids).toEqual([2, 3]);
  expect(await create()).toMatchObject(before.map((one) => one.ok && { link: { code: one.link.code, reused: true } }));
});
