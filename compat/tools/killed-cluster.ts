// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startOidcProvider } from '../../e2e/harness/oidc-provider.ts';
import { TestCluster } from '../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { get } from './api-requests.ts';
import { backupEnv, backupName } from './backup.ts';
import { clusterOf, idOf, makeLeader, post } from './leaders.ts';
import { raiseLevel } from './levels.ts';
import { authEnv, prepareVolumes } from './open-volumes.ts';
import { send } from './questions.ts';
import type { Query, SignInUrls } from './questions.ts';
import { admitsGuests } from './recorded-volumes.ts';
import { streamsReady } from './streams-ready.ts';
import { writeAttention, writeBrandedReport, writeRenamedAccount } from './write-attention.ts';
import {
  writeBlockCauses,
  writeFormerDestination,
  writeRedirectSettings,
  writeScimGroup,
} from './write-attribution.ts';
import { writeCampaign, writeRestrictions, writeScimUsers, writeSharedClicks } from './write-campaigns.ts';
import { writeFeatures } from './write-features.ts';
import { writeAliasAndReset, writeFormerPeople, writeHosts } from './write-identities.ts';
import {
  writeBoundKeys,
  writeCardAndLimit,
  writeClickEvents,
  writeExternalIds,
  writeOutage,
} from './write-integrations.ts';
import { invitedAccounts, writeImportUpdates, writeInvitations } from './write-invitations.ts';
import { Writer } from './write-links.ts';
import {
  accounts,
  auditQueries,
  signInEnv,
  writeFallback,
  writeOwnership,
  writeUsers,
  writeWebhook,
} from './write-ownership.ts';
import { peopleAccounts, writePeople } from './write-people.ts';
import { writeAliasRecords, writeLimitedReport, writeScriptRequests } from './write-tasks.ts';
import { writeApiKeys, writeTokens } from './write-tokens.ts';

/** The zero-based index of the node that leaves the cluster. Only the volumes of the other nodes are recorded. */
const leaving = 3;
const nodeCount = leaving + 1;

/**
 * Chunk I/O is throttled so that killing a node can interrupt any step of a chunk's lifecycle. Each shard starts a
 * chunk merge at its third chunk.
 */
const settings = [
  'chunks.bytesPerSecond=65536',
  'chunks.maxCandidates=3',
  'rocksdb.memtableBytes=1048576',
  'idempotency.windowMs=604800000',
  'backup.intervalMs=0',
  'backup.verifyIntervalMs=0',
  'events.keepDays=365',
];
const bulkBytes = 600_000;
const chunkTimeoutMs = 120_000;

export interface ClusterLocation {
  /** The `shortlink` program that runs the nodes. */
  readonly program: string;
  readonly data: string;
  readonly basePort: number;
}

interface ShardChunks {
  readonly chunkCount: number;
  readonly generations: readonly { readonly state: string }[];
}

/**
 * Forms a cluster, writes to it, splits a shard and creates a backup. Returns queries for the data in the backup.
 * @param founder the `shortlink` program that forms the cluster and writes the first people and keys
 * @param level the feature level of the release
 */
export async function formWithBackup(
  location: ClusterLocation,
  founder: string,
  level: number,
): Promise<{ readonly queries: readonly Query[]; readonly signIn: SignInUrls }> {
  mkdirSync(location.data);
  const { data, basePort } = location;
  const publicUrl = `http://127.0.0.1:${basePort + 100}`;
  await using provider = await startOidcProvider({
    redirectUri: `${publicUrl}/api/v1/session:callback`,
    accounts: { ...accounts, ...invitedAccounts, ...peopleAccounts },
  });
  const signIn = { publicUrl, issuer: provider.issuer };
  const env = {
    ...backupEnv(data),
    ...authEnv(data),
    ...signInEnv(data, signIn),
    ...admitsGuests,
    SHORTLINK_CLICKS_FOLD_MS: '1000',
  };
  const queries = await writeUnmigratedPeople({ ...location, program: founder }, env);
  const cluster = await TestCluster.open({ ...location, nodes: nodeCount, env });
  try {
    await raiseLevel(cluster.nodes, level);
    const node = cluster.node(0);
    queries.push(...auditQueries(1), ...auditQueries(2));
    for (const write of [writeFallback, writeWebhook, writeOwnership, writeFeatures, writeApiKeys])
      queries.push(...(await write(node, 1)));
    for (const write of [writeRestrictions, writeCampaign, writeRedirectSettings, writeBlockCauses])
      queries.push(...(await write(node)));
    for (const write of [writeImportUpdates, writeHosts, writeAliasAndReset]) queries.push(...(await write(node)));
    for (const write of [writeAttention, writeBrandedReport, writeRenamedAccount]) queries.push(...(await write(node)));
    for (const write of [writeScriptRequests, writeAliasRecords, writeLimitedReport])
      queries.push(...(await write(node)));
    for (const write of [writeExternalIds, writeCardAndLimit, writeClickEvents, writeOutage, writeBoundKeys])
      queries.push(...(await write(node)));
    await writeScimUsers(node);
    await writeScimGroup(node);
    queries.push(...(await writeFormerDestination(node, 'v1-edited')));
    queries.push(...(await writeSharedClicks(node, 'v1-divided')));
    await foldsToFinish(cluster.nodes);
    await splitShard(node);
    for (const write of [writeOwnership, writeFeatures]) queries.push(...(await write(node, 2)));
    queries.push(...(await writeSharedClicks(node, 'v2-folded')));
    queries.push(...(await writeFormerDestination(node, 'v2-edited')));
    await foldsToFinish(cluster.nodes);
    // Creating a team searches all shards for its links, which is too slow while chunk I/O is throttled.
    await send(node, { method: 'PUT', path: '/api/v1/teams/sales-3', body: { groups: ['sales'] } });
    await createBackup(node);
    return { queries, signIn };
  } finally {
    await cluster.stop();
  }
}

