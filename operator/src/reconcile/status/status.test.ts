// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { readCluster } from '../../crd/read-cluster.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { Observed, ClusterState } from '../../plan/observed.ts';
import type { Plan } from '../../plan/step.ts';
import type { StatusInput } from './status.ts';
import { statusOf } from './status.ts';

const idle: Plan = {
  steps: [],
  fallbacks: [],
  routines: [],
  progress: undefined,
  unfinished: [],
  waitingFor: undefined,
  rejections: [],
  later: undefined,
};
const clusterState: ClusterState = {
  clusterId: 'c',
  mapEpoch: 2,
  problems: [],
  ringEpoch: 5,
  operatorEpoch: 1,
  shardReplicas: 3,
  nodes: [
    {
      id: 'a',
      name: 'links-0',
      zone: 'z1',
      isDraining: false,
      liveness: 'alive',
      isHeld: false,
      version: '0.10.0',
      chunksHeld: 4,
      chunkBytes: 1,
      diskFreeBytes: 1,
      objectStoreProblem: undefined,
    },
    {
      id: 'b',
      name: 'links-1',
      zone: '',
      isDraining: true,
      liveness: 'suspect',
      isHeld: false,
      version: '0.9.1',
      chunksHeld: undefined,
      chunkBytes: 1,
      diskFreeBytes: 1,
      objectStoreProblem: undefined,
    },
  ],
  shards: [
    { id: 0, leaderNodeId: 'a', replicas: [{ nodeId: 'a', isLearner: false, lagEntries: 0 }] },
    {
      id: 1,
      leaderNodeId: 'a',
      replicas: [
        { nodeId: 'a', isLearner: false, lagEntries: 0 },
        { nodeId: 'b', isLearner: true, lagEntries: 9 },
      ],
    },
    { id: 2, leaderNodeId: undefined, replicas: [] },
  ],
  brake: 'two nodes are down',
  chunks: { total: 9, underReplicated: 1, moving: 0 },
  level: { current: 1, possible: 2, possibleForMs: 0, newest: 2, behind: [] },
};
const observed: Observed = {
  nowMs: Date.UTC(2026, 0, 2),
  outdatedObjects: [],
  strayObjects: [],
  statefulSet: undefined,
  pods: [],
  claims: [],
  kubeNodes: [],
  certificates: undefined,
  clusterState,
};

function cluster(spec: object = {}, before?: ShortLinkClusterStatus): ShortLinkCluster {
  const metadata = { name: 'links', namespace: 'ns', generation: 3 };
  const written = { replicas: 3, storage: { size: '1Gi' }, ...spec };
  const read = readCluster({ apiVersion: 'shortlink.dev/v1alpha1', kind: 'ShortLinkCluster', metadata, spec: written });
  assert('cluster' in read, JSON.stringify(read));
  return { ...read.cluster, ...(before === undefined ? {} : { status: before }) };
}

function status(change: Partial<StatusInput> = {}): ShortLinkClusterStatus {
  const input = {
    cluster: cluster(),
    observed,
    plan: idle,
    tls: undefined,
    failure: undefined,
    image: 'i',
    upload: undefined,
    uploads: undefined,
  };
  return statusOf({ ...input, ...change });
}

const condition = (of: ShortLinkClusterStatus, type: string) => of.conditions?.find((one) => one.type === type);

