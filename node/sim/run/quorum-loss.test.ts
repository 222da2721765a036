// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { options } from '../../src/config/options.ts';
import { Violations } from '../checkers/violations.ts';
import type { SimNode } from '../process/sim-node.ts';
import { World } from '../world/world.ts';
import { Cluster } from './cluster.ts';
import { productionProfileOf } from './production-profile.ts';

const second = 1_000_000;
const outageUs = 10 * second;
/**
 * A tolerance for clock drift and for one round trip. A node without a replica needs that round trip for a stale read.
 */
const slackMs = 150;

const faults = {
  crash: (node: SimNode) => node.crash(),
  freeze: (node: SimNode) => node.process?.pause(outageUs),
};
const cases = (['crash', 'freeze'] as const).flatMap((fault) =>
  ['leader', 'follower'].flatMap((survivor) => [1, 2].map((seed) => ({ fault, survivor, seed }))),
);

it.each(cases)(
  'if only the $survivor is left after a $fault, redirects succeed within staleAfterMs (seed $seed)',
  { tags: ['slow'] },
  async ({ fault, survivor, seed }) => {
    const world = new World({ seed });
    const layout = { founders: 4, spares: 0, initialShards: 1, hasLeases: true, chunks: undefined };
    const profile = { ...productionProfileOf(world.random('profile')), ...layout };
    const violations = new Violations(() => {});
    const cluster = new Cluster({ world, profile, violations, mutation: {} });
    const pass = async (durationUs: number) => {
      let isOver = false;
      world.after(durationUs, () => (isOver = true));
      await world.run(Number.MAX_SAFE_INTEGER, () => isOver);
    };
    const gatewayOf = (node: SimNode | undefined) => defined(node && cluster.gatewayOf(node), 'a running node');
    for (const node of cluster.nodes) node.start();
    await pass(10 * second);
    void gatewayOf(cluster.nodes[0]).create({ url: 'https://example.com/', code: 'known' }, undefined);
    await pass(2 * second);

    const replicaOf = (node: SimNode) => node.process?.engine.replicas.byShard.get(1);
    const holders = cluster.nodes.filter((node) => replicaOf(node) !== undefined);
    const kept = holders.find((node) => replicaOf(node)?.isLeader === (survivor === 'leader'));
    const lost = holders.filter((node) => node !== kept);
    expect(lost).toHaveLength(2);
    const visit = async (node: SimNode) => {
      const startUs = world.nowUs;
      const redirects = gatewayOf(node).staleRedirects;
      const resolution = redirects.now?.('known') ?? (await (await redirects.resolve(['known']))[0]);
      return { kind: resolution?.kind, waitedMs: (world.nowUs - startUs) / 1000 };
    };
    const visits: ReturnType<typeof visit>[] = [];
    /** Requests the link from the surviving replica's node and from the node without a replica. */
    const visitFor = async (durationUs: number) => {
      for (let us = 0; us < durationUs; us += second / 10) {
        visits.push(...cluster.nodes.filter((node) => !lost.includes(node)).map(visit));
        await pass(second / 10);
      }
    };
    await visitFor(second);
    for (const node of lost) faults[fault](node);
    await visitFor(outageUs);
    for (const node of lost) node.start();
    await visitFor(8 * second);
    await pass(second);

    const results = await Promise.all(visits);
    expect(new Set(results.map(({ kind }) => kind))).toEqual(new Set(['found', 'stale']));
    expect(Math.max(...results.map(({ waitedMs }) => waitedMs))).toBeLessThan(
      options['redirect.staleAfterMs'].default + slackMs,
    );
    expect(results.slice(-2)).toMatchObject([{ kind: 'found' }, { kind: 'found' }]);
    expect(violations.found).toEqual([]);
  },
);
