// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { listingText } from '@shortlink/common/cli/shard-commands.ts';
import { expect, it } from 'vitest';
import { kvPut } from '../../core/statemachine/testing/commands.ts';
import { newReshardingService } from '../../services/admin/cluster/resharding.ts';
import { ReshardingCluster, splitAt, timeout } from './testing/resharding-cluster.ts';

const minuteMs = 60_000;

/** Starts three nodes with four chunks, which a split divides in several slices. */
async function start(outAfterMs = 10 * minuteMs): Promise<ReshardingCluster> {
  const cluster = await ReshardingCluster.start({
    nodes: 3,
    sealAfterBytes: 1e9,
    merges: { maxCandidates: 100, targetBytes: 100 },
    config: { maxHotBytes: 1 << 30, ring: { suspectAfterMs: 5000, downAfterMs: 15_000, outAfterMs, brakePercent: 34 } },
  });
  for (let chunk = 0; chunk < 4; chunk++) {
    const keys = ['a', 'z'].flatMap((side) => [0, 1, 2].map((i) => `${side}${i}${chunk}`));
    await cluster.write(...keys.map((key) => kvPut(key, key.repeat(50))));
    await cluster.upload();
  }
  return cluster;
}

/** Runs a round of chunk work about once a second. */
async function runFor({ chunks }: ReshardingCluster, durationMs: number): Promise<void> {
  for (const endMs = chunks.cluster.nowMs + durationMs; chunks.cluster.nowMs < endMs; await chunks.cluster.run(8))
    await chunks.round();
}

it('a slow verifier keeps its turn, and keeps the split alive', { tags: ['slow'] }, async () => {
  const cluster = await start();
  const { chunks } = cluster;
  // Only one slice begins, so nothing but its verification can count as progress.
  let writer: string | undefined;
  chunks.isHeld = (command) => {
    if (command.type !== 'merge') return false;
    if (writer !== undefined) return true;
    writer = command.node;
    for (const node of chunks.nodes) node.slicePauseMs = node.context.self === writer ? 0 : minuteMs;
    return false;
  };
  await cluster.begin(splitAt(1, 'm'));
  await runFor(cluster, 5.5 * minuteMs);
  expect(cluster.map.succession).toBeDefined();
  const reports = cluster.node.driver.watch.latest.flatMap(({ records }) => records.merge?.progress ?? []);
  expect(reports).toEqual([{ node: expect.any(String), steps: 5 }]);
  for (const node of chunks.nodes) node.slicePauseMs = 0;
  chunks.isHeld = () => false;
  await runFor(cluster, minuteMs);
  await cluster.untilEnded();
  expect(cluster.ids).toEqual([2, 3]);
});

/** Begins a split, and crashes the third node once a target has adopted a slice. */
async function splitAndCrash(cluster: ReshardingCluster): Promise<void> {
  const { chunks } = cluster;
  await cluster.begin(splitAt(1, 'm'));
  await cluster.until('a slice', () =>
    cluster.node.driver.watch.latest.some(({ shard, records }) => shard > 1 && records.chunks.length > 0),
  );
  defined(chunks.nodes[2], 'node').isUnavailable = true;
  chunks.cluster.crash(2, 0);
}

function nameOfCrashed({ chunks, map }: ReshardingCluster): string {
  return defined(
    map.nodes.find(({ id }) => id === chunks.nodes[2]?.context.self),
    'node',
  ).name;
}

async function listingOf({ chunks, dependencies }: ReshardingCluster) {
  return chunks.atRest(newReshardingService(dependencies).list(timeout));
}

it('a split names the node that it waits for, and completes when that node returns', { tags: ['slow'] }, async () => {
  const cluster = await start();
  const { chunks } = cluster;
  await splitAndCrash(cluster);
  await runFor(cluster, 30_000);
  const name = nameOfCrashed(cluster);
  const status = new RegExp(`split of shard 1 into 2 and 3: copying, \\d+ %, waiting for node ${name} \\(DOWN\\)$`);
  expect(listingText(await listingOf(cluster))).toMatch(status);
  await chunks.cluster.run((6 * minuteMs) / 100);
  expect(listingText(await listingOf(cluster))).toMatch(status);
  chunks.cluster.start(2);
  chunks.restarted(2);
  await cluster.untilEnded();
  expect(cluster.ids).toEqual([2, 3]);
});

it('a split is abandoned, with the name of its host, once that node is OUT', { tags: ['slow'] }, async () => {
  const cluster = await start(30_000);
  await splitAndCrash(cluster);
  await runFor(cluster, 40_000);
  const { resharding, events } = await listingOf(cluster);
  const name = nameOfCrashed(cluster);
  expect(resharding).toBeUndefined();
  expect(events.at(-1)?.message).toContain(`node ${name}, which hosts shard 2, is OUT`);
});
