// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { metric } from '../../harness/metric.ts';
import { TcpProxy } from '../../harness/tcp-proxy.ts';
import { TestCluster } from '../../harness/test-cluster.ts';
import { eventually } from '../../harness/wait.ts';
import { buildLibrary } from '../library/build.ts';
import { FaultyNode } from './faulty-node.ts';

/** Small sizes and short times, so that flushes, compactions, snapshots and changes of the ring happen in minutes. */
const settings = [
  'rocksdb.memtableBytes=1MiB',
  'raft.compactEntries=1000',
  'ring.suspectAfterMs=2000',
  'ring.downAfterMs=4000',
  'ring.outAfterMs=8000',
];

/** Generous, for a machine that is busy with other things. */
const readyTimeoutMs = 180_000;

/** Real nodes with a proxy on each way from one to another, and all that can go wrong. */
export class FaultyCluster implements AsyncDisposable {
  readonly nodes: readonly FaultyNode[];
  readonly #cluster: TestCluster;
  /** The proxy from node i to node j is the j-th of the i-th row. */
  readonly #ways: readonly (readonly TcpProxy[])[];

  private constructor(cluster: TestCluster, nodes: readonly FaultyNode[], ways: readonly (readonly TcpProxy[])[]) {
    this.#cluster = cluster;
    this.nodes = nodes;
    this.#ways = ways;
  }

  static async start(count: number): Promise<FaultyCluster> {
    const cluster = await startAtNewestLevel(count);
    const library = buildLibrary(cluster.data);
    // They were started by `shortlink dev`, without the library.
    await Promise.all(cluster.nodes.map(async (node) => node.kill()));
    const nodes = cluster.nodes.map((node) => {
      const folder = join(cluster.data, 'faults', `node${node.index}`);
      return new FaultyNode(node, folder, library);
    });
    const faulty = new FaultyCluster(
      cluster,
      nodes,
      await Promise.all(nodes.map(async (node) => waysFrom(node, cluster))),
    );
    for (const node of nodes) node.start();
    try {
      await faulty.ready();
      return faulty;
    } catch (error) {
      await faulty[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The nodes as clients see them. */
  get targets(): TestCluster['nodes'] {
    return this.#cluster.nodes;
  }

  /** Returns the node that leads the first shard. */
  async leader(): Promise<FaultyNode> {
    const { index } = await this.#cluster.leader();
    return defined(this.nodes[index], 'the leader');
  }

  /** Waits until all nodes are ready for reads and writes. */
  async ready(): Promise<void> {
    await this.#cluster.ready(this.targets, readyTimeoutMs);
  }

  /** Returns the ways between these nodes and all others, in both directions. */
  waysOf(nodes: readonly FaultyNode[]): readonly TcpProxy[] {
    const isInside = this.nodes.map((node) => nodes.includes(node));
    return this.#ways.flatMap((row, i) => row.filter((_, j) => isInside[i] !== isInside[j]));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map(async (node) => node.stop()));
    await Promise.all(this.#ways.flat().map(async (way) => way[Symbol.asyncDispose]()));
    for (const { control } of this.nodes) control[Symbol.dispose]();
    await this.#cluster[Symbol.asyncDispose]();
  }
}

/** A cluster that is stopped before its level is raised may be no longer new when it is back, and would run without leases. */
async function startAtNewestLevel(count: number): Promise<TestCluster> {
  const cluster = await TestCluster.start({ nodes: count, shards: 2, set: settings });
  const isRaised = async (): Promise<boolean> => {
    const levels = await Promise.all(cluster.nodes.map(async (node) => metric(node, 'shortlink_node_level ')));
    return levels.every((level) => level === newestLevel);
  };
  try {
    await eventually('the newest level on every node', isRaised, readyTimeoutMs);
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}

/** Opens a proxy for each node to which this one may connect, and makes it connect there. */
async function waysFrom({ control }: FaultyNode, { nodes }: TestCluster): Promise<readonly TcpProxy[]> {
  const ways = await Promise.all(
    nodes.map(async ({ peerPort }) => TcpProxy.open({ host: '127.0.0.1', port: peerPort })),
  );
  control.route(nodes.map(({ peerPort }, i) => ({ from: peerPort, to: defined(ways[i], 'the way').port })));
  return ways;
}
