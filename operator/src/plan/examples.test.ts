// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { Intent } from './intent.ts';
import { actions, claim, node, observe, plan, pod, shard } from './testing/examples.ts';

describe('a plan', () => {
  it('is empty for a healthy cluster', () => {
    expect(plan(observe(3))).toEqual({
      steps: [],
      fallbacks: [],
      routines: [{ kind: 'syncDomains', domains: [] }],
      progress: undefined,
      unfinished: [],
      waitingFor: undefined,
      rejections: [],
    });
  });

  it('creates the objects of a new cluster first, and then its pods', () => {
    const nothing = observe(0, {
      outdatedObjects: ['ConfigMap links', 'Service links-nodes'],
      statefulSet: undefined,
      clusterState: undefined,
    });
    const made = plan(nothing);
    expect(actions(made)).toEqual(['applyObject ConfigMap links', 'applyObject Service links-nodes', 'setReplicas 3']);
    expect(made.progress).toBe('Creating');
  });

  it('reports that a cluster cannot form if its bucket belongs to another cluster', () => {
    const rejected = 'formation is refused: the object store s3://b holds cluster c';
    const pods = [pod(0, { isReady: false, waitsFor: rejected, obstacle: rejected }), pod(1), pod(2)];
    const { waitingFor } = plan(observe(3, { pods, clusterState: undefined }));
    expect(waitingFor).toBe(`pod links-0 to be ready, but ${rejected}`);
  });

  it('has no steps while the cluster is paused, and explains why', () => {
    expect(plan(observe(2), { isPaused: true })).toMatchObject({ steps: [], waitingFor: 'spec.paused to be false' });
  });
});

describe('pod annotations', () => {
  it('the zone and the fenced flag are set in one step', () => {
    const pods = [pod(0, { zone: 'other', isFenced: true }), pod(1, { zone: undefined }), pod(2)];
    const observed = observe(3, { pods });
    const planWith = (change: Partial<Intent>) =>
      plan(observed, change).steps.flatMap(({ action, reason }) =>
        action.kind === 'annotatePod' ? [[action.pod, action.zone, action.isFenced, reason]] : [],
      );
    expect(planWith({ fencedPods: ['links-0', 'links-2'] })).toEqual([
      ['links-0', 'z', true, 'its machine m0 is in zone z'],
      ['links-1', 'z', false, 'its machine m1 is in zone z'],
      ['links-2', 'z', true, 'it is listed in spec.fencedNodes'],
    ]);
    expect(planWith({})[0]).toEqual([
      'links-0',
      'z',
      false,
      'its machine m0 is in zone z, and it is no longer listed in spec.fencedNodes',
    ]);
  });

  it('if the operator can no longer read Kubernetes Nodes, the existing zone is kept', () => {
    const observed = observe(1, { pods: [pod(0)], kubeNodes: [] });
    const { steps } = plan(observed, { replicas: 1, fencedPods: ['links-0'] });
    expect(steps.map(({ action }) => action)).toMatchObject([{ kind: 'annotatePod', zone: 'z', isFenced: true }]);
  });

  it('a terminating pod is not annotated', () => {
    const observed = observe(3, { pods: [pod(0), pod(1), pod(2, { isDeleting: true })] });
    expect(actions(plan(observed, { fencedPods: ['links-2'] }))).toEqual([]);
  });
});

describe('a fenced pod', () => {
  const fenced = { fencedPods: ['links-1'] };
  const standing = pod(1, { isFenced: true, isReady: false, problem: 'it is fenced' });

  it('is already in its desired state, so the plan does not wait for it', () => {
    expect(plan(observe(3, { pods: [pod(0), standing, pod(2)] }), fenced)).toMatchObject({
      steps: [],
      waitingFor: undefined,
    });
  });

  it('is not replaced, and blocks the replacement of other pods', () => {
    const old = [pod(0, { templateHash: 'old' }), { ...standing, templateHash: 'old' }, pod(2)];
    const { steps, waitingFor } = plan(observe(3, { pods: old }), fenced);
    expect(steps).toEqual([]);
    expect(waitingFor).toBe('pod links-1 to be ready (it is fenced), before pod links-0 is replaced');
    const only = observe(3, { pods: [pod(0), { ...standing, templateHash: 'old' }, pod(2)] });
    expect(plan(only, fenced)).toMatchObject({ steps: [], waitingFor: 'pod links-1 to be ready (it is fenced)' });
  });
});