/** Forms the cluster, and writes the people and keys that the recorded release then migrates. */
async function writeUnmigratedPeople(location: ClusterLocation, env: Record<string, string>): Promise<Query[]> {
  const cluster = await TestCluster.start({ ...location, nodes: nodeCount, shards: 2, set: settings, env });
  try {
    const queries: Query[] = [];
    for (const write of [writeUsers, writeInvitations, writeFormerPeople, writePeople])
      queries.push(...(await write(cluster.node(0))));
    return queries;
  } finally {
    await cluster.stop();
  }
}

/**
 * Restarts the nodes and writes to them. Then kills them all at once while they are merging chunks and uploading
 * generations.
 */
export async function killWhileMerging(location: ClusterLocation): Promise<readonly Query[]> {
  const cluster = await TestCluster.open({ ...location, nodes: nodeCount });
  try {
    await streamsReady(cluster.nodes.map(({ live }) => live));
    const writer = new Writer(cluster.node(0), location.program);
    await writeUntilMerging(cluster.node(0), writer);
    return [...writer.questions, ...auditQueries(3)];
  } finally {
    await cluster.kill();
  }
}

/** Waits for a few rounds of folding, and then until no node reports an unfolded segment. */
async function foldsToFinish(nodes: readonly TestNode[]): Promise<void> {
  await sleep(5000);
  for (const node of nodes) {
    const isFolded = async (): Promise<boolean> =>
      !/^shortlink_node_click_fold_lag_seconds (?!0$)/m.test(await (await fetch(`${node.ops}/metrics`)).text());
    await eventually('the clicks to be folded', isFolded, chunkTimeoutMs);
  }
}

/**
 * Splits the upper shard at `u`, so that codes that begin with `n` are in a different shard from codes that begin with
 * `z`. The rows are uploaded first, so that the split divides a chunk.
 */
async function splitShard(node: TestNode): Promise<void> {
  await upload(node);
  await eventually('the first chunks', haveChunks(node, 1), chunkTimeoutMs);
  await post(node, 'shards/2:split', { atHex: Buffer.from('u').toString('hex'), force: true });
  const isSplit = async (): Promise<boolean> => (await clusterOf(node)).shards.map(({ id }) => id).join() === '1,3,4';
  await eventually('the split to complete', isSplit, chunkTimeoutMs);
  // The cluster now rebalances, and release 0.5 fails a read if its replica moves at that moment.
  await sleep(15_000);
}

async function createBackup(node: TestNode): Promise<void> {
  await post(node, 'backups', { name: backupName });
  const isComplete = async (): Promise<boolean> =>
    'last' in ((await send(node, { method: 'GET', path: '/api/v1/admin/backups:status' })) as object);
  await eventually('the backup to complete', isComplete, chunkTimeoutMs);
}

async function writeUntilMerging(node: TestNode, writer: Writer): Promise<void> {
  await writer.writeKeys(1);
  await writer.writeStreams(1);
  await writer.writeLinks(1, bulkBytes);
  await upload(node);
  await eventually('the second chunks', haveChunks(node, 2), chunkTimeoutMs);
  await writer.writeKeys(2);
  await writer.writeStreams(2);
  await writer.writeLinks(2, bulkBytes);
  await upload(node);
  await writer.writeStreams(3);
  await Promise.all([writer.writeLinks(3, bulkBytes), writer.writeFeatures(3), writer.writeOwnership(3)]);
  const hasThree = async (): Promise<boolean> => (await chunksOf(node)).some(({ chunkCount }) => chunkCount > 2);
  await eventually('a third chunk', hasThree, chunkTimeoutMs);
  await upload(node);
  await writer.writeStreams(4);
  // The clicks of this round stay in hot rows, whereas those of the first two are in chunks.
  await Promise.all([writer.writeLinks(4, 0), writer.writeFeatures(4)]);
  const isExported = async (): Promise<boolean> =>
    (await chunksOf(node)).some(({ generations }) => generations.some(({ state }) => state === 'exported'));
  await eventually('an exported generation', isExported, chunkTimeoutMs);
  await upload(node);
  await writer.writeOne('last-of-all');
}

