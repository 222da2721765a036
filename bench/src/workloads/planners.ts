// SPDX-License-Identifier: Apache-2.0
// Runs the planners and the cluster map on the records of a cluster that is too large to build, and derives what its
// fullest node needs. This is the basis of the last column in docs/performance.md.
import { defined } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { optionShares, reservedBytes } from '../../../node/src/config/memory-shares.ts';
import type { ClusterMap } from '../../../node/src/core/cluster/cluster-map.ts';
import { decodeMap, encodeJson } from '../../../node/src/core/cluster/map-codec.ts';
import { FakeGroups } from '../../../node/src/core/cluster/testing/fake-groups.ts';
import { bytesOf } from '../../../node/src/core/lifecycle/choose-merge.ts';
import { chunkWorkSettings } from '../../../node/src/threads/chunk/chunk-settings.ts';
import { configWith } from '../../../node/src/threads/testing/config.ts';
import { cpuMsPerCall } from '../load/cpu-time.ts';
import { measureRounds } from '../planners/chunk-rounds.ts';
import { bytesPerLink, modelBytes, shardHistory } from '../planners/shard-history.ts';
import { formCluster, placeChunks } from '../planners/synthetic-cluster.ts';
import { renderTable } from '../report/text.ts';
import type { BenchPlan } from './plan.ts';

interface ClusterSize {
  readonly links: number;
  readonly nodes: number;
  readonly shards: number;
}

type Figures = Readonly<Record<string, number>>;

const sizes: readonly ClusterSize[] = [
  { links: 1e9, nodes: 3, shards: 24 },
  { links: 72e9, nodes: 6, shards: 48 },
  { links: 72e9, nodes: 9, shards: 64 },
];
const linksPerDay = 72e9 / 3650;
/** ShortLinkChunkIndexMemoryLow fires if the required parts of indexes take more than this share of their cache. */
const indexShareMax = 0.8;

export async function benchPlanners(
  plan: BenchPlan,
): Promise<{ readonly clusters: readonly Figures[]; readonly text: string }> {
  const clusters: Figures[] = [];
  for (const size of sizes) {
    plan.progress(`planning for ${size.links / 1e9} billion links`);
    clusters.push(await measurePlanners(size));
  }
  const rows = Object.keys(defined(clusters[0], 'a cluster')).map((name) => [
    name,
    ...clusters.map((one) => defined(one[name], name).toLocaleString('en-US', { maximumFractionDigits: 1 })),
  ]);
  return { clusters, text: renderTable(['links', ...sizes.map(({ links }) => `${links / 1e9} billion`)], rows) };
}

export async function measurePlanners({ links, nodes, shards }: ClusterSize): Promise<Figures> {
  const config = configWith({});
  const history = shardHistory(links / shards, Math.ceil(links / linksPerDay), chunkWorkSettings(config).merges.policy);
  const groups = new FakeGroups(formCluster(nodes, shards));
  groups.settle();
  const { map } = groups;
  const rounds = await measureRounds(map, placeChunks(map, history.chunks), config);
  const membershipMs = await cpuMsPerCall(10, () => groups.plan());

  // The other nodes must have capacity for the replicas and copies of a lost one.
  groups.failAndMarkOut(defined(map.nodes.at(-1), 'a node').id);
  const repairMs = await cpuMsPerCall(1, () => groups.settle());
  groups.expectVoters(map.policy.shardReplicas);
  const chunks = [...placeChunks(groups.map, history.chunks).values()].flat();
  const most = (of: (node: NodeId) => number): number => Math.max(...map.nodes.map(({ id }) => of(id)));
  const replicas = most((node) => replicasOn(groups.map, node));
  const nodeLinks = (replicas * links) / shards;
  const requiredBytes = nodeLinks * bytesPerLink.topLevel + replicas * history.chunks.length * modelBytes;
  const pageBytes = nodeLinks * bytesPerLink.pages;
  const filterBytes = nodeLinks * bytesPerLink.filter;
  const copyBytes = most((node) => bytesOf({ chunks: chunks.filter(({ holders }) => holders.includes(node)) }));
  return {
    nodes,
    shards,
    chunks: chunks.length,
    'all chunks, GB': bytesOf({ chunks }) / 1e9,
    'chunk records as JSON, MB': encodeJson(chunks).length / 1e6,
    'writes of each link': history.writesPerLink,
    'largest merge, GB': history.largestMergeBytes / 1e9,
    'first chunk round, CPU ms': rounds.firstMs,
    'unchanged round, CPU ms': rounds.unchangedMs,
    'round after one shard changed, CPU ms': rounds.oneShardMs,
    'round after the ring changed, CPU ms': rounds.newRingMs,
    'lifecycle reads per second and node': rounds.idleReadsPerSecond,
    'cluster map, KB': encodeJson(map).length / 1e3,
    'encoding and decoding it, CPU ms': await cpuMsPerCall(10, () => defined(decodeMap(encodeJson(map)), 'a map')),
    'membership plan, CPU ms': membershipMs,
    'all plans that replace a node, CPU ms': repairMs,
    'most replicas on a node': replicas,
    'most copies on a node, GB': copyBytes / 1e9,
    'most top levels and models on a node, GB': requiredBytes / 1e9,
    'most pages on a node, GB': pageBytes / 1e9,
    'most filters on a node, GB': filterBytes / 1e9,
    'required memory limit, GiB': memoryLimitGib(requiredBytes / indexShareMax),
    'memory limit for all pages and filters too, GiB': memoryLimitGib(requiredBytes + pageBytes + filterBytes),
  };
}

function replicasOn({ shards }: ClusterMap, node: NodeId): number {
  return shards.filter(({ replicas }) => replicas.some(({ nodeId }) => nodeId === node)).length;
}

/** Returns the memory limit at which `chunks.tailCacheBytes` defaults to this size. */
function memoryLimitGib(cacheBytes: number): number {
  return (reservedBytes + (cacheBytes * 100) / optionShares['chunks.tailCacheBytes'].percent) / 2 ** 30;
}
