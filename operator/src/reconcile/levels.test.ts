// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { PluginRig } from '../cli/testing/plugin-rig.ts';
import { Scene } from './testing/scene.ts';

const hourMs = 60 * 60_000;
const old = 'shortlink/node:0.1.0';
const next = 'shortlink/node:0.2.0';

/** Creates a cluster of release 0.1. */
async function released(): Promise<Scene> {
  const scene = new Scene();
  scene.nodes.oldImages.set(old, 1);
  await scene.want({ image: old });
  const { status } = await scene.settle();
  expect(status?.level).toBeUndefined();
  return scene;
}

describe('the feature level after an upgrade', () => {
  it(
    'is raised after a day, and the cluster does not report Progressing during that day',
    { tags: ['slow'] },
    async () => {
      const scene = await released();
      await scene.want({ image: next });
      const { status } = await scene.settle();
      const message = 'Level 2 will be enabled when all nodes have supported it for a day: 0 hours so far.';
      expect(status?.level).toEqual({ current: 1, possible: 2, message });
      expect(status?.conditions).toContainEqual(expect.objectContaining({ type: 'Progressing', status: 'False' }));
      expect((await new PluginRig(scene).run('status')).out).toMatch(
        /^level +1\. Level 2 will be enabled when all nodes/m,
      );
      await scene.double.run(24 * hourMs, hourMs);
      expect((await scene.settle()).status?.level).toEqual({ current: 2, possible: 2 });
      expect(scene.operator.reported).toContain('all nodes have supported it for a day');
    },
  );

  it('stays at spec.level, so a rollback remains possible', { tags: ['slow'] }, async () => {
    const scene = await released();
    await scene.want({ image: next, level: 1 });
    await scene.settle();
    await scene.double.run(48 * hourMs, hourMs);
    expect((await scene.settle()).status?.level).toMatchObject({ current: 1, possible: 2 });
    await scene.want({ image: old });
    expect((await scene.settle()).status).toMatchObject({ readyReplicas: 3 });
    await scene.want({ image: next, level: 2 });
    expect((await scene.settle()).status?.level).toEqual({ current: 2, possible: 2 });
  });
});

it(
  'if the image tag has no version, pods get TLS ports once the feature level is too high for release 0.1',
  { tags: ['slow'] },
  async () => {
    const scene = await released();
    const lacksPorts = async () => JSON.stringify((await scene.settle()).status).includes('no ports for TLS');
    await scene.want({ image: 'shortlink/node:dev' });
    expect(await lacksPorts()).toBe(true);
    await scene.want({ level: 2 });
    expect(await lacksPorts()).toBe(false);
  },
);
