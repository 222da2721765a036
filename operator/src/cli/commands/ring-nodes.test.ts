// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { beforeEach, expect, it } from 'vitest';
import { clusters } from '../../reconcile/kube/watched.ts';
import { Scene } from '../../reconcile/testing/scene.ts';
import { PluginRig } from '../testing/plugin-rig.ts';

let scene: Scene;
let rig: PluginRig;

beforeEach(async () => {
  scene = new Scene();
  rig = new PluginRig(scene);
  await scene.want({ replicas: 4 });
  await scene.settle();
});

const member = (name: string) =>
  defined(
    scene.nodes.model.nodes.find((node) => node.name === name),
    name,
  );

it('ring hold, ring release and ring hasten act on a DOWN node without changing the operator epoch', async () => {
  const { operatorEpoch } = JSON.parse((await rig.run('ring -o json')).out) as { operatorEpoch: number };
  const node = member('links-3');
  node.liveness = 'down';
  expect(await rig.run('ring hold links-3 --for 2h')).toMatchObject({ exitCode: 0, err: '' });
  expect((await rig.run('ring links')).out).toMatch(/^links-3 .* DOWN \(held\)/m);
  expect(await rig.run('ring release 3')).toMatchObject({ exitCode: 0, out: 'links-3 is not on hold' });
  expect(node.isHeld).toBe(false);
  expect(await rig.run(`ring hasten ${node.id}`)).toMatchObject({ exitCode: 0, out: 'links-3 is OUT' });
  expect(JSON.parse((await rig.run('ring -o json')).out)).toMatchObject({ operatorEpoch });
  expect((await rig.run('ring')).out).toMatch(/^links-3 .* OUT/m);
  expect((await rig.run('ring hold links-3')).err).toContain('already OUT');
});

it.each([
  ['ring hold links-1', 'the operator would release the hold'],
  ['ring hasten links-1', 'kubectl shortlink drain links-1'],
  ['ring hasten links-9', 'links has no node links-9'],
  ['ring hold links-1 --for 25h', '--for'],
])('the command "%s" is rejected', async (line, why) => {
  const { exitCode, err } = await rig.run(line);
  expect(exitCode).not.toBe(0);
  expect(err).toContain(why);
  expect(member('links-1')).toMatchObject({ isHeld: false, liveness: 'alive' });
});

it("if there are several clusters, each command's error explains how to select one", async () => {
  const { apiVersion, kind, spec } = await scene.cluster();
  const drill = { apiVersion, kind, metadata: { name: 'drill', namespace: 'default' }, spec };
  await scene.kubectl.create(clusters, drill, new AbortController().signal);
  expect((await rig.run('shard list')).err).toContain('specify one of drill, links with --cluster');
  expect((await rig.run('ring')).err).toContain('specify one of drill, links as an argument');
});
