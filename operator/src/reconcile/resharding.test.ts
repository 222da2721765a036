// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { beforeEach, describe, expect, it } from 'vitest';
import { PluginRig } from '../cli/testing/plugin-rig.ts';
import { nodeOptionValues } from '../crd/node-option-values.ts';
import { Scene } from './testing/scene.ts';

const split = { kind: 'split', shard: 1, force: false } as const;
let scene: Scene;

beforeEach(async () => {
  scene = new Scene();
  await scene.want({ replicas: 4 });
  await scene.settle();
});

async function rounds(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await scene.round();
}

describe('the operator during a split', () => {
  it('reports ranges, load and progress, and does not repeat events after an operator restart', async () => {
    scene.nodes.resharding.begin(split);
    await rounds(2);
    const { status } = await scene.cluster();
    expect(status?.shards?.[0]).toMatchObject({ id: 1, range: '["1", "2")', size: '120Mi', writes: 1200 });
    expect(status?.resharding).toMatchObject({ operation: 'split of shard 1', phase: 'copying', percent: 40 });
    expect(scene.operator.reported.filter((text) => text.startsWith('Resharding'))).toEqual(['ReshardingStarted']);
    scene.replaceOperator();
    scene.nodes.resharding.end('completed');
    expect((await scene.settle()).status?.resharding).toEqual({ lastEventID: 2 });
    expect(scene.operator.reported).toEqual(['ReshardingCompleted']);
  });

  it('reports the node that the split is waiting for', async () => {
    const { resharding } = scene.nodes;
    resharding.begin(split);
    const waitingFor = 'node links-2 (DOWN)';
    resharding.running &&= { ...resharding.running, waitingFor };
    await rounds(2);
    expect((await scene.cluster()).status?.resharding).toMatchObject({ waitingFor });
    expect((await new PluginRig(scene).run('status')).out).toContain(`40 %, waiting for ${waitingFor}`);
  });

  it.each([
    ['a rolling update', { image: 'shortlink/node:next' }],
    ['a scale-down', { replicas: 3 }],
  ])('delays %s until the split has ended', async (_name, change) => {
    scene.nodes.resharding.begin(split);
    await scene.want(change);
    await rounds(12);
    expect((await scene.cluster()).status?.plan?.waitingFor).toContain('the running split or merge to finish');
    const states = scene.nodes.model.nodes.map(({ isHeld, isDraining, liveness }) => ({
      isHeld,
      isDraining,
      liveness,
    }));
    expect(states).toEqual(Array.from({ length: 4 }, () => ({ isHeld: false, isDraining: false, liveness: 'alive' })));
    scene.nodes.resharding.end('completed');
    expect((await scene.settle()).status).toMatchObject(change);
  });
});

it('passes spec.balancing to the nodes', async () => {
  await scene.want({ balancing: { splits: 'Auto', splitSize: '1Gi', window: '1m' } });
  expect(nodeOptionValues(await scene.cluster())).toMatchObject({
    'balancing.splits': 'auto',
    'balancing.splitSizeBytes': 2 ** 30,
    'balancing.windowMs': 60_000,
  });
});

describe('kubectl shortlink shard', () => {
  it('starts a split, shows its progress, rejects a concurrent merge, and cancels the split', async () => {
    const rig = new PluginRig(scene);
    expect(await rig.run('shard split 1 --at m --force')).toMatchObject({ exitCode: 0 });
    expect(scene.nodes.resharding.requests).toEqual([{ ...split, at: Uint8Array.of(0x6d), force: true }]);
    const { out } = await rig.run('shard list');
    expect(out).toMatch(/^1 +\["1", "2"\) +links-\d +120 MiB +1234 .*"hot" \(50 %\)$/m);
    expect(out).toContain('split of shard 1: copying, 40 %');
    expect((await rig.run('shard merge 2 3')).err).toContain('is still running');
    expect(await rig.run('shard cancel')).toMatchObject({ exitCode: 0 });
    expect((await rig.run('shard cancel')).err).toContain('no split or merge is running');
  });

  it.each([
    ['completed', 0],
    ['abandoned', 1],
  ] as const)('with --wait, sets the exit code from the outcome of the merge: %s', async (kind, exitCode) => {
    const { nodes } = scene;
    const reshard = nodes.reshard.bind(nodes);
    nodes.reshard = async (...args) => reshard(...args).finally(() => nodes.resharding.end(kind));
    expect(await new PluginRig(scene).run('shard merge 1 2 --wait')).toMatchObject({ exitCode });
  });

  it.each(['split x', 'split 0', 'split 1 --at m --streams', 'split 1 --at-hex 0xf', 'merge 1'])(
    'rejects "%s" without contacting the cluster',
    async (line) => {
      const rig = new PluginRig(scene);
      expect(await rig.run(`shard ${line}`)).toMatchObject({ exitCode: 2 });
      expect(rig.targets).toEqual([]);
    },
  );
});
