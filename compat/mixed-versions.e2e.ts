// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { eventLevel, newestLevel, recordLevel, streamLevel } from '@shortlink/common/levels.ts';
import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { cli } from '../e2e/harness/command-line.ts';
import type { LinksTarget } from '../e2e/harness/links-api.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import type { TestNode } from '../e2e/harness/test-node.ts';
import { eventually } from '../e2e/harness/wait.ts';
import { Workload } from '../e2e/harness/workload.ts';
import { releasedBuild } from './testing/histories/drivers/real-node.ts';
import { CountedVisits } from './tools/counted-visits.ts';
import { clusterOf, makeLeader } from './tools/leaders.ts';
import { waitForNewestLevel, raiseLevel } from './tools/levels.ts';
import type { QueryResult } from './tools/questions.ts';
import { Records } from './tools/records.ts';
import { levelOf } from './tools/releases.ts';
import type { ReleasedVersion } from './tools/releases.ts';
import { streamsReady } from './tools/streams-ready.ts';

/** Nodes are upgraded and rolled back repeatedly for this many minutes. The default of 0 runs one cycle. */
const minutes = Number(process.env['MIXED_MINUTES'] ?? 0);
/** The timeout includes time to install the release on the first run. */
const timeout = (minutes + 20) * 60_000;
const retryMs = 60_000;
/** About 35 writes per second leave CPU time for a starting node, and still compact the log during a restart. */
const pace = { retryMs, pauseMs: 200, createPauseMs: 150 };

/**
 * These settings make the nodes compare state hashes often and merge chunks early. They also keep the Raft log so short
 * that a restarted node needs a snapshot.
 */
const set = [
  'stateHash.intervalEntries=50',
  'chunks.maxCandidates=2',
  'raft.compactEntries=25',
  'shutdown.lameDuckMs=500',
];

const levelTooHigh = new RegExp(`level ${newestLevel}`);
const releases = [
  { version: '0.9.0', tags: [], rejection: levelTooHigh },
  { version: '0.8.0', tags: ['slow'], rejection: levelTooHigh },
  { version: '0.7.0', tags: ['slow'], rejection: levelTooHigh },
  { version: '0.6.0', tags: ['slow'], rejection: levelTooHigh },
  { version: '0.5.0', tags: ['slow'], rejection: levelTooHigh },
  { version: '0.4.0', tags: ['slow'], rejection: levelTooHigh },
  { version: '0.3.0', tags: ['slow'], rejection: levelTooHigh },
  { version: '0.2.0', tags: ['slow'], rejection: levelTooHigh },
  { version: '0.1.0', tags: ['slow'], rejection: /has version \d+; this program reads version 2/ },
] as const;

interface Scene {
  readonly cluster: TestCluster;
  readonly workload: Workload;
}

describe.for(releases)('compatibility with release $version', ({ version, tags, rejection }) => {
  const level = levelOf(version);

  it(
    'a cluster under load can be upgraded node by node, and can be rolled back until the feature level is raised',
    { timeout, tags: [...tags] },
    async (context) => {
      await using cluster = await startReleased(context, version, 1);
      const released = cluster.node(0).program;
      if (level >= streamLevel) await streamsReady(cluster.nodes.map(({ live }) => live));
      await using workload = new Workload(
        [0, 1, 2].map((first) => roundRobin(cluster, first)),
        pace,
      );
      const scene = { cluster, workload };
      await workload.awaitWrites(50);

      const records = new Records(cluster.nodes);
      let answers: readonly QueryResult[] | undefined;
      const expectSameAnswers = async (): Promise<void> => {
        const now = await records.readAll();
        answers ??= now;
        // Responses may contain fields that the release did not return.
        expect(now).toMatchObject([...answers]);
      };
      const visits = level >= recordLevel ? new CountedVisits(cluster.nodes) : undefined;
      const writeAndKill = async (leader: TestNode): Promise<void> => {
        await records.write(level);
        await visits?.visitEveryNode();
        // Replicas of both versions must produce identical chunks.
        expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0, err: '' });
        await killAsLeader(leader, scene);
      };
      const endMs = performance.now() + minutes * 60_000;
      do {
        await rollTo(shortlink, scene, writeAndKill);
        await rollTo(released, scene, writeAndKill);
      } while (performance.now() < endMs);
      await rollTo(shortlink, scene, expectSameAnswers);

      expect(await cli(cluster, 'level', '--raise', String(newestLevel))).toMatchObject({ exitCode: 0 });
      await visits?.visitEveryNode();
      await waitForNewestLevel(cluster.nodes);
      await visits?.visitEveryNode();
      if (level < newestLevel) {
        expect(await failedStart(cluster.node(0), released)).toMatch(rejection);
        await start(cluster, cluster.node(0), shortlink);
      }
      await workload.awaitWrites(50);
      await expectNoLoss(scene);
      await expectSameAnswers();
    },
  );

  it(
    'nodes of either version can join a mixed cluster and replace its original nodes',
    { timeout, tags: ['slow'] },
    async (context) => {
      await using cluster = await startReleased(context, version, 2);
      await using workload = new Workload(
        [0, 1].map((first) => roundRobin(cluster, first)),
        pace,
      );
      await workload.awaitWrites(50);
      for (const program of [shortlink, cluster.node(0).program]) {
        await start(cluster, await cluster.addNode(program));
        await cluster.removeNode(cluster.node(0), program);
        await workload.awaitWrites(20);
      }
      await expectNoLoss({ cluster, workload });
    },
  );
});

