// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { describe, expect, it } from 'vitest';
import type { FakePlatter } from '../../sim/disk/disk.ts';
import { levelOf } from '../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../core/cluster/cluster-map.ts';
import { encodeJson } from '../core/cluster/map-codec.ts';
import type { AdminResponse } from '../ports/admin.ts';
import { readRequest } from './cluster/formation-messages.ts';
import type { Engine } from './engine.ts';
import { ShardMachine } from './machines/shard-machine.ts';
import { create, engineAt, formedCluster, read, write } from './testing/engine-client.ts';
import { lowerLevel } from './testing/lower-level.ts';
import { TestCluster } from './testing/test-cluster.ts';

const levelSoakMs = 24 * 3_600_000;
const ring = { suspectAfterMs: 1_000, downAfterMs: 3_000, outAfterMs: 6_000, brakePercent: 34 };
const settings = { levelSoakMs, ring };
const bothWays = 'either upgrade all nodes to release 0.11 first, or stop all nodes and start them with this release';

/** Returns the volumes of a stopped cluster at `level`, which has one link and is controlled by an operator. */
async function oldVolumes(level: number, nodes = 3): Promise<FakePlatter[]> {
  const cluster = await formedCluster(nodes, settings);
  await write(cluster, engineAt(cluster, 0), create('kept', 'https://example.org/'));
  engineAt(cluster, 0).admin({ type: 'takeOperatorEpoch' }, () => {});
  await cluster.run(20);
  for (const [i, platter] of cluster.platters.entries()) {
    await cluster.stop(i);
    await lowerLevel(platter, level);
  }
  return cluster.platters;
}

function levelsOn({ volume, replicas }: Engine): number[] {
  const machines = [...replicas.byShard.values()].map(({ machine }) => machine);
  return [levelOf(volume.map), ...machines.filter((one) => one instanceof ShardMachine).map(({ level }) => level)];
}

async function expectRaised(cluster: TestCluster, engines: readonly Engine[]): Promise<void> {
  await cluster.until('readiness', () => engines.every((engine) => engine.health().ready));
  expect(new Set(engines.flatMap(levelsOn))).toEqual(new Set([minimumLevel]));
  for (const engine of engines) expect(await read(cluster, engine, 'kept')).toMatchObject({ kind: 'link' });
}

/** Replaces a node by one that the handshake rejects, and returns the kinds of the formation requests that it gets. */
async function runOlderRelease(cluster: TestCluster, i: number, hasMapInHello = true): Promise<string[]> {
  const { self, volume } = engineAt(cluster, i);
  const { current: node } = self;
  const map = defined(volume.map, 'the map');
  const requests: string[] = [];
  await cluster.stop(i);
  cluster.network.attach('older', node.addresses.peer, {
    onFrame: () => {},
    onDisconnect: () => {},
    onSnapshot: () => expect.fail('a snapshot'),
    onCall: async (bytes) => {
      const request = defined(readRequest(bytes), 'a request');
      requests.push(request.kind);
      const sender = request.kind === 'hello' ? request.member?.nodeId : undefined;
      const showsMap = hasMapInHello && sender !== undefined && map.nodes.every(({ id }) => id !== sender);
      return encodeJson({ kind: 'member', node, clusterId: map.clusterId, map: showsMap ? map : undefined });
    },
  });
  return requests;
}

