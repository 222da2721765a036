// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { defined } from '@shortlink/common/assert.ts';
import { minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { cli } from '../e2e/harness/command-line.ts';
import type { LinksTarget } from '../e2e/harness/links-api.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import type { TestNode } from '../e2e/harness/test-node.ts';
import { eventually, staysTrueFor } from '../e2e/harness/wait.ts';
import { Workload } from '../e2e/harness/workload.ts';
import { lastRelease } from './testing/last-release.ts';
import { releasedBuild } from './testing/released-build.ts';
import { CountedVisits } from './tools/counted-visits.ts';
import { clusterOf, makeLeader } from './tools/leaders.ts';
import { waitForLevel } from './tools/levels.ts';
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
  'events.keepDays=30',
];

/** The last release that does not support the minimum feature level. */
const outdatedRelease = '0.10.0';
const upgradePaths =
  'either upgrade all nodes to release 0.11 first, or stop all nodes and start them with this release';

interface Scene {
  readonly cluster: TestCluster;
  readonly workload: Workload;
}

it(`a cluster of release ${lastRelease} can be upgraded under load`, { timeout }, async (context) => {
  await using cluster = await startReleased(context, lastRelease, 1);
  await upgrade(cluster, { rollsBack: false });
});

it(
  `a cluster of release ${lastRelease} can be rolled back under load until its feature level is raised`,
  { timeout, tags: ['slow'] },
  async (context) => {
    await using cluster = await startReleased(context, lastRelease, 1);
    await upgrade(cluster, { rollsBack: true });
  },
);

it(
  `a rolling upgrade and a rollback also work if release ${lastRelease} has not raised the cluster to the minimum level`,
  { timeout, tags: ['slow'] },
  async (context) => {
    await using cluster = await startReleased(context, outdatedRelease, 1);
    const { program } = await releasedBuild(lastRelease, context.skip);
    for (const node of cluster.nodes) {
      await node.terminate();
      await start(cluster, node, program);
    }
    await waitForLevel(cluster.nodes, levelOf(outdatedRelease));
    await upgrade(cluster, { rollsBack: true });
  },
);

it(
  'members with certificates of a company CA can be upgraded and rolled back, and a new node must be listed',
  { timeout, tags: ['slow'] },
  async (context) => {
    const { program: released } = await releasedBuild(lastRelease, context.skip);
    const directory = mkdtempSync(join(tmpdir(), 'shortlink-ca-'));
    context.onTestFinished(() => rmSync(directory, { recursive: true }));
    const { cert, key } = makePair(directory, 'company');
    const tlsFor = (host: string): Record<string, string> => {
      const validity = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 86_400_000 };
      const issued = nodePki.issue({ certificate: cert.toString(), key: key.toString() }, host, [host], validity);
      const file = join(directory, `${host}.pem`);
      writeFileSync(file, issued.certificate + issued.key);
      const ca = join(directory, 'company.pem');
      return { SHORTLINK_TLS_PEER_CA_FILE: ca, SHORTLINK_TLS_PEER_CERT_FILE: file, SHORTLINK_TLS_PEER_KEY_FILE: file };
    };
    const env = tlsFor('127.0.0.1');
    await using cluster = await TestCluster.start({ nodes: 2, shards: 1, program: released, env });
    const members = [...cluster.nodes];
    const restart = async (node: TestNode, program: string, more = {}): Promise<void> => {
      await node.terminate();
      node.program = program;
      node.start(more);
      await cluster.ready(members);
      // Both members are needed for a quorum.
      const { api } = connect({ nodes: [node.api], timeoutMs: retryMs });
      await api.createLink({ body: { url: 'https://example.com/' } });
    };
    for (const program of [shortlink, released, shortlink]) await restart(cluster.node(0), program);
    await restart(cluster.node(1), shortlink);

    const joining = await cluster.addNode();
    joining.start({ ...tlsFor('localhost'), SHORTLINK_PEER_ADVERTISE: `localhost:${joining.peerPort}` });
    const waitingFor = async (): Promise<string | null | undefined> => (await joining.health())?.waitingFor;
    await expect.poll(waitingFor, { timeout: retryMs }).toContain('tls.peer.allowedNames');
    expect((await clusterOf(cluster.node(0))).nodes).toHaveLength(2);
    for (const node of members) await restart(node, shortlink, { SHORTLINK_TLS_PEER_ALLOWED_NAMES: 'localhost' });
    await cluster.ready();
  },
);