it(
  'a node without a replica does not forward a read that would crash a release 0.1 node',
  { timeout, tags: ['slow'] },
  async (context) => {
    await using cluster = await startReleased(context, '0.1.0', 1);
    const gateway = await cluster.addNode();
    await start(cluster, gateway);
    const responds = async (status: number, path: string, words = ''): Promise<void> => {
      const matches = async (): Promise<boolean> => {
        const response = await fetch(`${gateway.api}/api/v1/${path}`);
        return (await response.text()).includes(words) && response.status === status;
      };
      await eventually(`status ${status} from ${path}`, matches, retryMs);
    };
    await responds(503, 'streams/orders', '0.2');
    await responds(404, 'links/absent');
    expect(cluster.pids()).toHaveLength(4);

    // The read succeeds as soon as one replica has been upgraded, although the feature level is unchanged.
    await cluster.node(0).terminate();
    await start(cluster, cluster.node(0), shortlink);
    await responds(404, 'streams/orders');
  },
);

it(
  'while the cluster has release 0.3 nodes, changes succeed without audit events and the audit state is belowLevel',
  { timeout, tags: ['slow'] },
  async (context) => {
    await using cluster = await startReleased(context, '0.3.0', 1);
    for (const node of cluster.nodes.slice(0, 2)) {
      await node.terminate();
      node.program = shortlink;
      node.start({ SHORTLINK_EVENTS_KEEP_DAYS: '30' });
      await cluster.ready();
    }
    const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: retryMs });
    const toNodeId = (await api.getCluster()).self.nodeId ?? '';
    await api.transferLeadership({ id: 1, body: { toNodeId } });
    await api.createLink({ body: { url: 'https://example.com/', code: 'a', title: 'Waits for level 4' } });
    await api.purgeLink({ body: { code: 'a' } });
    expect((await api.getCluster()).audit.state).toBe('belowLevel');
    await expect(api.listEvents()).rejects.toThrow('require feature level 5');
    await expectEqualStateHashes(cluster);
  },
);

it(
  'the confirmVisit field is never sent to a release 0.3 node, which cannot decode it',
  { timeout, tags: ['slow'] },
  async (context) => {
    await using cluster = await startReleased(context, '0.3.0', 1);
    await cluster.node(0).terminate();
    await start(cluster, cluster.node(0), shortlink);
    const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: retryMs });
    const link = { url: 'https://example.com/', code: 'a' };
    await api.createLink({ body: { ...link, title: 'Waits for level 4' } });
    const body = { ...link, code: 'b', confirmVisit: true };
    const problem = 'require feature level 5';
    await expect(api.createLink({ body })).rejects.toThrow(problem);
    await expect(api.updateLink({ code: 'a', body: { confirmVisit: false } })).rejects.toThrow(problem);
    for (const option of [{ forwardPath: true }, { urlTemplate: `${link.url}{1}` }]) {
      await expect(api.createLink({ body: { url: link.url, ...option } })).rejects.toThrow(problem);
      await expect(api.updateLink({ code: 'a', body: option })).rejects.toThrow(problem);
    }
    expect(JSON.stringify(await api.importLinks({ body: { links: [body] } }))).toContain(problem);
    await expect(api.createWebhook({ body: { url: 'https://receiver.invalid/' } })).rejects.toThrow(problem);
    const released = connect({ nodes: [cluster.node(1).api] }).api;
    await expect(released.createLink({ body })).rejects.toThrow('confirmVisit');
    await released.deleteLink({ code: 'a' });
    await expectEqualStateHashes(cluster);

    for (const node of cluster.nodes.slice(1)) {
      await node.terminate();
      await start(cluster, node, shortlink);
    }
    await raiseLevel(cluster.nodes);
    expect(await api.createLink({ body })).toMatchObject({ confirmVisit: true });
  },
);

