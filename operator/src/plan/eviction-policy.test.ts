// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { evictionPolicy } from './eviction-policy.ts';
import type { Observed } from './observed.ts';
import { node, observe, pod, shard } from './testing/examples.ts';

const policyOf = (observed: Observed, replicas = 5) => evictionPolicy(observed, { name: 'links', replicas });
const lagging = (...lags: readonly number[]) => ({ shards: [shard(1, 'n0', lags)] });
const stale = { isReady: false, isProbeReady: true };
const threePods = [pod(0), pod(1), pod(2)];

it.each([
  ['a voter lags', observe(3, {}, lagging(0, 0, 5000)), 'links-2 has yet to catch up'],
  ['a lost voter has no replacement yet', observe(3, {}, lagging(0, 0)), 'it has only 2 voters'],
  ['a restored shard has one voter', observe(3, {}, lagging(0)), 'it has only 1 voter'],
  ['two of five voters lag', observe(5, {}, lagging(0, 0, 0, 5000, 5000)), 'links-4 has yet to catch up'],
  [
    'a pod is terminating',
    observe(3, { pods: threePods.with(2, pod(2, { isDeleting: true })) }),
    'links-2 is unavailable',
  ],
  ['a voter is in another region', observe(3, {}, { nodes: [node(0), node(1)] }), 'n2 is in another region'],
  ['all pods serve stale redirects', observe(3, { pods: [0, 1, 2].map((i) => pod(i, stale)) }), 'is unavailable'],
  ['a split is running', observe(3, {}, { isResharding: true }), 'split or merge'],
  ['the state is unknown', observe(3, { clusterState: undefined }), 'a node to report'],
])('blocks evictions if %s', (_, observed, reason) => {
  expect(policyOf(observed).waitingFor).toContain(reason);
});

it.each([
  ['the cluster is healthy', observe(3)],
  ['one of five voters lags', observe(5, {}, lagging(0, 0, 0, 0, 5000))],
  ['the cluster has only two pods', observe(2, {}, lagging(0, 0))],
  ['the only replica of a shard is down', observe(3, {}, { ...lagging(0), nodes: [node(0, { liveness: 'down' })] })],
  ['shards are not replicated', observe(3, {}, { ...lagging(0), shardReplicas: 1 })],
])('allows an eviction if %s', (_, observed) => {
  expect(policyOf(observed)).toEqual({ downPods: [], expectedDown: 0, needsUnreadyPod: false });
});

it('does not wait for pods that never joined, and counts only those that the spec keeps', () => {
  const pods = [...threePods, pod(3, { isReady: false })];
  const observed = observe(5, { pods }, { nodes: [node(0), node(1), node(2)] });
  expect(policyOf(observed)).toEqual({ downPods: ['links-3', 'links-4'], expectedDown: 2, needsUnreadyPod: false });
  expect(policyOf(observed, 4).expectedDown).toBe(1);
});

it('protects the unready pod of a draining voter while another voter is down', () => {
  const pods = [pod(0), pod(1, { isReady: false }), pod(2, { isReady: false }), pod(3)];
  const nodes = [node(0), node(1, { isDraining: true }), node(2, { liveness: 'down' }), node(3)];
  expect(policyOf(observe(4, { pods }, { nodes }))).toMatchObject({ downPods: ['links-2'], needsUnreadyPod: true });
});

it('protects two unready voters although either could stop', () => {
  const pods = [pod(0), pod(1, { isReady: false }), pod(2, { isReady: false })];
  const nodes = [node(0), node(1, { disconnectedFrom: ['n2'] }), node(2)];
  expect(policyOf(observe(3, { pods }, { nodes })).needsUnreadyPod).toBe(true);
});