describe('a cluster below the minimum level', () => {
  it.each([
    { level: 1, nodes: 3 },
    { level: 11, nodes: 3 },
    { level: 11, nodes: 1 },
  ])('rises from level $level with $nodes nodes, without the soak time or the operator', async ({ level, nodes }) => {
    const cluster = new TestCluster(nodes, settings, { platters: await oldVolumes(level, nodes) });
    const published: ClusterMap[] = [];
    for (const engine of cluster.engines) engine.onMap((map) => published.push(map));
    expect(published).toEqual([]);
    await expectRaised(cluster, cluster.engines);
    expect(new Set(published.map(levelOf))).toEqual(new Set([minimumLevel]));
  });

  it('does not wait for an absent node, which catches up later', async () => {
    const cluster = new TestCluster(3, settings, { platters: await oldVolumes(11) });
    await cluster.stop(2);
    await expectRaised(cluster, cluster.engines.slice(0, 2));
    cluster.start(2);
    await expectRaised(cluster, cluster.engines);
  });

  it('changes nothing while a node of an older release responds, and rises once that node stops', async () => {
    const cluster = new TestCluster(3, settings, { platters: await oldVolumes(11) });
    await runOlderRelease(cluster, 2);
    const upgraded = cluster.engines.slice(0, 2);
    const state = (): unknown =>
      upgraded.map((engine) => [engine.volume.map, engine.replicas.byShard.get(1)?.machine.status(), levelsOn(engine)]);
    const before = state();
    await cluster.run(150);
    expect(upgraded.some(({ replicas }) => replicas.leads(metaShardId))).toBe(true);
    await expect(write(cluster, engineAt(cluster, 0), create('new', 'https://example.org/'))).rejects.toThrow(
      'unavailable: the shard is raising its feature level',
    );
    const responses: AdminResponse[] = [];
    engineAt(cluster, 0).admin({ type: 'takeOperatorEpoch' }, (response) => responses.push(response));
    await cluster.run(10);
    expect(responses).toMatchObject([{ type: 'unavailable' }]);
    expect(state()).toEqual(before);
    for (const engine of upgraded)
      expect(engine.health()).toEqual({ ready: false, waitingFor: expect.stringContaining(bothWays) });

    cluster.network.detach('older');
    await expectRaised(cluster, upgraded);
  });

  it.each([true, false])('gets no join request from an empty node (map in the response: %s)', async (hasMap) => {
    const cluster = new TestCluster(1, settings, { platters: await oldVolumes(11, 1) });
    const requests = await runOlderRelease(cluster, 0, hasMap);
    const empty = cluster.start(1);
    await cluster.run(30);
    expect(new Set(requests)).toEqual(new Set(['hello']));
    expect(empty.health().waitingFor).toContain(bothWays);
  });

  it('rises although all nodes lose power at any step', { tags: ['integration'] }, async () => {
    let isRaised = false;
    for (let crashAt = 1; !isRaised; crashAt += 3) {
      let steps = 0;
      const onStep = (_: number, running: TestCluster): void => {
        if (++steps === crashAt) for (const i of [0, 1, 2]) running.crash(i, (crashAt + i) % 2);
      };
      const cluster = new TestCluster(3, settings, { platters: await oldVolumes(4), onStep });
      steps = Math.min(steps, crashAt - 1);
      await cluster.until('the crash', () => steps >= crashAt);
      isRaised = cluster.engines.flatMap(levelsOn).every((level) => level === minimumLevel);
      for (const i of [0, 1, 2]) cluster.start(i);
      await expectRaised(cluster, cluster.engines);
    }
  });
});

it('a cluster does not form with an initial node below the minimum level', async () => {
  const cluster = new TestCluster(3);
  await cluster.stop(2);
  cluster.start(2, { supportedLevel: minimumLevel - 1 });
  await cluster.run(50);
  expect(engineAt(cluster, 0).health().waitingFor).toBe('release 0.11 or later on n2');
  await cluster.stop(2);
  cluster.start(2);
  await cluster.until('formation', () => cluster.engines.every((engine) => engine.health().ready));
});

it('a node makes no promise to a coordinator below the minimum level', async () => {
  const cluster = new TestCluster(3);
  await cluster.stop(0);
  cluster.start(0, { supportedLevel: minimumLevel - 1 });
  await cluster.run(50);
  expect(cluster.engines.slice(1).map(({ volume }) => volume.promise)).toEqual([undefined, undefined]);
});
