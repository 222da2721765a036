// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { newestLevel } from '@shortlink/common/levels.ts';
import { expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { cli } from '../e2e/harness/command-line.ts';
import { shortlink } from '../e2e/harness/program.ts';
import type { TestNode } from '../e2e/harness/test-node.ts';
import { eventually } from '../e2e/harness/wait.ts';
import { Workload } from '../e2e/harness/workload.ts';
import { clusterOf, makeLeader } from './tools/leaders.ts';
import { haveNewestLevel } from './tools/levels.ts';
import { MixedCluster } from './tools/mixed-cluster.ts';
import type { Program } from './tools/mixed-cluster.ts';
import type { AnsweredQuestion } from './tools/questions.ts';
import { Records } from './tools/records.ts';
import { releasedTree } from './tools/released-tree.ts';
import { commitOf } from './tools/releases.ts';

/** For how long nodes are upgraded and taken back, again and again; by default each happens once. */
const minutes = Number(process.env['MIXED_MINUTES'] ?? 0);
/** Limits, not measurements: the first run installs the release, and other work may share the machine. */
const testTimeoutMs = (minutes + 20) * 60_000;
const retryMs = 60_000;

/**
 * State hashes are compared often, two chunks are merged at once, and the log is so short that a node which was away gets a
 * snapshot.
 */
const settings = [
  'stateHash.intervalEntries=100',
  'chunks.maxCandidates=2',
  'raft.compactEntries=50',
  'shutdown.lameDuckMs=500',
];

interface Scene {
  readonly cluster: MixedCluster;
  readonly workload: Workload;
}

it(
  'nodes of release 0.1 and of today work together, in both directions, until the level is raised',
  { timeout: testTimeoutMs },
  async (context) => {
    await using cluster = await startReleased(context, { shards: 1 });
    const targets = cluster.nodes.map((_, i) => cluster.balanced(i));
    await using workload = new Workload(targets, { retryMs, pauseMs: 30, createPauseMs: 50 });
    const scene = { cluster, workload };
    await workload.awaitWrites(50);

    const records = new Records(cluster.nodes);
    let answers: readonly AnsweredQuestion[] | undefined;
    const expectSameAnswers = async (): Promise<void> => {
      const now = await records.answers();
      answers ??= now;
      expect(now).toEqual(answers);
    };
    const endMs = performance.now() + minutes * 60_000;
    do {
      await moveTo('today', scene, async () => records.write());
      await moveTo('released', scene, async () => records.write());
    } while (performance.now() < endMs);
    await moveTo('today', scene, expectSameAnswers);

    expect(await cli(cluster, 'level', '--raise', String(newestLevel))).toMatchObject({ exitCode: 0 });
    await haveNewestLevel(cluster.nodes);
    await refusesRelease(cluster, cluster.nodes[0] ?? expect.fail('no node'));
    await workload.awaitWrites(50);
    await workload.stop();

    expect(workload.unanswered).toEqual([]);
    for (const node of cluster.nodes) expect(await workload.problems(node)).toEqual([]);
    await expectSameAnswers();
    await expectHealthy(cluster);
  },
);

it(
  'a node of each program joins the other, and takes the place of a released node',
  { timeout: testTimeoutMs },
  async (context) => {
    await using cluster = await startReleased(context, { shards: 2 });
    const targets = [0, 1].map((first) => cluster.balanced(first));
    await using workload = new Workload(targets, { retryMs, pauseMs: 30, createPauseMs: 50 });
    await workload.awaitWrites(50);
    for (const program of ['today', 'released'] as const) {
      const [oldest] = cluster.nodes;
      await cluster.add(program);
      await cluster.remove(oldest ?? expect.fail('no node'), program);
      await workload.awaitWrites(20);
    }
    await workload.stop();
    expect(workload.unanswered).toEqual([]);
    for (const node of cluster.nodes) expect(await workload.problems(node)).toEqual([]);
    await expectHealthy(cluster);
  },
);

it(
  'a node without a replica sends released nodes no read that would end them',
  { timeout: testTimeoutMs },
  async (context) => {
    await using cluster = await startReleased(context, { shards: 1 });
    await cluster.add('today');
    const [first = expect.fail('no node'), , , { api } = expect.fail('no new node')] = cluster.nodes;
    const answers = async (status: number, path: string, words = ''): Promise<void> =>
      eventually(
        `${status} for ${path}`,
        async () => {
          const response = await fetch(`${api}/api/v1/${path}`);
          return (await response.text()).includes(words) && response.status === status;
        },
        retryMs,
      );
    const refused = await fetch(`${api}/api/v1/streams/orders`);
    await refused.arrayBuffer();
    expect(cluster.nodes.map((node) => node.isRunning())).toEqual([true, true, true, true]);
    await answers(503, 'streams/orders', 'release 0.2 or later');
    await answers(404, 'links/absent');

    // One replica that knows the read is enough, although the level stays.
    await cluster.replace(first, 'today');
    await answers(404, 'streams/orders');
  },
);

/** Starts three nodes of release 0.1, or skips the test where that is not to be had. */
async function startReleased(context: TestContext, { shards }: { readonly shards: number }): Promise<MixedCluster> {
  const tree = await releasedTree(commitOf('0.1.0'));
  if ('missing' in tree) return context.skip(tree.missing);
  const programs = { released: join(tree.path, 'node', 'bin', 'shortlink'), today: shortlink };
  return MixedCluster.start({ nodes: 3, shards, set: settings, programs });
}

/**
 * Starts one node after the other with another program. While both programs run, calls `whileMixed` and kills a leader, first one
 * that runs the new program and then one that runs the old one.
 */
async function moveTo(program: Program, scene: Scene, whileMixed: () => Promise<void>): Promise<void> {
  const { cluster, workload } = scene;
  const other = program === 'today' ? 'released' : 'today';
  for (const [i, node] of cluster.nodes.entries()) {
    await cluster.replace(node, program);
    await workload.awaitWrites(20);
    const [leader] = cluster.running(i === 0 ? program : other);
    if (leader === undefined) continue;
    await whileMixed();
    // Replicas on nodes of both releases must make the same chunk, byte by byte.
    expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0, err: '' });
    await makeLeader(leader, [1]);
    await cluster.kill(leader, async () => workload.awaitWrites(20));
    await expectHealthy(cluster);
  }
}

/** Expects that no replica has found a state hash that differs from its leader's. */
async function expectHealthy(cluster: MixedCluster): Promise<void> {
  const replicas = (await Promise.all(cluster.nodes.map(clusterOf))).flatMap((view) => view.replicas);
  expect(replicas.filter(({ healthy }) => !healthy)).toEqual([]);
}

/** Starts the release on a volume of the higher level, and then today's program again. */
async function refusesRelease(cluster: MixedCluster, node: TestNode): Promise<void> {
  await node.terminate();
  const before = node.log.length;
  const child = cluster.startNode(node, 'released');
  await eventually('the released node to end', () => child.exitCode !== null, 60_000);
  expect(child.exitCode).not.toBe(0);
  expect(node.log.slice(before)).toMatch(/has version 3; this program reads version 2/);
  cluster.startNode(node, 'today');
  await cluster.ready();
}
