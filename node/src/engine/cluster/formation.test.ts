// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { FakePlatter } from '../../../sim/disk/disk.ts';
import { engineAt, formedCluster } from '../testing/engine-client.ts';
import { TestCluster } from '../testing/test-cluster.ts';

const reason = 'formation is refused: the bucket holds cluster X';

describe('the bucket check before formation', () => {
  it("blocks formation if the bucket holds another cluster's manifests, and every node reports the reason", async () => {
    const cluster = new TestCluster(3);
    cluster.rejection = reason;
    await cluster.run(100);
    for (const engine of cluster.engines) {
      expect(engine.volume.clusterId).toBeUndefined();
      expect(engine.health()).toMatchObject({ ready: false, waitingFor: reason, obstacle: { reason: 'storeInUse' } });
    }
  });

  it('makes every node report that it is waiting if the object store does not respond', async () => {
    const cluster = new TestCluster(3);
    cluster.rejection = new Promise(() => {});
    await cluster.run(100);
    for (const engine of cluster.engines)
      expect(engine.health().waitingFor).toMatch('confirmation that the object store');
  });

  it("allows formation once the other cluster's manifests have been removed", async () => {
    const cluster = new TestCluster(3);
    cluster.rejection = reason;
    await cluster.run(30);
    cluster.rejection = undefined;
    await cluster.until('formation', () => cluster.engines.every((engine) => engine.health().ready));
  });

  it('does not prevent a member that lost its disk from rejoining its cluster', async () => {
    const cluster = await formedCluster(3);
    cluster.rejection = reason;
    await cluster.stop(2);
    cluster.platters[2] = new FakePlatter();
    cluster.start(2);
    await cluster.until('the new node to join', () => engineAt(cluster, 2).volume.clusterId !== undefined);
    expect(engineAt(cluster, 2).volume.clusterId).toBe(engineAt(cluster, 0).volume.clusterId);
  });
});

describe('an initial node that lost its disk', () => {
  /**
   * Returns a three-node cluster that node 0 initially formed alone. Node 0 has since been stopped, and its disk has
   * been erased.
   */
  async function grown(): Promise<TestCluster> {
    const cluster = await formedCluster(1);
    cluster.start(1);
    cluster.start(2);
    await cluster.until('three voters', () => {
      const map = engineAt(cluster, 0).volume.map;
      return map?.meta.filter(({ role }) => role === 'voter').length === 3;
    });
    await cluster.stop(0);
    cluster.platters[0] = new FakePlatter();
    return cluster;
  }

  it('tries the join addresses first, instead of forming a new cluster alone', async () => {
    const cluster = await grown();
    cluster.start(0, { joinAddresses: ['n0:1', 'n1:1', 'n2:1'] });
    await cluster.until('the new node to join', () => engineAt(cluster, 0).volume.clusterId !== undefined);
    expect(engineAt(cluster, 0).volume.clusterId).toBe(engineAt(cluster, 1).volume.clusterId);
  });

  it('forms no cluster if the list of initial nodes is empty', async () => {
    const cluster = await grown();
    const addresses = ['n1:1', 'n2:1'];
    for (const i of [1, 2]) cluster.network.cut(engineAt(cluster, i).nodeId);
    cluster.start(0, { initialNodes: [], joinAddresses: addresses });
    await cluster.run(100);
    expect(engineAt(cluster, 0).volume.clusterId).toBeUndefined();
    for (const i of [1, 2]) cluster.network.heal(engineAt(cluster, i).nodeId);
    await cluster.until('the new node to join', () => engineAt(cluster, 0).volume.clusterId !== undefined);
    expect(engineAt(cluster, 0).volume.clusterId).toBe(engineAt(cluster, 1).volume.clusterId);
  });
});

describe('a node that cannot join', () => {
  it('reports the connection error of the first address', async () => {
    const cluster = await formedCluster(1);
    cluster.start(1, { initialNodes: [], joinAddresses: ['nowhere:1', 'elsewhere:1'] });
    await cluster.run(100);
    expect(engineAt(cluster, 1).health().waitingFor).toMatch(/join request: nowhere:1, elsewhere:1; .*nowhere:1/);
  });
});

describe('the zone of a node', () => {
  const zones = (cluster: TestCluster) => engineAt(cluster, 0).volume.map?.nodes.map(({ name, zone }) => [name, zone]);

  it('may become known after the cluster has formed', async () => {
    const cluster = new TestCluster(3, { zone: undefined });
    await cluster.until('formation', () => cluster.engines.every((engine) => engine.health().ready));
    expect(zones(cluster)?.map(([, zone]) => zone)).toEqual(['', '', '']);
    engineAt(cluster, 1).self.useZone('east');
    await cluster.until(
      'the zone to appear in the cluster map',
      () => zones(cluster)?.some(([name, zone]) => name === 'n1' && zone === 'east') === true,
    );
  });

  it('is preserved when the node restarts without a configured zone', async () => {
    const cluster = await formedCluster(3, { zone: 'west' });
    await cluster.stop(2);
    cluster.start(2, { zone: undefined });
    await cluster.run(50);
    expect(zones(cluster)?.map(([, zone]) => zone)).toEqual(['west', 'west', 'west']);
  });
});
