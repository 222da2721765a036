// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { metaShardId } from '@shortlink/common/ids.ts';
import { minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { describe, expect, it } from 'vitest';
import { levelMembers } from '../core/cluster/apply-level.ts';
import type { ClusterEvent } from '../core/cluster/cluster-event.ts';
import { levelOf } from '../core/cluster/cluster-map.ts';
import { decodeJson, encodeJson } from '../core/cluster/map-codec.ts';
import type { MetaCommand } from '../core/cluster/meta-commands.ts';
import type { AdminRequest, AdminResponse } from '../ports/admin.ts';
import type { ForwardStatus } from '../ports/peers.ts';
import type { EngineConfig } from './contract/engine-config.ts';
import type { Engine } from './engine.ts';
import { ShardMachine } from './machines/shard-machine.ts';
import { create, formedCluster, read, write } from './testing/engine-client.ts';
import { TestCluster } from './testing/test-cluster.ts';

/** Settings of a node that supports only the minimum level. */
const old: Partial<EngineConfig> = { supportedLevel: minimumLevel };
const soakMs = 5_000;
const dayMs = 24 * 3_600_000;

const levelsOf = (cluster: TestCluster): number[] => cluster.engines.map((engine) => levelOf(engine.volume.map));

function shardLevels(cluster: TestCluster): number[] {
  return cluster.engines.flatMap((engine) =>
    [...engine.replicas.byShard.values()].flatMap(({ machine }) =>
      machine instanceof ShardMachine ? [machine.level] : [],
    ),
  );
}

function leaderOf(cluster: TestCluster): Engine {
  return cluster.engines.find((engine) => engine.ring.view() !== undefined) ?? expect.fail('no leader');
}

async function sendAdmin(cluster: TestCluster, request: AdminRequest): Promise<AdminResponse> {
  let result: AdminResponse | undefined;
  cluster.engines[0]?.admin(request, (response) => {
    result = response;
  });
  await cluster.until('a response', () => result !== undefined);
  return result ?? expect.fail('no response');
}

async function replace(cluster: TestCluster, i: number, more: Partial<EngineConfig>): Promise<void> {
  await cluster.stop(i);
  cluster.start(i, more);
  await cluster.run(60);
}

/** Starts three nodes of the old release and creates a link. */
async function oldCluster(levelSoakMs = soakMs): Promise<TestCluster> {
  const cluster = await formedCluster(3, { ...old, levelSoakMs });
  await write(cluster, leaderOf(cluster), create('kept', 'https://example.org/'));
  return cluster;
}

describe('the feature level of a cluster', () => {
  it('is the newest level if the cluster is new, and all shards use that level', async () => {
    const cluster = await formedCluster(3);
    await cluster.until('all shards reach the expected level', () =>
      shardLevels(cluster).every((level) => level === newestLevel),
    );
    expect(levelsOf(cluster)).toEqual(Array(3).fill(newestLevel));
  });

  it('is applied to the shards immediately, even if the collection interval for expired links is long', async () => {
    const cluster = await formedCluster(3, { collectTicks: 864_000 });
    await cluster.until('all shards reach the expected level', () =>
      shardLevels(cluster).every((level) => level === newestLevel),
    );
  });

  it('rises only after all nodes have supported a higher level for the soak time', async () => {
    const cluster = await oldCluster();
    for (const i of [0, 1]) await replace(cluster, i, { supportedLevel: newestLevel, levelSoakMs: soakMs });
    await cluster.run(200);
    expect(levelsOf(cluster)).toEqual(Array(3).fill(minimumLevel));
    await replace(cluster, 2, { supportedLevel: newestLevel, levelSoakMs: soakMs });
    await cluster.until('the higher level', () => levelsOf(cluster).every((level) => level === newestLevel));
    await cluster.until('all shards reach the expected level', () =>
      shardLevels(cluster).every((level) => level === newestLevel),
    );
    expect(await read(cluster, leaderOf(cluster), 'kept')).toMatchObject({ kind: 'link' });
    const raised = leaderOf(cluster)
      .ring.view()
      ?.state.events.findLast(({ kind }: ClusterEvent) => kind === 'levelRaised');
    expect(raised?.reason).toMatch(/^to 13: all nodes have supported it for \d+ ms$/);
  });

  it('is raised only on request once an operator controls the cluster', async () => {
    const cluster = await oldCluster(0);
    expect(await sendAdmin(cluster, { type: 'takeOperatorEpoch' })).toMatchObject({ type: 'operatorEpoch' });
    for (const i of [0, 1, 2]) await replace(cluster, i, { supportedLevel: newestLevel, levelSoakMs: 0 });
    await cluster.run(200);
    expect(levelsOf(cluster)).toEqual(Array(3).fill(minimumLevel));
    expect(await sendAdmin(cluster, { type: 'raiseLevel', to: newestLevel })).toEqual({ type: 'accepted' });
    await cluster.until('the higher level', () => levelsOf(cluster).every((level) => level === newestLevel));
  });

  it('is not raised while a node does not support the new level, and the error names that node', async () => {
    const cluster = await oldCluster();
    for (const i of [0, 1]) await replace(cluster, i, { supportedLevel: newestLevel, levelSoakMs: soakMs });
    const response = await sendAdmin(cluster, { type: 'raiseLevel', to: newestLevel });
    expect(response).toEqual({
      type: 'refused',
      message: 'level 13 requires release 0.12 or later on every node that is not OUT; waiting for: n2 (level 12)',
    });
    expect(await sendAdmin(cluster, { type: 'raiseLevel', to: newestLevel + 1 })).toMatchObject({ type: 'refused' });
  });

  it('is not raised while a node is unresponsive, and the request fails with a retryable error', async () => {
    const cluster = await oldCluster(60_000);
    for (const i of [0, 1, 2]) await replace(cluster, i, { supportedLevel: newestLevel, levelSoakMs: 60_000 });
    const offline = cluster.engines[2]?.nodeId ?? expect.fail('no node');
    await cluster.stop(2);
    for (const engine of cluster.engines.slice(0, 2)) engine.onDisconnect(offline);
    await cluster.run(60);
    expect(await sendAdmin(cluster, { type: 'raiseLevel', to: newestLevel })).toEqual({
      type: 'unavailable',
      message:
        'level 13 requires release 0.12 or later on every node that is not OUT; waiting for: n2 (not responding)',
    });
    await cluster.stop(1);
    await cluster.run(60);
    expect(await sendAdmin(cluster, { type: 'raiseLevel', to: newestLevel })).toEqual({
      type: 'unavailable',
      message: 'the meta group has no leader at the moment; try again',
    });
  });

  it('prevents a node that supports only a lower level from joining, and the node reports the reason', async () => {
    const cluster = await formedCluster(3);
    await cluster.until('the newest level', () => levelsOf(cluster).every((level) => level === newestLevel));
    const late = cluster.start(3, old);
    await cluster.run(60);
    expect(late.volume.clusterId).toBeUndefined();
    expect(late.health().waitingFor).toContain(
      `the cluster is at feature level ${newestLevel}, but this node supports only level ${minimumLevel}`,
    );
  });
});

describe('a new cluster', () => {
  it('has its feature level in the first map that any node sees', async () => {
    const cluster = new TestCluster(3, { levelSoakMs: dayMs });
    const seen = new Set<number>();
    for (const engine of cluster.engines) engine.onMap((map) => seen.add(levelOf(map)));
    await cluster.until('readiness', () => cluster.engines.every((engine) => engine.health().ready));
    expect(seen).toEqual(new Set([newestLevel]));
    expect(new Set(shardLevels(cluster))).toEqual(new Set([newestLevel]));
  });

  it('reaches its feature level although an initial node fails during formation', async () => {
    const cluster = new TestCluster(3, { levelSoakMs: dayMs });
    await cluster.until('the first map', () => cluster.engines.some(({ volume }) => volume.map !== undefined));
    await cluster.stop(2);
    const survivors = cluster.engines.slice(0, 2);
    await cluster.until('readiness', () => survivors.every((engine) => engine.health().ready));
    expect(levelsOf(cluster).slice(0, 2)).toEqual([newestLevel, newestLevel]);
  });
});

describe('a new cluster with initial nodes of an earlier release', () => {
  const previous = minimumLevel;

  it('stops at the level that all of them support', async () => {
    const cluster = new TestCluster(3, { levelSoakMs: dayMs });
    await cluster.stop(2);
    cluster.start(2, { supportedLevel: previous });
    await cluster.until('the common level', () => levelsOf(cluster).every((level) => level === previous));
    await cluster.run(50);
    expect(levelsOf(cluster)).toEqual([previous, previous, previous]);
  });
});

describe('a log entry that raises the feature level', () => {
  const late = {
    id: 'late',
    name: 'late',
    zone: '',
    weight: 100,
    addresses: { peer: 'late:1', redirect: '', api: '', grpc: '' },
  };
  const join: MetaCommand = { type: 'putNode', node: late, supportedLevel: minimumLevel };

  /** Proposes a command to the meta group. Returns an array that collects the responses. */
  function propose(leader: Engine, command: MetaCommand): readonly ForwardStatus[] {
    const responses: ForwardStatus[] = [];
    const payload = encodeJson([command]);
    leader.submit({ kind: 'write', shard: metaShardId, payload, timeoutMs: 20_000 }, (status) =>
      responses.push(status),
    );
    return responses;
  }

  /** Returns the levels to which the entries in the meta group's log raise the cluster. */
  function raisesIn(leader: Engine): readonly number[] {
    const log = leader.replicas.byShard.get(metaShardId)?.log ?? expect.fail('no meta group');
    const entries = log.entries(log.firstIndex(), log.lastIndex() + 1, Number.MAX_SAFE_INTEGER);
    if (typeof entries === 'string') return expect.fail(entries);
    return entries
      .filter(({ type, data }) => type === 'normal' && data.length > 0)
      .flatMap(({ data }) => (decodeJson(data) as { readonly commands: readonly MetaCommand[] }).commands)
      .flatMap((command) => (command.type === 'raiseLevel' ? [command.to] : []));
  }

  async function leaderOfOldCluster(): Promise<{ cluster: TestCluster; leader: Engine; raise: MetaCommand }> {
    const cluster = await oldCluster();
    const leader = leaderOf(cluster);
    const map = leader.volume.map ?? expect.fail('no map');
    return { cluster, leader, raise: { type: 'raiseLevel', to: newestLevel, members: levelMembers(map) } };
  }

  it('is not written while a node is being added to the cluster map', async () => {
    const { cluster, leader, raise } = await leaderOfOldCluster();
    cluster.network.cut(leader.nodeId);
    const joined = propose(leader, join);
    await cluster.pass(10);
    const raised = propose(leader, raise);
    await cluster.pass(10);
    cluster.network.heal(leader.nodeId);
    await cluster.until('both responses', () => joined.length > 0 && raised.length > 0);
    expect([joined, raised]).toEqual([['ok'], ['unavailable']]);
    expect(raisesIn(leader)).toEqual([minimumLevel]);
  });

  it('is not batched with another command', async () => {
    const { cluster, leader, raise } = await leaderOfOldCluster();
    const [joined, raised] = [propose(leader, join), propose(leader, raise)];
    await cluster.until('both responses', () => joined.length > 0 && raised.length > 0);
    expect([joined, raised]).toEqual([['ok'], ['unavailable']]);
    expect(raisesIn(leader)).toEqual([minimumLevel]);
  });

  it('is not written for a level that this release does not support', async () => {
    const { cluster, leader, raise } = await leaderOfOldCluster();
    const raised = propose(leader, { ...raise, to: newestLevel + 1 } as MetaCommand);
    await cluster.until('a response', () => raised.length > 0);
    expect(raised).toEqual(['refused']);
    expect(raisesIn(leader)).toEqual([minimumLevel]);
  });
});