it(
  'nodes of either version can join a mixed cluster and replace its original nodes',
  { timeout, tags: ['slow'] },
  async (context) => {
    await using cluster = await startReleased(context, lastRelease, 2);
    await using workload = new Workload(
      [0, 1].map((first) => roundRobin(cluster.nodes, first)),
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

it(
  `a node beside release ${outdatedRelease} names the ways to upgrade, changes nothing, and can be rolled back`,
  { timeout, tags: ['slow'] },
  async (context) => {
    await using cluster = await startReleased(context, outdatedRelease, 2);
    const [upgraded, serving] = [cluster.node(0), cluster.nodes.slice(1)];
    const released = upgraded.program;
    await using workload = new Workload([roundRobin(serving, 0)], pace);
    await workload.awaitWrites(50);
    const { api } = connect({ nodes: [cluster.node(1).api], timeoutMs: retryMs });
    const layout = async (): Promise<object> => {
      const { nodes, meta, shards } = await api.getCluster();
      return { nodes: nodes.map(({ id, state }) => ({ id, state })), meta, shards: shards.map((one) => one.replicas) };
    };
    const before = await layout();

    await upgraded.terminate();
    const joining = await cluster.addNode(released);
    for (const node of [upgraded, joining]) {
      node.program = shortlink;
      node.start();
    }
    for (const node of [upgraded, joining]) {
      const waitingFor = async (): Promise<string | null | undefined> => (await node.health())?.waitingFor;
      await expect.poll(waitingFor, { timeout: retryMs }).toContain(upgradePaths);
    }
    const isBlocked = async (): Promise<boolean> => !(await upgraded.isReady()) && !(await joining.isReady());
    await staysTrueFor(15_000, 'the new nodes are not ready', isBlocked);
    expect(upgraded.log).toContain(upgradePaths);
    await workload.awaitWrites(50);

    await joining.terminate();
    cluster.nodes.pop();
    await upgraded.terminate();
    await start(cluster, upgraded, released);
    await waitForLevel(cluster.nodes, levelOf(outdatedRelease));
    expect(await layout()).toEqual(before);
    await workload.awaitWrites(50);
    await expectNoLoss({ cluster, workload });

    // Stopping all nodes is one of the ways that the message names.
    await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
    for (const node of cluster.nodes) {
      node.program = shortlink;
      node.start();
    }
    await cluster.ready();
    await waitForLevel(cluster.nodes, minimumLevel);
    await expectNoLoss({ cluster, workload });
  },
);

/**
 * Upgrades a cluster of the last release node by node, and raises its feature level. With `rollsBack`, the cluster is first
 * upgraded and rolled back, while its leaders are killed.
 */
async function upgrade(cluster: TestCluster, { rollsBack }: { readonly rollsBack: boolean }): Promise<void> {
  const released = cluster.node(0).program;
  await streamsReady(cluster.nodes.map(({ live }) => live));
  await using workload = new Workload(
    [0, 1, 2].map((first) => roundRobin(cluster.nodes, first)),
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
  const visits = new CountedVisits(cluster.nodes);
  const write = async (): Promise<void> => {
    await waitForLevel(cluster.nodes, minimumLevel);
    await records.write();
    await visits.visitEveryNode();
    // Replicas of both versions must produce identical chunks.
    expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0, err: '' });
  };
  if (rollsBack) {
    const writeAndKill = async (leader: TestNode): Promise<void> => {
      await write();
      await killAsLeader(leader, scene);
    };
    const endMs = performance.now() + minutes * 60_000;
    do {
      await rollTo(shortlink, scene, writeAndKill);
      await rollTo(released, scene, writeAndKill);
    } while (performance.now() < endMs);
  }
  await rollTo(shortlink, scene, async () => {
    if (!rollsBack && answers === undefined) await write();
    await expectSameAnswers();
  });

  expect(await cli(cluster, 'level', '--raise', String(newestLevel))).toMatchObject({ exitCode: 0 });
  await visits.visitEveryNode();
  await waitForLevel(cluster.nodes, newestLevel);
  await visits.visitEveryNode();
  expect(await failedStart(cluster.node(0), released)).toContain(`level ${newestLevel}`);
  await start(cluster, cluster.node(0), shortlink);
  await workload.awaitWrites(50);
  await expectNoLoss(scene);
  await expectSameAnswers();
}

/** Starts three nodes of a release. Skips the test if the Git clone lacks the commit of that release. */
async function startReleased(context: TestContext, version: ReleasedVersion, shards: number): Promise<TestCluster> {
  const { program } = await releasedBuild(version, context.skip);
  return TestCluster.start({ nodes: 3, shards, set, program });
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
function roundRobin(nodes: readonly TestNode[], first: number): LinksTarget {
  let next = first;
  let node = defined(nodes[next], 'a node');
  // Each request reads `api` and then `redirect`, so only the `api` getter advances to the next node.
  return {
    get api() {
      node = defined(nodes[next++ % nodes.length], 'a node');
      return node.api;
    },
    get redirect() {
      return node.redirect;
    },
  };
}
