// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test } from 'vitest';
import { CoreClient } from '../../testing/controllers/core-client.ts';
import { nodes } from '../../testing/kinds/infrastructure.ts';
import { pods } from '../../testing/kinds/workloads.ts';
import { Scene } from './testing/scene.ts';

const unlabelled = { 'node-1': undefined, 'node-2': undefined, 'node-3': undefined };

test.each([
  ['if no machine has a zone label', unlabelled],
  ['if only one machine has a zone label', { ...unlabelled, 'node-2': 'a' }],
  ['if one machine has no zone label', { 'node-1': 'a', 'node-2': undefined, 'node-3': 'a' }],
  ['if all machines are in the same zone', { 'node-1': 'a', 'node-2': 'a', 'node-3': 'a' }],
])('three pods are spread over three machines %s', async (_title, zones) => {
  const scene = new Scene(1, { nodes: zones });
  await scene.want({});
  const { status } = await scene.settle();
  const { items } = await scene.kubectl.list(pods, {}, new AbortController().signal);
  expect(new Set(items.map((pod) => (pod as { spec?: { nodeName?: string } }).spec?.nodeName)).size).toBe(3);
  expect(status?.conditions).toContainEqual(expect.objectContaining({ type: 'PodsSpread', status: 'True' }));
});

test('the PodsSpread condition names the pods that share a machine', async () => {
  const scene = new Scene(1, { nodes: { 'node-1': undefined, 'node-2': undefined } });
  await scene.want({});
  const { status } = await scene.settle();
  const condition = status?.conditions?.find(({ type }) => type === 'PodsSpread');
  expect(condition).toMatchObject({ status: 'False', reason: 'MachineShared' });
  expect(condition?.message).toMatch(/^links-\d and links-\d run on machine node-\d/);
});

test('a pod\'s zone annotation is "-" until its machine has a zone label', async () => {
  const scene = new Scene(1, { nodes: unlabelled });
  await scene.want({});
  await scene.settle();
  const reported = async (): Promise<unknown[]> => {
    const { items } = await scene.kubectl.list(pods, {}, new AbortController().signal);
    return items.map(({ metadata }) => metadata.annotations?.['shortlink.dev/zone']);
  };
  expect(await reported()).toEqual(['-', '-', '-']);
  const client = new CoreClient(scene.double.core, 'test');
  for (const node of client.list(nodes)) {
    const labels = { ...node.metadata.labels, 'topology.kubernetes.io/zone': 'a' };
    client.update(nodes, { ...node, metadata: { ...node.metadata, labels } });
  }
  await scene.settle();
  expect(await reported()).toEqual(['a', 'a', 'a']);
});

test('a cluster that lost a machine reports Recovering, not Scaling', { tags: ['slow'] }, async () => {
  const scene = new Scene();
  await scene.want({});
  await scene.settle();
  scene.double.setMachine('node-1', 'off');
  for (let i = 0; i < 60; i++) await scene.round();
  const { status } = await scene.cluster();
  const state = (type: string) => status?.conditions?.find((one) => one.type === type);
  expect(state('Progressing')).toMatchObject({ status: 'True', reason: 'Recovering' });
  expect(state('Scaling')).toMatchObject({ status: 'False' });
  expect(status?.plan?.waitingFor).toContain('machine node-1 of pod links-');
});
