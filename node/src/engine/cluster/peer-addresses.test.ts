// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { decodeJson, encodeJson } from '../../core/cluster/map-codec.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { Engine } from '../engine.ts';
import { create, engineAt, formedCluster, read, write } from '../testing/engine-client.ts';
import type { TestCluster } from '../testing/test-cluster.ts';
import type { FormationResponse } from './formation-messages.ts';

const url = 'https://example.com/kept';

async function clusterWithLink(nodes: number): Promise<TestCluster> {
  const cluster = await formedCluster(nodes);
  await write(cluster, engineAt(cluster, 0), create('kept', url));
  return cluster;
}

function addressesOf(peer: string): EngineConfig['addresses'] {
  return { peer, redirect: peer, api: peer, grpc: peer };
}

/**
 * Returns the configuration of a node that listens at `peer`. `places` lists the addresses of the initial nodes n0, n1,
 * and so on.
 */
function configured(peer: string, places: readonly string[]): Partial<EngineConfig> {
  return { addresses: addressesOf(peer), initialNodes: places.map((address, i) => ({ name: `n${i}`, address })) };
}

/** Asserts that the cluster works and that every node's map contains the current addresses. */
async function expectConverged(cluster: TestCluster, places: readonly string[]): Promise<void> {
  await cluster.until('all nodes to be writable', () => cluster.engines.every((engine) => engine.health().ready));
  const listed = (i: number) => {
    const nodes = engineAt(cluster, i).volume.map?.nodes ?? [];
    return places.map((_, at) => nodes.find(({ name }) => name === `n${at}`)?.addresses.peer);
  };
  await cluster.until('the new map', () => places.every((_, i) => String(listed(i)) === String(places)));
  for (const engine of cluster.engines) expect(await read(cluster, engine, 'kept')).toMatchObject({ link: { url } });
  await write(cluster, engineAt(cluster, 0), create('later', url));
}

describe('nodes whose addresses have changed', () => {
  const moved = ['n0:2', 'n1:2', 'n2:2'];

  it('find each other through cluster.initialNodes, even if every address has changed', async () => {
    const cluster = await clusterWithLink(3);
    for (const i of [0, 1, 2]) await cluster.stop(i);
    for (const [i, peer] of moved.entries()) cluster.start(i, configured(peer, moved));
    await expectConverged(cluster, moved);
  });

  it('find each other through cluster.join, even if it lists only one node', async () => {
    const cluster = await clusterWithLink(5);
    const places = [0, 1, 2, 3, 4].map((i) => `n${i}:2`);
    for (const i of places.keys()) await cluster.stop(i);
    for (const [i, peer] of places.entries())
      cluster.start(i, { addresses: addressesOf(peer), initialNodes: [], joinAddresses: ['n0:2'] });
    await expectConverged(cluster, places);
  });

  it.each([0, 1, 2])('find a node that kept its old address and configuration (n%i)', async (staying) => {
    const cluster = await clusterWithLink(3);
    const places = moved.map((peer, i) => (i === staying ? `n${i}:1` : peer));
    const movers = [0, 1, 2].filter((i) => i !== staying);
    for (const i of movers) await cluster.stop(i);
    for (const i of movers) cluster.start(i, configured(places[i] ?? '', places));
    await expectConverged(cluster, places);
  });

  it.each([0, 1, 2])(
    'announce their new address, even to running nodes that have the old configuration (n%i moves)',
    async (mover) => {
      const cluster = await clusterWithLink(3);
      const places = moved.map((peer, i) => (i === mover ? peer : `n${i}:1`));
      await cluster.stop(mover);
      cluster.start(mover, configured(places[mover] ?? '', places));
      await expectConverged(cluster, places);
    },
  );

  it('are identified by their node IDs after they swap addresses', async () => {
    const cluster = await clusterWithLink(3);
    const places = ['n1:1', 'n2:1', 'n0:1'];
    for (const i of [0, 1, 2]) await cluster.stop(i);
    for (const [i, peer] of places.entries()) cluster.start(i, configured(peer, places));
    await expectConverged(cluster, places);
  });

  it('skip an address that belongs to a node of another cluster', async () => {
    const cluster = await clusterWithLink(3);
    const { current } = engineAt(cluster, 1).self;
    for (const i of [0, 1, 2]) await cluster.stop(i);
    const foreign: FormationResponse = {
      kind: 'member',
      node: { ...current, addresses: addressesOf('stranger:1') },
      clusterId: 'another cluster',
    };
    cluster.network.attach('stranger', 'stranger:1', {
      onFrame: () => expect.unreachable('a frame for another cluster'),
      onDisconnect: () => {},
      onSnapshot: () => expect.unreachable('a snapshot for another cluster'),
      onCall: async () => encodeJson(foreign),
    });
    const joinAddresses = ['stranger:1', ...moved];
    for (const [i, peer] of moved.entries())
      cluster.start(i, { addresses: addressesOf(peer), initialNodes: [], joinAddresses });
    await expectConverged(cluster, moved);
  });

  it('keep their new address in the cluster map, even if a request contains the old address', async () => {
    const cluster = await clusterWithLink(3);
    await cluster.stop(1);
    const places = ['n0:1', 'n1:2', 'n2:1'];
    cluster.start(1, configured('n1:2', places));
    await expectConverged(cluster, places);
    const [first, second] = [engineAt(cluster, 0), engineAt(cluster, 1)];
    const member = { clusterId: second.volume.clusterId, nodeId: second.nodeId, address: 'n1:1' };
    const response = await first.onCall(encodeJson({ kind: 'hello', name: 'n1', member }));
    expect(decodeJson(response)).toMatchObject({ kind: 'member' });
    await cluster.run(50);
    await expectConverged(cluster, places);
  });
});

// Only the node with the smaller ID dials, so no member connects to a removed node that has the largest ID.
it.each([0, 1, 2, 3])('a removed node learns of its removal, whatever its node ID (n%i)', async (i) => {
  const cluster = await clusterWithLink(4);
  const removed = engineAt(cluster, i);
  const other = engineAt(cluster, (i + 1) % 4);
  const isListedBy = (engine: Engine) => engine.volume.map?.nodes.some(({ id }) => id === removed.nodeId);
  other.admin({ type: 'removeNode', nodeId: removed.nodeId }, () => {});
  await cluster.until('the removal', () => isListedBy(other) === false, 1000);
  await cluster.until('the node to learn of it', () => isListedBy(removed) === false);
  expect(removed.health().waitingFor).toContain('this node was removed from the cluster');
});
