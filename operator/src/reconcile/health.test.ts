// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { Scene } from './testing/scene.ts';

it('a superseded cluster is degraded, with one event, until the nodes stop reporting it', async () => {
  const scene = new Scene();
  await scene.want({});
  await scene.settle();
  scene.nodes.problems = [{ reason: 'Superseded', message: 'replaced', nodes: ['links-0'] }];
  for (let i = 0; i < 3; i++) await scene.round();
  expect((await scene.cluster()).status).toMatchObject({ summary: 'Degraded: superseded', problems: ['Superseded'] });
  expect(scene.operator.reported.filter((reason) => reason === 'Superseded')).toHaveLength(1);
  scene.nodes.problems = [];
  await scene.round();
  const { status } = await scene.cluster();
  expect([status?.summary, status?.problems]).toEqual(['Healthy', undefined]);
});
