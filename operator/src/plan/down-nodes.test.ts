// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { ClusterShard, Liveness, Observed, PodState } from './observed.ts';
import { actions, node, observe, plan as planWith, pod, shard } from './testing/examples.ts';

const brake = '2 of 5 nodes are DOWN';
const old = (ordinal: number, change: Partial<PodState> = {}) => pod(ordinal, { templateHash: 'old', ...change });

/** Five ready, outdated pods. The nodes of the last two pods send no heartbeats. */
function twoLost(liveness: Liveness, pods = [3, 4].map((i) => old(i)), shards = [shard(0, 'n0', [0, 0, 0, 0, 0])]) {
  const nodes = [node(0), node(1), node(2), node(3, { liveness }), node(4, { liveness })];
  return observe(5, { pods: [old(0), old(1), old(2), ...pods] }, { nodes, shards, brake });
}

const plan = (observed: Observed) => planWith(observed, { replicas: 5 });

describe('a rolling update with several nodes down', () => {
  it.each(['down', 'out'] as const)('if the nodes of some ready pods are %s, replaces those pods first', (liveness) => {
    expect(actions(plan(twoLost(liveness))).at(-1)).toBe('deletePod links-4');
    expect(actions(plan(twoLost(liveness, [old(3), pod(4)]))).at(-1)).toBe('deletePod links-3');
  });

  it('replaces the pods of down nodes one at a time, because those pods may still serve redirects', () => {
    const made = plan(twoLost('down', [old(3), pod(4, { isReady: false })]));
    expect(made.steps).toEqual([]);
    expect(made.waitingFor).toContain('pod links-4 to be ready');
  });

  it('does not replace a pod that a shard may need for its quorum', () => {
    const replicas = ['n0', 'n3', 'n4'].map((nodeId) => ({ nodeId, isLearner: false, lagEntries: 0 }));
    const needsOne: ClusterShard = { id: 1, leaderNodeId: 'n0', replicas };
    const made = plan(twoLost('down', undefined, [shard(0, 'n0'), needsOne]));
    expect(made.steps).toEqual([]);
    expect(made.waitingFor).toContain('shard 1 to have a quorum without node links-4');
  });

  it('does not replace healthy pods, and reports all lost nodes and the rebalancing brake', () => {
    const made = plan(twoLost('down', [pod(3), pod(4)]));
    expect(made.steps).toEqual([]);
    expect(made.waitingFor).toMatch(/links-3.*links-4.*the rebalancing brake.*2 of 5 nodes are DOWN/);
  });

  it('does not place a hold on a node that is down, because a hold would delay the repair of the ring', () => {
    expect(actions(plan(twoLost('down')))).toEqual(['deletePod links-4']);
  });

  it('does not place a hold on a node whose machine is unreachable, even before the node is DOWN', () => {
    const pods = [3, 4].map((i) => old(i, { isReady: false, kubeNode: 'm3' }));
    const observed = { ...twoLost('suspect', pods), kubeNodes: [{ name: 'm3', isReady: false, zone: 'z' }] };
    expect(actions(plan(observed))).toEqual(['deletePod links-4']);
  });

  it('replaces a broken pod even while another pod is stuck terminating on an unreachable machine', () => {
    const pods = [old(3, { isReady: false, isStopped: true }), old(4, { isReady: false, isDeleting: true })];
    const observed = twoLost('down', pods);
    expect(plan(observed).steps).toEqual([]);
    const kubeNodes = observed.kubeNodes.map((machine) => ({ ...machine, isReady: machine.name !== 'm4' }));
    expect(actions(plan({ ...observed, kubeNodes })).at(-1)).toBe('deletePod links-3');
  });
});

it('the waitingFor message names every pod on an unreachable machine', () => {
  const pods = [pod(0), pod(1), pod(2), ...[3, 4].map((i) => pod(i, { isReady: false, kubeNode: 'm3' }))];
  const observed = observe(5, { pods, kubeNodes: [{ name: 'm3', isReady: false, zone: 'z' }] });
  expect(plan(observed).waitingFor).toContain('machine m3 of pods links-3, links-4 is unreachable');
});

it('the waitingFor message says that a node was removed, not that it is "waiting for nothing"', () => {
  const removed = pod(4, { isReady: false, waitsFor: 'nothing', obstacle: 'this node was removed' });
  const { waitingFor } = plan(observe(5, { pods: [pod(0), pod(1), pod(2), pod(3), removed] }));
  expect(waitingFor).toBe('pod links-4 to be ready, but this node was removed');
});