describe('a rolling update', () => {
  const outdated = [0, 1, 2].map((i) => pod(i, { templateHash: 'old' }));

  it('starts with the pod that leads the fewest shards, and transfers leadership before deleting it', () => {
    expect(actions(plan(observe(3, { pods: outdated })))).toEqual(['holdNode n2', 'deletePod links-2']);
    const onlyLeaders = [pod(0, { templateHash: 'old' }), pod(1, { templateHash: 'old' }), pod(2)];
    const handOver = ['holdNode n1', 'transferLeadership 1 n2', 'deletePod links-1'];
    expect(actions(plan(observe(3, { pods: onlyLeaders })))).toEqual(handOver);
  });

  it("replaces the meta group's leader last", () => {
    const observed = observe(3, { pods: outdated }, { shards: [shard(0, 'n2'), shard(1, 'n1'), shard(2, 'n1')] });
    expect(actions(plan(observed)).at(-1)).toBe('deletePod links-0');
    const two = observe(3, { pods: [pod(0), ...outdated.slice(1)] }, { shards: [shard(0, 'n2'), shard(1, 'n1')] });
    expect(actions(plan(two)).at(-1)).toBe('deletePod links-1');
  });

  it.each([
    [
      'a pod is not ready',
      { pods: [pod(0, { isReady: false }), ...outdated.slice(1)] },
      {},
      'pod links-0 to be ready, before pod links-2 is replaced',
    ],
    [
      'an unready node reports what it is waiting for',
      { pods: [pod(0, { isReady: false, waitsFor: 'initial nodes that do not respond' }), ...outdated.slice(1)] },
      {},
      'pod links-0 to be ready (it is waiting for initial nodes that do not respond), before pod links-2 is replaced',
    ],
    [
      'a node is suspect',
      { pods: outdated },
      { nodes: [node(0, { liveness: 'suspect' }), node(1), node(2)] },
      'node links-0 (n0), which is suspect, to recover, before',
    ],
    [
      'a replica is behind',
      { pods: outdated },
      { shards: [shard(0, 'n0', [0, 5000, 0])] },
      'the meta group to have a quorum without node links-2 (links-1 has yet to catch up)',
    ],
    ['a shard has no leader', { pods: outdated }, { shards: [shard(4, undefined)] }, 'shard 4 to elect a leader'],
    [
      'a replica is missing',
      { pods: outdated },
      { shards: [shard(1, 'n0', [0, 0])] },
      'shard 1 to have 3 voters (it has 2)',
    ],
    ['no node responds', { pods: outdated, clusterState: undefined }, {}, 'a node to report the cluster state'],
  ] as const)('waits while %s', (_, change, clusterState, waitingFor) => {
    const made = plan(observe(3, change, clusterState));
    expect(made.steps).toEqual([]);
    expect(made.waitingFor).toContain(waitingFor);
  });

  it("if a ready pod's node is down, replaces that pod first, even while the rebalancing brake is engaged", () => {
    const nodes = [node(0, { liveness: 'down' }), node(1), node(2)];
    const made = plan(observe(3, { pods: outdated }, { nodes, brake: 'links-0 is down' }));
    expect(actions(made)).toContainEqual(expect.stringContaining('links-0'));
  });

  it("stops at a pod that does not start, and reports the kubelet's message", () => {
    const problem = 'ImagePullBackOff: shortlink/node:bad';
    const pods = [
      pod(0, { templateHash: 'old' }),
      pod(1, { templateHash: 'old' }),
      pod(2, { isReady: false, problem }),
    ];
    expect(plan(observe(3, { pods })).waitingFor).toBe(
      `pod links-2 to be ready (${problem}), before pod links-1 is replaced`,
    );
    const reverted = plan(observe(3, { pods }), { templateHash: 'old' });
    expect(actions(reverted)).toEqual(['holdNode n2', 'deletePod links-2']);
  });

  it('replaces a pod that is not serving requests, even if the cluster has other problems', () => {
    const stopped = { isReady: false, isStopped: true, problem: 'CrashLoopBackOff' };
    const old = { templateHash: 'old', ...stopped };
    const broken = [0, 1, 2].map((i) => pod(i, old));
    expect(actions(plan(observe(3, { pods: broken, clusterState: undefined })))).toEqual(['deletePod links-2']);
    const next = [...broken.slice(0, 2), pod(2, { isReady: false })];
    expect(actions(plan(observe(3, { pods: next, clusterState: undefined })))).toEqual(['deletePod links-1']);
    const ending = [...broken.slice(0, 2), pod(2, { templateHash: 'old', isDeleting: true })];
    expect(plan(observe(3, { pods: ending, clusterState: undefined }))).toMatchObject({
      steps: [],
      waitingFor: 'pod links-2 to terminate',
    });
    const pending = [pod(0, { ...old, kubeNode: undefined, isStopped: false }), pod(1), pod(2)];
    expect(actions(plan(observe(3, { pods: pending, clusterState: undefined })))).toEqual(['deletePod links-0']);
    const lost = { nodes: [node(0), node(1, { liveness: 'down' }), node(2, { liveness: 'down' })] };
    const reverted = [pod(0), pod(1, { isReady: false }), pod(2, { ...old, templateHash: 'bad' })];
    expect(actions(plan(observe(3, { pods: reverted }, lost)))).toEqual(['deletePod links-2']);
  });

  it('rolls out a fix to other pods while an updated pod waits for its volume', () => {
    const crashed = pod(1, { templateHash: 'old', isReady: false, isStopped: true, problem: 'ImagePullBackOff' });
    const problem = 'FailedAttachVolume: Multi-Attach error';
    const attaching = pod(2, { isReady: false, isWaiting: true, problem });
    const pods = [pod(0, { templateHash: 'old' }), crashed, attaching];
    expect(actions(plan(observe(3, { pods, clusterState: undefined })))).toEqual(['deletePod links-1']);
    const corrected = plan(observe(3, { pods, clusterState: undefined }), { templateHash: 'newer' });
    expect(actions(corrected)).toEqual(['deletePod links-2']);
  });

  it('does not replace a failing pod if its node is alive, or if pods with the new template also fail', () => {
    const beside = { templateHash: 'old', isReady: false, problem: 'CrashLoopBackOff' };
    const sidecars = observe(
      3,
      { pods: [pod(0, beside), pod(1, beside), pod(2, { isReady: false })] },
      { nodes: [node(0), node(1), node(2, { liveness: 'down' })] },
    );
    expect(actions(plan(sidecars))).toEqual([]);
    const crashed = { isReady: false, isStopped: true, problem: 'OOMKilled' };
    const bad = { isReady: false, isStopped: true, problem: 'ImagePullBackOff' };
    const both = [pod(0, { templateHash: 'old' }), pod(1, { templateHash: 'old', ...crashed }), pod(2, bad)];
    expect(actions(plan(observe(3, { pods: both, clusterState: undefined })))).toEqual([]);
  });

  it('does not replace an unready pod while the cluster may need its node', () => {
    const starting = [
      pod(0, { templateHash: 'old' }),
      pod(1, { isReady: false }),
      pod(2, { templateHash: 'old', isReady: false }),
    ];
    expect(actions(plan(observe(3, { pods: starting })))).toEqual([]);
    expect(actions(plan(observe(3, { pods: starting, clusterState: undefined })))).toEqual([]);
  });

  it("releases the hold on a node once the node's pod is ready again", () => {
    expect(actions(plan(observe(3, {}, { nodes: [node(0), node(1), node(2, { isHeld: true })] })))).toEqual([
      'releaseNode n2',
    ]);
  });
});

