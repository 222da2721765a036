// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { CachedObjects } from '../kube/caches.ts';
import { observe, podProblem } from './observe.ts';
import { emptyView } from './view-cluster.ts';

const meta = (name: string, more: object = {}) => ({
  name,
  namespace: 'ns',
  uid: `uid-${name}`,
  resourceVersion: '7',
  ...more,
});
const pod = (name: string, status: object, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: meta(name, more),
  spec: { nodeName: 'm1' },
  status,
});
const claim = (name: string, more: object, annotations: object = {}) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: meta(name, { annotations }),
  spec: { storageClassName: 'fast', resources: { requests: { storage: '2Gi' } } },
  ...more,
});
const nothing: CachedObjects = { statefulSet: undefined, pods: [], claims: [], machines: [], storageClasses: [] };

function seen(cached: Partial<CachedObjects>, waits: ReadonlyMap<string, string> = new Map()) {
  const empty = { nodeId: undefined, version: '', map: undefined, replicas: [], leaders: [], ring: undefined };
  const responses = [...waits].map(([name, waitingFor]) => ({
    pod: name,
    address: '',
    report: { ...empty, name, waitingFor },
  }));
  const rest = {
    certificates: undefined,
    view: { ...emptyView, responses },
    nowMs: 1,
    warnings: new Map<string, string>(),
  };
  return observe({
    cluster: { name: 'links', uid: 'cluster' },
    cached: { ...nothing, ...cached },
    zoneLabel: 'zone',
    ...rest,
  });
}

