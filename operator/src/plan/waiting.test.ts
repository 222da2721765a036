// SPDX-License-Identifier: Apache-2.0
// The states in which the planner must wait or do nothing.
import { describe, expect, test } from 'vitest';
import { isDispensable } from './disruption-check.ts';
import type { Intent } from './intent.ts';
import { awaitReplacedNodes } from './leaving-nodes.ts';
import type { ClaimState, ClusterNode, ClusterState, Observed } from './observed.ts';
import { actions, claim, node, observe, plan, pod, shard, version } from './testing/examples.ts';

const statefulSet = { ...version, replicas: 3, isObserved: true, claimBytes: 1000, createdMs: 0 };
const unobserved = { statefulSet: { ...statefulSet, isObserved: false } };
const silent = { clusterState: undefined };
const upgrade = { templateHash: 'next' };
const drain = { replicas: 4, drainedPods: ['links-3'] };
const claims = (...more: ClaimState[]) => ({ claims: [claim(0), claim(1), claim(2), ...more] });
const nodes = (...more: ClusterNode[]) => ({ nodes: [node(0), node(1), node(2), ...more] });
const learner = { nodeId: 'n3', isLearner: true, lagEntries: 0 };
const moving = {
  statefulSet: { ...statefulSet, replicas: 4, claimClass: 'fast' },
  ...claims(claim(3, { targetClass: 'fast' })),
};
const move = { replicas: 4, storageClass: 'fast' };
const quorumLoss = { shards: [0], unavailablePods: [], lostVolumes: [], volumesToKeep: [], unconfirmedVolumes: [] };
const cache = { name: 'pages', sizeBytes: 1000, database: undefined };

test.each<[string, Observed, Partial<Intent>]>([
  ['the StatefulSet controller to process the latest spec', observe(3, unobserved), upgrade],
  [
    'pod links-2 to be created (quota)',
    observe(3, { pods: [pod(0), pod(1)], rejectedPods: new Map([['links-2', 'quota']]) }),
    {},
  ],
  ['pod links-3 to join the cluster', observe(4, claims(claim(3, { nodeId: undefined })), nodes()), { replicas: 4 }],
  [
    'the learner of',
    observe(3, {}, { shards: [{ ...shard(1, 'n0'), replicas: [...shard(1, 'n0').replicas, learner] }] }),
    upgrade,
  ],
  [
    'node links-9 (n9) to be drained, before node links-3 is drained',
    observe(4, {}, nodes(node(3), node(9, { isDraining: true }))),
    {},
  ],
  ['a node to accept the command to drain links-3', observe(4, silent), drain],
  ['node links-3 to hand over', observe(4, {}, nodes(node(3, { isDraining: true }))), drain],
  ['so that the node on its volume can be identified', observe(4, claims()), drain],
  ['a node to report the cluster state', observe(4, silent), {}],
  [
    'a node to report the cluster state, before volume',
    observe(4, { ...moving, ...silent }),
    { ...move, hasObjectStore: true },
  ],
  ['node links-3 to hand over', observe(4, moving, nodes(node(3, { isDraining: true }))), move],
  ['a node to accept the upload command', observe(3, silent), { uploadReason: 'requested' }],
  [
    'links-2 to be ready (ErrImagePull)',
    observe(3, { pods: [pod(2, { isReady: false, problem: 'ErrImagePull' })] }),
    {},
  ],
  ['quorum to be restored', observe(3, { ...silent, quorumLoss }), {}],
  ['pod links-2 to terminate', observe(3, { pods: [pod(0), pod(1), pod(2, { isDeleting: true })] }), {}],
  ['before pod links-3 is removed', observe(4, {}, { ...nodes(), shards: [shard(0, undefined)] }), {}],
])('waits for "%s"', (text, observed, intent) => {
  const planned = plan(observed, intent);
  expect([actions(planned), planned.waitingFor]).toEqual([[], expect.stringContaining(text)]);
});

test.each<[string, Observed, Partial<Intent>]>([
  ['a drained pod is beyond spec.replicas', observe(3, silent), { drainedPods: ['links-7'] }],
  ['a node that is down has no pod name', observe(3, {}, nodes(node(3, { name: 'other', liveness: 'down' }))), {}],
  [
    'a removed node has a volume, but the StatefulSet may still grow',
    observe(3, { ...unobserved, ...claims(claim(3)) }),
    {},
  ],
  [
    'a claim is unused, but the StatefulSet may still grow',
    observe(3, { ...unobserved, ...claims(claim(3, { hadVolume: false, nodeId: undefined })) }),
    {},
  ],
  ['the chunks of a node without a pod fit nowhere', observe(3, {}, nodes(node(3, { chunkBytes: 1e6 }))), {}],
  ['spec.bootstrap changes after the cluster has formed', observe(3), { rebuildArguments: ['--backup'] }],
  [
    'a pod without a zone is not scheduled',
    observe(1, { kubeNodes: [], pods: [pod(0, { kubeNode: undefined, zone: undefined })] }),
    { replicas: 1 },
  ],
  ['the claims do not record a new storage class yet', observe(3), { storageClass: 'fast' }],
  ['the template is rejected', observe(3), { ...upgrade, claimDeclaration: 'new', templateRejection: 'too old' }],
])('does nothing if %s', (_, observed, intent) => {
  expect(plan(observed, intent)).toMatchObject({ steps: [], waitingFor: undefined, unfinished: [] });
});

