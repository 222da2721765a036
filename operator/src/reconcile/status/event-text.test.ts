// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, test } from 'vitest';
import { storedCluster } from '../../crd/read-cluster.ts';
import { version } from '../../plan/testing/examples.ts';
import { Scene } from '../testing/scene.ts';
import { eventOf, stepText } from './event-text.ts';

test('the events of a new cluster do not suggest a fault', async () => {
  const scene = new Scene();
  await scene.want({});
  await scene.settle();
  expect(scene.operator.reported).toContain('the cluster is new');
  expect(scene.operator.reported.filter((text) => /differ|missing|fail|wrong|not as/.test(text))).toEqual([]);
});

test('pods on machines without a zone are annotated without an event', async () => {
  const scene = new Scene();
  await scene.want({ scheduling: { zoneLabel: 'example.com/missing' } });
  expect((await scene.settle()).status).toMatchObject({ readyReplicas: 3 });
  expect(scene.operator.reported.filter((text) => text.includes('zone'))).toEqual([]);
  await scene.want({ scheduling: { zoneLabel: 'example.com/missing' }, fencedNodes: ['links-1'] });
  await scene.round();
  await scene.round();
  expect(scene.operator.reported).toContain('it is listed in spec.fencedNodes');
});

test('sizes are printed with units', () => {
  expect(stepText({ kind: 'growClaim', claim: 'data-links-0', bytes: 2 ** 30 })).toBe('growClaim data-links-0 1Gi');
});

test.each([
  [{ kind: 'annotatePod', pod: 'links-0', version, zone: '-', isFenced: false }, 'Annotated pod links-0'],
  [{ kind: 'applyObject', object: 'Service links-api' }, 'Applied Service links-api'],
  [{ kind: 'transferLeadership', shard: 0, toNodeId: 'n1' }, 'Moved the leadership of the meta group to node links-1'],
  [{ kind: 'markNodeOut', nodeId: 'gone' }, 'Marked node gone OUT'],
] as const)('an event describes its action in a complete sentence: %j', (action, done) => {
  const cluster = storedCluster({ status: { nodes: [{ id: 'n1', pod: 'links-1', state: 'ALIVE' }] } });
  const step = { action, reason: 'it is due' };
  expect(eventOf(cluster, step, undefined).note).toBe(`${done}, because it is due.`);
  expect(eventOf(cluster, step, 'could not do it: forbidden').note).toBe('Could not do it: forbidden.');
});
