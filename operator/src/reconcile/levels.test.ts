// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { PluginRig } from '../cli/testing/plugin-rig.ts';
import { Scene } from './testing/scene.ts';

const hourMs = 60 * 60_000;
const old = 'shortlink/node:0.11.0';
const next = 'shortlink/node:0.12.0';

/** Creates a cluster of release 0.11. */
async function released(): Promise<Scene> {
  const scene = new Scene();
  scene.nodes.oldImages.set(old, { version: '0.11.0', level: 12 });
  await scene.want({ image: old });
  const { status } = await scene.settle();
  expect(status?.level).toEqual({ current: 12, possible: 12 });
  return scene;
}

it("the status says while nodes are older than the operator's release", { tags: ['integration'] }, async () => {
  const scene = await released();
  const condition = async () => (await scene.settle()).status?.conditions?.find(({ type }) => type === 'NodesCurrent');
  expect(await condition()).toMatchObject({
    status: 'False',
    reason: 'Outdated',
    message: expect.stringMatching(/links-0 \(0\.11\.0\).*spec\.image/),
  });
  await scene.want({ image: next });
  expect(await condition()).toMatchObject({ status: 'True', reason: 'Current' });
});

describe('the feature level after an upgrade', () => {
  it(
    'is raised after a day, and the cluster does not report Progressing during that day',
    { tags: ['slow'] },
    async () => {
      const scene = await released();
      await scene.want({ image: next });
      const { status } = await scene.settle();
      const message = 'Level 13 will be enabled when all nodes have supported it for a day: 0 hours so far.';
      expect(status?.level).toEqual({ current: 12, possible: 13, message });
      expect(status?.conditions).toContainEqual(expect.objectContaining({ type: 'Progressing', status: 'False' }));
      expect((await new PluginRig(scene).run('status')).out).toMatch(
        /^level +12\. Level 13 will be enabled when all nodes/m,
      );
      await scene.double.run(24 * hourMs, hourMs);
      expect((await scene.settle()).status?.level).toEqual({ current: 13, possible: 13 });
      expect(scene.operator.reported).toContain('all nodes have supported it for a day');
    },
  );

  it('stays at spec.level, so a rollback remains possible', { tags: ['slow'] }, async () => {
    const scene = await released();
    await scene.want({ image: next, level: 12 });
    await scene.settle();
    await scene.double.run(48 * hourMs, hourMs);
    expect((await scene.settle()).status?.level).toMatchObject({ current: 12, possible: 13 });
    await scene.want({ image: old });
    expect((await scene.settle()).status).toMatchObject({ readyReplicas: 3 });
    await scene.want({ image: next, level: 13 });
    expect((await scene.settle()).status?.level).toEqual({ current: 13, possible: 13 });
  });
});