describe('scaling down', () => {
  it('drains the node with the highest ordinal, and shrinks the StatefulSet only after that node is removed', () => {
    expect(actions(plan(observe(4)))).toEqual(['removeNode n3']);
    const draining = observe(4, {}, { nodes: [node(0), node(1), node(2), node(3, { isDraining: true })] });
    expect(plan(draining).waitingFor).toBe('node links-3 to hand over 10 chunks');
    const forgotten = observe(4, {}, { nodes: [node(0), node(1), node(2)] });
    expect(actions(plan(forgotten))).toEqual(['setReplicas 3']);
    const behind = observe(
      4,
      {},
      { nodes: [node(0), node(1), node(2)], chunks: { total: 9, underReplicated: 2, moving: 2 } },
    );
    expect(plan(behind)).toMatchObject({ steps: [], waitingFor: '2 chunks to be fully replicated on other nodes' });
  });

  it('is rejected if the remaining nodes could not hold all shard replicas or all data', () => {
    expect(plan(observe(3), { replicas: 2 }).rejections[0]).toContain('less than the 3 replicas of each shard');
    const full = [0, 1, 2, 3].map((i) => node(i, { chunkBytes: 5000, diskFreeBytes: 1000 }));
    const made = plan(observe(4, {}, { nodes: full }));
    expect(made.steps).toEqual([]);
    expect(made.rejections[0]).toContain('need 5.9 KiB on other nodes, where only 2.9 KiB are free');
  });

  it('is rejected if an earlier drain has left too few nodes', () => {
    const pods = [pod(0), pod(1, { isReady: false }), pod(2), pod(3)];
    const left = observe(4, { pods }, { nodes: [node(0), node(2), node(3)] });
    const made = plan(left, { replicas: 3, drainedPods: ['links-1'] });
    expect(made.steps).toEqual([]);
    expect(made.rejections).toEqual([
      expect.stringContaining(
        'node links-3 cannot be removed: only 2 nodes would remain for the 3 replicas of each shard',
      ),
    ]);
  });

  it('removes pods that never joined, even if they are stuck', () => {
    const pending = { isReady: false, problem: 'Unschedulable: no machine fits' };
    const pods = [pod(0), pod(1), pod(2), pod(3, pending), pod(4, pending)];
    const three = { nodes: [0, 1, 2].map((i) => node(i)) };
    const claims = [0, 1, 2].map((i) => claim(i)).concat([3, 4].map((i) => claim(i, { nodeId: undefined })));
    expect(actions(plan(observe(5, { pods, claims }, three)))).toEqual(['setReplicas 4']);
    expect(actions(plan(observe(4, { pods: pods.slice(0, 4), claims }, three)))).toEqual(['setReplicas 3']);
    // The leftover volumes were never used, so the recreated StatefulSet gets no pods for them.
    const recreated = observe(3, { claims, statefulSet: undefined, pods: pods.slice(0, 3) }, three);
    expect(actions(plan(recreated))).toEqual(['setReplicas 3']);
  });

  it('is cancelled if the original replica count is restored', () => {
    const draining = [node(0), node(1), node(2), node(3, { isDraining: true })];
    expect(actions(plan(observe(4, {}, { nodes: draining }), { replicas: 4 }))).toEqual(['cancelRemoveNode n3']);
    const replaced = [node(0), node(1), node(2), node(2, { id: 'old', isDraining: true })];
    expect(plan(observe(3, {}, { nodes: replaced }))).toMatchObject({
      steps: [],
      waitingFor: 'node links-2 to hand over 10 chunks',
    });
  });

  it('if a node joined just before its pod was deleted, removes the node from the cluster', () => {
    const late = observe(3, {}, { nodes: [node(0), node(1), node(2), node(3, { liveness: 'down' })] });
    expect(actions(plan(late))).toEqual(['markNodeOut n3', 'removeNode n3']);
    const unseen = { claims: [claim(0), claim(1), claim(2), claim(3, { nodeId: undefined })] };
    const { nodes } = late.clusterState ?? { nodes: [] };
    expect(actions(plan(observe(3, unseen, { nodes })))).toEqual(['recordNode data-links-3 n3 c', 'removeNode n3']);
    expect(actions(plan(late, { replicas: 4 }))).toContain('setReplicas 4');
  });

  it('deletes a volume only after its node is removed and its pod is gone', () => {
    const left = { claims: [0, 1, 2, 3].map((i) => claim(i)) };
    expect(actions(plan(observe(3, left)))).toEqual(['deleteClaim data-links-3']);
    expect(actions(plan(observe(3, left, { nodes: [0, 1, 2, 3].map((i) => node(i)) })))).toEqual(['removeNode n3']);
    expect(actions(plan(observe(3, { ...left, clusterState: undefined })))).toEqual([]);
  });
});