test.each<[string, Observed, Partial<Intent>?]>([
  ['the cluster is new', observe(0, silent)],
  ['the cluster had 3 pods', observe(0, { ...silent, ...claims() })],
  ['the cluster needs it', observe(0, { statefulSet: undefined, outdatedObjects: ['Service links'] })],
  ['the node configuration has changed', observe(3, { outdatedObjects: ['ConfigMap links'] })],
  ['only the evictions that the shards can tolerate', observe(3, { outdatedObjects: ['PodDisruptionBudget links'] })],
  [
    'must have the new storage class',
    observe(3, { claims: [claim(0, { targetClass: 'fast' })] }),
    { storageClass: 'fast' },
  ],
])('explains a step with "%s"', (reason, observed, intent = {}) => {
  expect(plan(observed, intent).steps[0]?.reason).toContain(reason);
});

test('a suspension only stops the pods', () => {
  const planned = plan(observe(3), { ...upgrade, isSuspended: true });
  expect([actions(planned), planned.unfinished]).toEqual([['setReplicas 0'], ['Suspending']]);
});

test('new claim metadata reaches the claims before the template', () => {
  const planned = plan(observe(3, { outdatedMetadata: ['claim'] }), { claimDeclaration: 'new' });
  expect(actions(planned)).toEqual(['updateMetadata claim']);
});

test('a cache that the spec does not list is deleted', () => {
  expect(actions(plan(observe(3, {}, { caches: [cache] }), { caches: [] }))).toEqual(['deleteCache pages']);
});

test('a cluster whose volumes have no nodes yet is being created', () => {
  expect(plan(observe(3, { ...silent, pods: [], claims: [] })).progress).toBe('Creating');
  expect(plan(observe(3, { ...silent, quorumLoss, claims: [] })).progress).toBe('Recovering');
});

test('an unready newcomer is dispensable, and a healthy cluster awaits no handover', () => {
  expect(isDispensable(observe(3), pod(0, { isReady: false, isNewcomer: true }))).toBe(true);
  expect(awaitReplacedNodes(observe(3))).toEqual({ steps: [] });
});

describe('a rolling update', () => {
  test('restarts a single node without a leadership transfer', () => {
    const observed = observe(1, {}, { shards: [shard(0, 'n0', [0])] });
    expect(actions(plan(observed, { ...upgrade, replicas: 1 }))).toEqual(['holdNode n0', 'deletePod links-0']);
  });

  test('restarts a single node that does not respond', () => {
    expect(actions(plan(observe(1, silent), { ...upgrade, replicas: 1 }))).toEqual(['deletePod links-0']);
  });

  test('starts with an unready pod', () => {
    const pods = [pod(0, { isReady: false }), pod(1), pod(2)];
    expect(actions(plan(observe(3, { pods }), upgrade))).toContain('deletePod links-0');
  });

  test('ignores a broken connection between updated nodes without replicas', () => {
    const pods = [pod(0), pod(1), pod(2, { templateHash: 'old' }), pod(3), pod(4)];
    const all = nodes(node(3, { disconnectedFrom: ['n4'] }), node(4, { disconnectedFrom: ['n3'] }));
    expect(actions(plan(observe(5, { pods }, all), { replicas: 5 }))).toContain('deletePod links-2');
  });

  test('starts with the node that has lost the most connections', () => {
    const lost = { disconnectedFrom: ['n3'] };
    const all = [node(0, lost), node(1, lost), node(2), node(3, { disconnectedFrom: ['n0', 'n1'] }), node(4)];
    expect(actions(plan(observe(5, {}, { nodes: all }), { ...upgrade, replicas: 5 }))).toContain('deletePod links-3');
  });

  test('takes another disconnected node if the first cannot stop', () => {
    const links = [['n1'], ['n0'], ['n3', 'n4'], ['n2'], ['n2']];
    const all = links.map((disconnectedFrom, ordinal) => node(ordinal, { disconnectedFrom }));
    expect(actions(plan(observe(5, {}, { nodes: all }), { ...upgrade, replicas: 5 }))).toContain('deletePod links-4');
  });
});

describe('regions', () => {
  const all = ['east', 'west'].map((name) => ({ name, ...nodes(), lagMs: 0 }));
  const regions = { own: 'west', homes: ['east'], readers: 1, all, shards: [], homeSize: 3 };
  const inRegion = (change: Partial<ClusterState> = {}): Observed => observe(3, {}, { regions, ...change });
  const homes = (...names: string[]) => ({ regions: { homes: names, readers: 1 } });
  const leave = { leaves: true };

  test.each<[string, Observed, Partial<Intent>, string?]>([
    ['the homes are applied', inRegion(), homes('east')],
    ['a new home has too few nodes', inRegion(), homes('north')],
    ['a shard is being split', inRegion({ isResharding: true }), homes('west'), 'split or merge to finish'],
    ['the region has left', observe(3, { detachment: { kind: 'removed' } }), leave],
    ['the region is disconnected', observe(3, silent), leave, 'a connection to the first region'],
    ['the region is a home', inRegion({ regions: { ...regions, own: 'east' } }), leave, 'east to be removed'],
    ['the region still has a shard', inRegion(), leave, 'to move to its new home'],
    ['its nodes are draining', inRegion({ shards: [], nodes: [node(0, { isDraining: true })] }), leave, 'to hand over'],
  ])('takes no step if %s', (_, observed, intent, text) => {
    const { steps, waitingFor } = plan(observed, intent);
    expect([steps, waitingFor]).toEqual([[], text && expect.stringContaining(text)]);
  });

  test('otherwise applies the homes, or removes the nodes', () => {
    expect(actions(plan(inRegion(), homes('west')))).toEqual(['setRegions 1']);
    expect(actions(plan(inRegion({ shards: [] }), leave))).toEqual(['removeNode n0', 'removeNode n1', 'removeNode n2']);
  });
});