describe('the status', () => {
  it('reports the feature level, and keeps the last known level if no node responds', () => {
    const later = 'Level 2 follows.';
    const level = { current: 1, possible: 2, message: later };
    expect(status({ plan: { ...idle, later } }).level).toEqual(level);
    const unseen = { ...observed, clusterState: undefined };
    expect(status({ cluster: cluster({}, { level }), observed: unseen }).level).toEqual(level);
    const older = { ...observed, clusterState: { ...clusterState, level: undefined } };
    expect(status({ cluster: cluster({}, { level }), observed: older }).level).toBeUndefined();
  });

  it('contains the nodes, shards, ring and chunk counts that the cluster reports', () => {
    expect(status()).toMatchObject({
      observedGeneration: 3,
      clusterID: 'c',
      version: '0.9.1',
      shardCount: 2,
      nodes: [
        { id: 'a', pod: 'links-0', zone: 'z1', state: 'ALIVE', shardsLed: 1, chunksHeld: 4, version: '0.10.0' },
        { id: 'b', pod: 'links-1', zone: '', state: 'DRAINING', shardsLed: 0 },
      ],
      shards: [
        { id: 1, leader: 'links-0', voters: 1, learners: 1 },
        { id: 2, voters: 0, learners: 0 },
      ],
      ring: { epoch: 5, balanced: false, held: 'two nodes are down' },
      chunks: { total: 9, underReplicated: 1 },
      selector: 'shortlink.dev/cluster=links,app.kubernetes.io/component=node',
    });
  });

  it('lists the members with the state UNKNOWN while no node responds', () => {
    const before = status();
    const after = status({ cluster: cluster({}, before), observed: { ...observed, clusterState: undefined } });
    expect(after.nodes).toMatchObject(['a', 'b'].map((id) => ({ id, state: 'UNKNOWN' })));
    expect(condition(after, 'RingBalanced')).toMatchObject({ status: 'Unknown', reason: 'NoAnswer' });
    expect(condition(after, 'Ready')).toMatchObject({ status: 'False', reason: 'NoPodReady' });
  });

  it('keeps the timestamps of unchanged conditions and steps', () => {
    const plan = {
      ...idle,
      waitingFor: 'pod links-1 to be ready',
      progress: 'Scaling',
      unfinished: ['Scaling'],
    } as const;
    const before = status({ plan });
    const later = { ...observed, nowMs: observed.nowMs + 60_000 };
    const after = status({ plan, cluster: cluster({}, before), observed: later });
    expect(after.plan).toEqual(before.plan);
    expect(after.conditions).toEqual(before.conditions);
    const done = status({ cluster: cluster({}, before), observed: later });
    expect(done.plan).toBeUndefined();
    expect(condition(done, 'Scaling')).toMatchObject({ status: 'False', lastTransitionTime: '2026-01-02T00:01:00Z' });
    expect(condition(before, 'Scaling')).toMatchObject({
      status: 'True',
      message: 'Waiting for pod links-1 to be ready.',
    });
  });

  it('names the next step and the reason for that step', () => {
    const action = { kind: 'removeNode', nodeId: 'b' } as const;
    const plan: Plan = {
      ...idle,
      progress: 'Scaling',
      unfinished: ['Scaling'],
      steps: [{ action, reason: 'spec.replicas is 1' }],
    };
    expect(status({ plan }).plan).toEqual({
      step: 'removeNode b',
      reason: 'spec.replicas is 1',
      since: '2026-01-02T00:00:00Z',
      remaining: 0,
    });
  });
});