describe('when the first step fails', () => {
  const outdated = {
    pods: [pod(0, { templateHash: 'old' }), pod(1, { templateHash: 'old' }), pod(2, { templateHash: 'old' })],
  };
  const kinds = (made: ReturnType<typeof plan>) => made.fallbacks.map(({ action }) => action.kind);

  it('independent steps still run', () => {
    expect(kinds(plan(observe(3, outdated), { uploadReason: 'asked', volumeBytes: 2000 }))).toEqual([
      'growClaim',
      'growClaim',
      'upload',
      'holdNode',
    ]);
    expect(kinds(plan(observe(3, outdated), { uploadReason: 'asked' }))).toEqual(['holdNode']);
    expect(kinds(plan(observe(3, outdated)))).toEqual([]);
  });

  it('no fallback step creates a pod from outdated objects', () => {
    const objects = ['ConfigMap links-config', 'Service links-api', 'StatefulSet links'];
    const made = plan(observe(3, { ...outdated, outdatedObjects: objects }), {
      uploadReason: 'asked',
      volumeBytes: 2000,
    });
    expect(actions(made)[0]).toBe('applyObject ConfigMap links-config');
    expect(kinds(made)).toEqual(['applyObject', 'growClaim', 'growClaim', 'growClaim', 'upload']);
  });

  it.each([
    ['PodDisruptionBudget links', ['holdNode']],
    ['NetworkPolicy links-nodes', ['holdNode']],
    ['PodMonitor links-nodes', ['holdNode']],
    ['Service links-redirect', ['holdNode']],
    ['Service links-nodes', []],
    ['ServiceAccount links-nodes', []],
    ['Secret links-admin-token', []],
    ['Certificate links-nodes-tls', []],
    ['StatefulSet links', []],
  ])('if %s is rejected, a rolling update continues with %j', (object, steps) => {
    expect(kinds(plan(observe(3, { ...outdated, outdatedObjects: [object] })))).toEqual(steps);
  });

  it('a new cluster does not start without its NetworkPolicy', () => {
    const empty = { statefulSet: undefined, clusterState: undefined, pods: [], claims: [] };
    expect(kinds(plan(observe(3, { ...empty, outdatedObjects: ['NetworkPolicy links-nodes'] })))).toEqual([]);
  });

  it('an update of the disruption budget is not an operation in progress', () => {
    expect(plan(observe(3, { outdatedObjects: ['PodDisruptionBudget links'] })).progress).toBeUndefined();
  });
});