it(
  'teams, the contributor role, link transfers and link blocking require feature level 5',
  { timeout, tags: ['slow'] },
  async (context) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-mixed-'));
    const [file, token] = [join(folder.path, 'token'), 'admin-token-of-the-mixed-cluster'];
    writeFileSync(file, token);
    await using cluster = await startReleased(context, '0.3.0', 1, [`auth.adminTokenFile=${file}`]);
    await cluster.node(0).terminate();
    await start(cluster, cluster.node(0), shortlink);
    const { api } = connect({ nodes: [cluster.node(0).api], token, timeoutMs: retryMs });
    const [url, code, problem] = ['https://example.com/', 'a', 'require feature level 5'];
    await api.createLink({ body: { url, code, title: 'Waits for level 4' } });
    await expect(api.setTeam({ name: 'ops', body: {} })).rejects.toThrow(problem);
    await expect(api.deleteTeam({ name: 'ops' })).rejects.toThrow(problem);
    await expect(api.createApiKey({ body: { name: 'ann', role: 'contributor' } })).rejects.toThrow(problem);
    await expect(api.transferLink({ body: { code, creatorId: 'ann' } })).rejects.toThrow(problem);
    await expect(api.blockLink({ body: { code } })).rejects.toThrow(problem);
    await expect(api.unblockLink({ body: { code } })).rejects.toThrow(problem);
    const links = [{ url, code: 'b', blocked: true }];
    expect(JSON.stringify(await api.importLinks({ body: { links } }))).toContain(problem);
    expect((await api.listTeams()).teams).toEqual([]);
    for (const node of cluster.nodes.slice(1)) {
      const released = connect({ nodes: [node.api], token }).api;
      expect(await released.updateLink({ code, body: { url } })).toMatchObject({ creatorId: 'anonymous' });
      expect((await released.listApiKeys()).apiKeys).toEqual([]);
    }
  },
);

/** Starts three nodes of a release. Skips the test if the Git clone lacks the commit of that release. */
async function startReleased(
  context: TestContext,
  version: ReleasedVersion,
  shards: number,
  more: readonly string[] = [],
): Promise<TestCluster> {
  const { program } = await releasedBuild(version, context.skip);
  return TestCluster.start({
    nodes: 3,
    shards,
    set: [...set, ...(levelOf(version) < eventLevel ? [] : ['events.keepDays=30']), ...more],
    program,
    lacksAuditLog: levelOf(version) < eventLevel,
  });
}

/** Starts a stopped node, and waits until every node accepts writes and can reach the leader of the meta group. */
async function start(cluster: TestCluster, node: TestNode, program = node.program): Promise<void> {
  node.program = program;
  node.start();
  await cluster.ready();
  for (const one of cluster.nodes)
    await eventually('the ring status', async () => (await clusterOf(one)).ring !== null, retryMs);
}

/**
 * Restarts the nodes with `program`, one at a time, and calls `whileMixed` after each restart that leaves the cluster
 * with mixed versions. Its argument is the node whose version is in the minority: first a node that runs `program`, and
 * then one that runs the previous program.
 */
async function rollTo(
  program: string,
  { cluster, workload }: Scene,
  whileMixed: (minority: TestNode) => Promise<void>,
): Promise<void> {
  for (const [i, node] of cluster.nodes.entries()) {
    await node.terminate();
    await start(cluster, node, program);
    await workload.awaitWrites(20);
    const minority = i === 0 ? node : cluster.nodes[i + 1];
    if (minority === undefined) continue;
    await whileMixed(minority);
    await expectEqualStateHashes(cluster);
  }
}

/** Makes a node the leader and kills it. Restarts it after the other nodes have acknowledged writes. */
async function killAsLeader(node: TestNode, { cluster, workload }: Scene): Promise<void> {
  await makeLeader(node, [1]);
  await node.kill();
  await workload.awaitWrites(20);
  await start(cluster, node);
}

/** Restarts a node with a program that must reject the node's volume. Returns what the program logged. */
async function failedStart(node: TestNode, program: string): Promise<string> {
  await node.terminate();
  const before = node.log.length;
  node.program = program;
  node.start();
  expect(await node.exitCode()).not.toBe(0);
  return node.log.slice(before);
}

async function expectNoLoss({ cluster, workload }: Scene): Promise<void> {
  await workload.stop();
  expect(workload.unanswered).toEqual([]);
  for (const node of cluster.nodes) expect(await workload.problems(node)).toEqual([]);
  await expectEqualStateHashes(cluster);
}

async function expectEqualStateHashes(cluster: TestCluster): Promise<void> {
  const replicas = (await Promise.all(cluster.nodes.map(clusterOf))).flatMap((view) => view.replicas);
  expect(replicas.filter(({ healthy }) => !healthy)).toEqual([]);
}

/** Returns a target that sends each request to the next node, as a load balancer does. */
function roundRobin(cluster: TestCluster, first: number): LinksTarget {
  let next = first;
  let node = cluster.node(next);
  // Each request reads `api` and then `redirect`, so only the `api` getter advances to the next node.
  return {
    get api() {
      node = cluster.node(next++ % cluster.nodes.length);
      return node.api;
    },
    get redirect() {
      return node.redirect;
    },
  };
}