/**
 * Restarts the nodes and starts to replace the replicas of the node that is being removed. Then kills all nodes while
 * Raft groups are in a joint configuration. The object store is disabled so that no other work progresses.
 *
 * Once the new replicas are learners, two nodes are paused. The old configuration still has a quorum, so the group
 * enters the joint configuration. The joint configuration has no quorum, so the membership change cannot complete.
 *
 * The restarted nodes require authentication, so this function also issues the signed tokens. It returns the queries
 * that use those tokens.
 */
export async function killWhileJoint(location: ClusterLocation): Promise<readonly Query[]> {
  const configs = Array.from({ length: nodeCount }, (_, i) => join(location.data, `node${i}`, 'config.yaml'));
  const texts = configs.map((config) => readFileSync(config, 'utf8'));
  for (const [i, config] of configs.entries()) {
    const text = texts[i]?.replace(/^objectStore:\n(?: .*\n)+/m, '') ?? '';
    // A long election timeout keeps the leader from stepping down while the other nodes are paused.
    writeFileSync(config, `${text}raft:\n  electionTicks: 40\n`);
  }
  // Without their object store, the nodes never report that they are ready.
  const cluster = TestCluster.launch(prepareVolumes({ ...location, nodes: nodeCount }, Date.now()));
  try {
    const { nodes } = cluster;
    for (const node of nodes) await eventually(`${node.name} to know its leaders`, knowsLeaders(node), chunkTimeoutMs);
    const queries = await writeTokens(cluster.node(0));
    const { leader, shard } = await leadBoth(nodes);
    const others = nodes.filter((node) => node !== leader && node.index !== leaving);
    const countReplicas = async (): Promise<number> => {
      const replicas = (await Promise.all(others.map(clusterOf))).flatMap((view) => view.replicas);
      return replicas.filter((replica) => replica.shard === shard && replica.appliedIndex > 0).length;
    };
    await post(leader, `nodes/${idOf(await clusterOf(leader), leaving)}:remove`);
    await eventually('a learner that has caught up', async () => (await countReplicas()) === others.length);
    for (const node of others) node.signal('SIGSTOP');
    await sleep(4000);
    return queries;
  } finally {
    await cluster.kill();
    for (const [i, config] of configs.entries()) writeFileSync(config, texts[i] ?? '');
  }
}

/**
 * Chooses a shard that has a replica on the node that is being removed. Then makes another node the leader of both that
 * shard and the meta group.
 */
async function leadBoth(nodes: readonly TestNode[]): Promise<{ readonly leader: TestNode; readonly shard: number }> {
  const view = await clusterOf(nodeAt(nodes, 0));
  const leavingId = idOf(view, leaving);
  const metaNodes = view.meta.map(({ nodeId }) => nodeId);
  const [choice] = view.shards
    .filter(({ replicas }) => replicas.some(({ nodeId }) => nodeId === leavingId))
    .flatMap(({ id, replicas }) => replicas.map(({ nodeId }) => ({ shard: id, nodeId })))
    .filter(({ nodeId }) => nodeId !== leavingId && metaNodes.includes(nodeId));
  const leader = nodes.find(({ index }) => idOf(view, index) === choice?.nodeId);
  if (choice === undefined || leader === undefined) throw new Error(`no shard has a replica on node${leaving}`);
  await makeLeader(leader, [choice.shard]);
  return { leader, shard: choice.shard };
}

function knowsLeaders(node: TestNode): () => Promise<boolean> {
  return async () => {
    const view = await clusterOf(node).catch(() => undefined);
    if (view === undefined || view.ring === null) return false;
    const own = view.shards.filter(({ id }) => view.replicas.some(({ shard }) => shard === id));
    return own.every(({ leaderNodeId }) => leaderNodeId !== null);
  };
}

function nodeAt(nodes: readonly TestNode[], index: number): TestNode {
  const node = nodes[index];
  if (node === undefined) throw new Error(`there is no node${index}`);
  return node;
}

async function upload(node: TestNode): Promise<void> {
  await post(node, 'shards:upload');
}

function haveChunks(node: TestNode, count: number): () => Promise<boolean> {
  return async () => (await chunksOf(node)).every(({ chunkCount }) => chunkCount >= count);
}

async function chunksOf(node: TestNode): Promise<readonly ShardChunks[]> {
  return ((await send(node, get('chunks?limit=0'))) as { readonly shards: readonly ShardChunks[] }).shards;
}