describe('a lost node', () => {
  it('a node is marked OUT only if its volume no longer exists', () => {
    const nodes = [node(0), node(1), node(2, { liveness: 'down' })];
    const pods = [pod(0), pod(1), pod(2, { isReady: false })];
    expect(actions(plan(observe(3, { pods, claims: [claim(0), claim(1)] }, { nodes })))).toEqual(['markNodeOut n2']);
    expect(actions(plan(observe(3, { pods }, { nodes })))).toEqual([]);
    const unseen = [claim(0), claim(1), claim(2, { nodeId: undefined })];
    expect(actions(plan(observe(3, { pods, claims: unseen }, { nodes })))).toEqual([]);
  });

  it("if a node's machine is unreachable, the plan has no steps and names the machine", () => {
    const kubeNodes = [{ name: 'm2', isReady: false, zone: 'z' }];
    const pods = [pod(0), pod(1), pod(2, { isReady: false, isDeleting: true })];
    const made = plan(observe(3, { pods, kubeNodes }));
    expect(made.steps).toEqual([]);
    expect(made.waitingFor).toContain('machine m2 of pod links-2 is unreachable');
  });

  it('if a scale-up reuses the ordinal of a removed node, the volume and the pod are recreated', () => {
    const observed = observe(4, {}, { nodes: [node(0), node(1), node(2)] });
    expect(actions(plan(observed, { replicas: 4 }))).toEqual(['deleteClaim data-links-3', 'deletePod links-3']);
  });
});

describe('an upload', () => {
  it('is planned when it is requested', () => {
    expect(actions(plan(observe(3), { uploadReason: 'the schedule says so' }))).toEqual(['upload']);
  });
});
