// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, describe } from 'vitest';
import { streamsReady } from '../harness/streams-ready.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { addressOf, Balancer } from './balancer.ts';
import { addConformanceTests } from './conformance-groups.ts';

const resources = new AsyncDisposableStack();
const servers = [
  { title: 'three nodes', killed: 0, baseUrl: '' },
  { title: 'three nodes of which one is killed', killed: 1, baseUrl: '' },
];

async function start(killed: number): Promise<string> {
  const cluster = resources.use(await TestCluster.start({ nodes: 3, shards: 2 }));
  // The level that has streams is reached only while all nodes are there.
  await streamsReady(cluster.nodes.map(addressOf));
  for (const node of cluster.nodes.slice(0, killed)) await node.kill();
  const balancer = resources.use(await Balancer.open(cluster.nodes.slice(killed).map(addressOf)));
  return `${balancer.url}/streams`;
}

beforeAll(async () => {
  for (const server of servers) server.baseUrl = await start(server.killed);
});

afterAll(async () => resources.disposeAsync());

// The suite waits most of its time, so the clusters are tested side by side, each by one test after the other.
describe.concurrent.each(servers)('$title', (server) => {
  describe('Durable Streams', { concurrent: false }, () => {
    // Streams cannot be forked, and clients follow them instead of subscribing.
    addConformanceTests(server, (group) => !/^Fork|subscription/.test(group));
  });
});