describe('the observed state', () => {
  it('shows whether a service mesh has injected a proxy or init container into a pod', () => {
    const { pods } = seen({
      pods: [
        pod('links-0', { containerStatuses: [{ name: 'node' }, { name: 'linkerd-proxy' }] }),
        pod('links-1', { initContainerStatuses: [{ name: 'istio-proxy' }], containerStatuses: [{ name: 'node' }] }),
        pod('links-2', { containerStatuses: [{ name: 'node' }] }),
      ],
    });
    expect(pods.map(({ isInMesh }) => isInMesh)).toEqual([true, true, false]);
  });

  it("includes each pod's readiness, template hash and zone, and why the pod is not running", () => {
    const ready = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    const annotations = { 'shortlink.dev/pod-hash': 'h', 'shortlink.dev/zone': 'z1' };
    const waiting = { name: 'node', state: { waiting: { reason: 'ImagePullBackOff', message: 'no such image' } } };
    const crashed = { name: 'node', state: { terminated: { reason: 'Error', exitCode: 2 } } };
    const starting = { name: 'node', state: { waiting: { reason: 'PodInitializing' } } };
    const finished = { terminated: { reason: 'Completed', exitCode: 0 } };
    const unscheduled = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: 'no machine fits' };
    const { pods } = seen({
      pods: [
        pod('links-0', ready, { annotations }),
        pod('links-1', ready, { deletionTimestamp: '2026-01-01T00:00:00Z' }),
        pod('links-2', { containerStatuses: [waiting] }),
        pod('links-3', { containerStatuses: [crashed] }),
        pod('links-4', { conditions: [unscheduled] }),
        pod('links-5', { containerStatuses: [{ name: 'node', state: { waiting: { reason: 'ContainerCreating' } } }] }),
        pod('links-6', {
          initContainerStatuses: [{ name: 'rebuild', state: crashed.state }],
          containerStatuses: [starting],
        }),
        pod('links-7', { initContainerStatuses: [{ name: 'rebuild', state: finished }], containerStatuses: [waiting] }),
        pod('links-05', ready),
        pod('other-0', ready),
      ],
    });
    expect(pods.map(({ ordinal, isReady, isDeleting, problem }) => [ordinal, isReady, isDeleting, problem])).toEqual([
      [0, true, false, undefined],
      [1, false, true, undefined],
      [2, false, false, 'ImagePullBackOff: no such image'],
      [3, false, false, 'Error, exit code 2'],
      [4, false, false, 'Unschedulable: no machine fits'],
      [5, false, false, undefined],
      [6, false, false, 'rebuild: Error, exit code 2'],
      [7, false, false, 'ImagePullBackOff: no such image'],
    ]);
    expect(pods.filter(({ hasFailedRestore }) => hasFailedRestore).map(({ ordinal }) => ordinal)).toEqual([6]);
    expect(pods[0]).toMatchObject({ templateHash: 'h', zone: 'z1', kubeNode: 'm1', uid: 'uid-links-0' });
  });

  it('distinguishes a failed node container from a container that is still starting', () => {
    const waitingFor = (reason: string) => ({ containerStatuses: [{ name: 'node', state: { waiting: { reason } } }] });
    const { pods } = seen({
      pods: [
        pod('links-0', { containerStatuses: [{ name: 'node', state: {} }] }),
        pod('links-1', waitingFor('ImagePullBackOff')),
        pod('links-2', waitingFor('ContainerCreating')),
      ],
    });
    expect(pods.map(({ isStopped }) => isStopped)).toEqual([false, true, false]);
    expect(pods.map(({ isWaiting }) => isWaiting)).toEqual([false, true, true]);
  });

  it("includes the node's termination message for a crash-looping pod", () => {
    const message = '{"level":50,"msg":"x"}\nshortlink: the volume belongs to another node\n{"level":30}\n';
    const ended = { reason: 'Error', exitCode: 1, message };
    const backOff = { reason: 'CrashLoopBackOff', message: 'back-off 10s restarting failed container' };
    const pull = { reason: 'ImagePullBackOff', message: 'no such image' };
    const { pods } = seen({
      pods: [
        pod('links-0', { containerStatuses: [{ name: 'node', state: { terminated: ended } }] }),
        pod('links-1', {
          containerStatuses: [{ name: 'node', state: { waiting: backOff }, lastState: { terminated: ended } }],
        }),
        pod('links-2', {
          containerStatuses: [{ name: 'node', state: { waiting: pull }, lastState: { terminated: ended } }],
        }),
      ],
    });
    expect(pods.map(({ problem }) => problem)).toEqual([
      'Error, exit code 1: shortlink: the volume belongs to another node',
      'CrashLoopBackOff: Error, exit code 1: shortlink: the volume belongs to another node',
      'ImagePullBackOff: no such image',
    ]);
  });

  const fragment = 'erm: 8] received a MsgVote message with higher term from 2 [term: 9]"}\n{"level":30}\n';
  const trace = 'Error: no space\n    at open (file:///a.ts:1:2)\n    at file:///b.ts:3:4\n\nNode.js v24.1.0\n';
  it.each([
    ['node', 'OOMKilled', 137, fragment, ': container node ran out of memory; raise spec.resources.limits.memory'],
    ['proxy', 'OOMKilled', 137, '', ': container proxy ran out of memory; raise its limit in spec.podTemplate'],
    ['node', 'Error', 137, 'a warning from long ago', ''],
    ['node', 'Error', 1, fragment, ''],
    ['node', 'Error', 1, trace, ': Error: no space'],
  ])(
    "omits log fragments from a pod's problem (container: %s, reason: %s, exit code: %i)",
    (name, reason, exitCode, message, words) => {
      const state = { terminated: { reason, exitCode, message } };
      const { pods } = seen({ pods: [pod('links-0', { containerStatuses: [{ name, state }] })] });
      expect(pods[0]?.problem).toBe(`${reason}, exit code ${exitCode}${words}`);
    },
  );

  it('includes what each node is waiting for', () => {
    const waits = new Map([['links-1', 'a member that lets this node join']]);
    const { pods } = seen({ pods: [pod('links-0', {}), pod('links-1', {})] }, waits);
    expect(pods.map(({ waitsFor }) => waitsFor)).toEqual([undefined, 'a member that lets this node join']);
  });

  it("includes each volume's size and node ID, and whether it is expandable or lost", () => {
    const fast = {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: meta('fast'),
      allowVolumeExpansion: true,
    };
    const bound = { status: { phase: 'Bound', capacity: { storage: '1Gi' } } };
    const resizing = { type: 'FileSystemResizePending', status: 'True', message: 'waiting for the pod' };
    const rejected = { type: 'ControllerResizeError', status: 'True', message: 'quota of the driver exceeded' };
    const failing = [{ type: 'Resizing', status: 'True', message: '' }, rejected];
    const reported = seen({ claims: [claim('data-links-0', { status: { ...bound.status, conditions: failing } })] });
    expect(reported.claims[0]?.resizeProblem).toBe(rejected.message);
    const { claims } = seen({
      storageClasses: [fast],
      claims: [
        claim('data-links-0', bound, { 'shortlink.dev/node-id': 'abc' }),
        claim('data-links-1', { status: { ...bound.status, conditions: [resizing] } }),
        claim('data-links-2', { status: { phase: 'Lost' } }),
        claim('other-links-3', bound),
      ],
    });
    const gib = 2 ** 30;
    expect(
      claims.map(({ ordinal, requestedBytes, capacityBytes }) => [ordinal, requestedBytes, capacityBytes]),
    ).toEqual([
      [0, 2 * gib, gib],
      [1, 2 * gib, gib],
      [2, 2 * gib, undefined],
    ]);
    expect(
      claims.map(({ nodeId, resizeProblem, isLost, canGrow }) => [nodeId, resizeProblem, isLost, canGrow]),
    ).toEqual([
      ['abc', undefined, false, true],
      [undefined, 'waiting for the pod', false, true],
      [undefined, undefined, true, true],
    ]);
    const unread = seen({ claims: [claim('data-links-0', bound)] }).claims;
    const fixed = seen({
      storageClasses: [{ ...fast, allowVolumeExpansion: false }],
      claims: [claim('data-links-0', bound)],
    }).claims;
    expect([unread[0]?.canGrow, fixed[0]?.canGrow]).toEqual([undefined, false]);
  });

  it("includes the StatefulSet's claim size, and whether its controller has observed the current generation", () => {
    const set = {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: meta('links', { generation: 3 }),
      spec: { replicas: 4, volumeClaimTemplates: [{ spec: { resources: { requests: { storage: '1Gi' } } } }] },
      status: { observedGeneration: 2 },
    };
    expect(seen({ statefulSet: set }).statefulSet).toMatchObject({
      replicas: 4,
      isObserved: false,
      claimBytes: 2 ** 30,
    });
    const current = { ...set, status: { observedGeneration: 3 } };
    expect(seen({ statefulSet: current }).statefulSet?.isObserved).toBe(true);
  });

  it('includes the readiness and zone of each machine', () => {
    const machine = { apiVersion: 'v1', kind: 'Node', metadata: { ...meta('m1'), labels: { zone: 'z1' } } };
    const ready = { ...machine, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
    expect(seen({ machines: [ready, machine] }).kubeNodes).toEqual([
      { name: 'm1', isReady: true, zone: 'z1' },
      { name: 'm1', isReady: false, zone: 'z1' },
    ]);
  });
});

it('the exit of a terminating pod is not a problem', () => {
  const status = { containerStatuses: [{ name: 'node', state: { terminated: { reason: 'Completed', exitCode: 0 } } }] };
  const exited = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'links-0' }, status };
  expect(podProblem(exited)).toBe('Completed, exit code 0');
  expect(
    podProblem({ ...exited, metadata: { name: 'links-0', deletionTimestamp: '2027-01-01T00:00:00Z' } }),
  ).toBeUndefined();
});