describe('conditions', () => {
  it.each([
    ['a failed step', { failure: 'could not delete pod links-1: forbidden' }, 'StepFailed', 'forbidden'],
    ['a rejected change', { plan: { ...idle, rejections: ['no room'] } }, 'Refused', 'No room.'],
    ['an unavailable node', {}, 'NodeNotAlive', 'links-1'],
  ] as const)('report that the cluster is degraded because of %s', (_, change, reason, words) => {
    const degraded = condition(status(change), 'Degraded');
    expect(degraded).toMatchObject({ status: 'True', reason });
    expect(degraded?.message).toContain(words);
  });

  it('report whether a PodMonitor exists and, if not, why', () => {
    const withPodMonitor = cluster({ monitoring: { podMonitor: { enabled: true } } });
    const monitored = (change: Partial<StatusInput>) => condition(status(change), 'Monitored');
    expect(monitored({})).toBeUndefined();
    expect(monitored({ cluster: withPodMonitor })).toMatchObject({ status: 'True', reason: 'PodMonitor' });
    const problem = monitored({ cluster: withPodMonitor, podMonitorProblem: 'Kubernetes knows no PodMonitor' });
    expect(problem).toMatchObject({ status: 'False', reason: 'NoPodMonitors' });
    expect(problem?.message).toContain(
      'Kubernetes knows no PodMonitor. Check that the Prometheus operator is installed.',
    );
  });

  it('do not report the ring as balanced while the chunk counts predate the last ring change', () => {
    const chunks = { total: 9, underReplicated: 0, moving: 0 };
    const at = (seconds: number, ringEpoch: number, before?: ShortLinkClusterStatus) =>
      status({
        cluster: cluster({}, before),
        observed: { ...observed, nowMs: seconds * 1000, clusterState: { ...clusterState, ringEpoch, chunks } },
      });
    const settled = at(0, 5);
    const joined = at(10, 6, settled);
    const counting = at(12, 6, joined);
    const reasons = [settled, joined, counting, at(20, 6, counting)].map(
      (one) => condition(one, 'RingBalanced')?.reason,
    );
    expect(reasons).toEqual(['Balanced', 'Moving', 'Moving', 'Balanced']);
  });

  it.each([
    [1, 'False', 'TooFew', 'With fewer than 3 nodes, the loss of one stops writes; use 3 nodes.'],
    [3, 'True', 'Odd', '3 nodes.'],
    [4, 'False', 'Even', '4 nodes tolerate no more failures than 3 nodes do; use an odd number.'],
  ] as const)('advise on the number of nodes: %i', (replicas, wanted, reason, message) => {
    expect(condition(status({ cluster: cluster({ replicas }) }), 'SizeAdvised')).toMatchObject({
      status: wanted,
      reason,
      message,
    });
  });

  const objectStore = { objectStore: { url: 's3://bucket/prefix' } };
  const waiting = (count: number, oldestStartMs?: number) => [
    { shard: 1, waiting: count, oldestStartMs, chunkCount: 0, chunkBytes: 0 },
  ];
  const requested = (requestedAt: string): ShortLinkClusterStatus => ({
    upload: { reason: 'Annotation', requestedAt },
  });
  it.each([
    ['without an object store', {}, undefined, undefined, 'Unknown', 'NoObjectStore'],
    ['while no node responds', objectStore, undefined, undefined, 'Unknown', 'NoAnswer'],
    [
      'with an invalid schedule',
      { ...objectStore, chunks: { uploadSchedule: '99 * * * *' } },
      undefined,
      [],
      'False',
      'WrongSchedule',
    ],
    ['with an upload backlog', objectStore, undefined, waiting(4), 'False', 'Behind'],
    ['long after an upload request', objectStore, requested('2026-01-01T22:59:00Z'), waiting(1), 'False', 'Late'],
    [
      'long after an upload request, if all waiting data is newer than the request',
      objectStore,
      requested('2026-01-01T22:59:00Z'),
      waiting(1, Date.parse('2026-01-01T23:30:00Z')),
      'True',
      'Uploading',
    ],
    ['soon after an upload request', objectStore, requested('2026-01-01T23:01:00Z'), waiting(1), 'True', 'Uploading'],
    ['in normal operation', objectStore, undefined, waiting(3), 'True', 'Uploading'],
  ] as const)('report upload health %s', (_, spec, before, uploads, wanted, reason) => {
    const message = condition(status({ cluster: cluster(spec, before), uploads }), 'UploadsHealthy');
    expect(message).toMatchObject({ status: wanted, reason });
  });

  it("quote a node's object store error, but report Behind instead if many uploads are waiting", () => {
    const message = 'export of generation 3 of shard 1: connect ECONNREFUSED';
    const nodes = clusterState.nodes.map((node) => (node.id === 'b' ? { ...node, objectStoreProblem: message } : node));
    const uploads = (count: number) =>
      status({
        cluster: cluster(objectStore),
        observed: { ...observed, clusterState: { ...clusterState, nodes } },
        uploads: waiting(count),
      });
    expect(condition(uploads(0), 'UploadsHealthy')).toMatchObject({
      status: 'False',
      reason: 'Failing',
      message: `Node links-1: ${message}.`,
    });
    expect(condition(uploads(4), 'UploadsHealthy')).toMatchObject({ status: 'False', reason: 'Behind' });
  });

  it('report leaderless shards, unreachable nodes, unready pods and fenced nodes', () => {
    const pods = [
      {
        uid: 'u',
        resourceVersion: '1',
        name: 'links-0',
        ordinal: 0,
        templateHash: '',
        isReady: true,
        isDeleting: false,
        kubeNode: 'm',
        zone: undefined,
        isFenced: false,
        isStopped: false,
        problem: undefined,
        waitsFor: undefined,
        isInMesh: false,
      },
    ];
    const without = status({ observed: { ...observed, pods } });
    expect(condition(without, 'Ready')).toMatchObject({
      status: 'False',
      message: 'Shards without a leader: shard 2.',
    });
    expect(condition(without, 'ZonesKnown')).toMatchObject({ status: 'False', reason: 'NodesNotReadable' });
    const shards = clusterState.shards.slice(0, 2);
    const whole = status({ observed: { ...observed, pods, clusterState: { ...clusterState, shards } } });
    expect(condition(whole, 'Ready')).toMatchObject({ status: 'True', reason: 'Serving' });
    const silent = (isInMesh: boolean) => {
      const meshed = pods.map((one) => ({ ...one, isInMesh }));
      return condition(status({ observed: { ...observed, pods: meshed, clusterState: undefined } }), 'Ready');
    };
    expect(silent(false)).toMatchObject({ reason: 'NoAnswer', message: expect.not.stringContaining('mesh') });
    expect(silent(true)).toMatchObject({ reason: 'NoAnswer', message: expect.stringContaining('in a service mesh') });
    const waitsFor = 'the object store s3://b, which rejects the key';
    const starting = pods.map((one) => ({ ...one, isReady: false, waitsFor, unreadySinceMs: observed.nowMs }));
    const others = starting.map((one) => ({ ...one, name: 'links-1', ordinal: 1, waitsFor: 'node links-0' }));
    const after = (ms: number) =>
      status({ observed: { ...observed, pods: [...others, ...starting], nowMs: observed.nowMs + ms } });
    expect(condition(after(30_000), 'Degraded')).not.toMatchObject({ reason: 'PodNotReady' });
    expect(condition(after(90_000), 'Degraded')).toMatchObject({
      reason: 'PodNotReady',
      message: expect.stringContaining(`Pod links-0 is not ready: it is waiting for ${waitsFor}.`),
    });
    // A node listed in `spec.drainedNodes` waits indefinitely, so its pod is not reported as PodNotReady.
    const drained = cluster({ drainedNodes: ['links-0'] });
    const late = { ...observed, pods: starting, nowMs: observed.nowMs + 90_000 };
    expect(condition(status({ cluster: drained, observed: late }), 'Degraded')).not.toMatchObject({
      reason: 'PodNotReady',
    });
    const fenced = pods.map((one) => ({ ...one, isReady: false, isFenced: true }));
    const standing = status({ observed: { ...observed, pods: fenced } });
    expect(condition(standing, 'Degraded')).toMatchObject({
      reason: 'NodesFenced',
      message: expect.stringContaining('Fenced by spec.fencedNodes: links-0.'),
    });
    expect(standing.nodes?.find((one) => one.pod === 'links-0')).toMatchObject({ state: 'FENCED' });
  });
});

describe('the Degraded condition', () => {
  it('is unknown while no node responds, unless the cluster is suspended', () => {
    const silent = { ...observed, clusterState: undefined };
    expect(condition(status({ observed: silent }), 'Degraded')).toMatchObject({
      status: 'Unknown',
      reason: 'NoAnswer',
    });
    const suspended = status({ cluster: cluster({ suspend: true }), observed: silent });
    expect(condition(suspended, 'Degraded')).toMatchObject({ status: 'False', reason: 'Suspended' });
  });
});
