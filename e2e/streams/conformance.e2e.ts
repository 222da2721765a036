// SPDX-License-Identifier: Apache-2.0
import { afterAll, beforeAll, describe } from 'vitest';
import { streamsReady } from '../harness/streams-ready.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { addressOf, Balancer } from './balancer.ts';
import { addConformanceTests } from './conformance-groups.ts';

/** Streams cannot be forked, and clients follow them instead of subscribing. */
const notOffered = /^Fork|subscription/;
/** Its tests go by the wall clock, and fail when the machine or this process stands still for half a second. */
const timed = 'TTL Expiration Behavior';

// One cluster after the other: some tests compute for half a second, which the timed ones of another cluster would not survive.
describe.each([
  { title: 'three nodes', killed: 0 },
  { title: 'three nodes of which one is killed', killed: 1 },
])('$title', ({ killed }) => {
  const resources = new AsyncDisposableStack();
  const server = { baseUrl: '' };

  beforeAll(async () => {
    const cluster = resources.use(await TestCluster.start({ nodes: 3, shards: 2 }));
    // The level that has streams is reached only while all nodes are there.
    await streamsReady(cluster.nodes.map(addressOf));
    for (const node of cluster.nodes.slice(0, killed)) await node.kill();
    const balancer = resources.use(await Balancer.open(cluster.nodes.slice(killed).map(addressOf)));
    server.baseUrl = `${balancer.url}/streams`;
  });

  afterAll(async () => resources.disposeAsync());

  describe('Durable Streams', () => {
    addConformanceTests(server, (group) => group !== timed && !notOffered.test(group));
  });

  describe('Durable Streams by the clock', { retry: 2 }, () => {
    addConformanceTests(server, (group) => group === timed);
  });
});
