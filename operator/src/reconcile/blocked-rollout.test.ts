// SPDX-License-Identifier: Apache-2.0
// @module-tag slow
import { beforeEach, expect, it } from 'vitest';
import { PluginRig } from '../cli/testing/plugin-rig.ts';
import { resources } from '../desired/resources.ts';
import { pods, storageClasses } from './kube/watched.ts';
import { secretOf, shareAuthorities } from './testing/given-certificates.ts';
import { mistypedUrl, storeOf, StoreScene } from './testing/store-scene.ts';

const never = new AbortController().signal;
let world: StoreScene;

async function seen() {
  const { status } = await world.scene.cluster();
  const active = status?.conditions?.filter(({ type }) => ['Reconciling', 'Blocked', 'Stalled'].includes(type));
  return [status?.summary, ...(active ?? []).map(({ type, reason }) => `${type}/${reason}`)];
}

async function messageOf(type: string) {
  return (await world.scene.cluster()).status?.conditions?.find((one) => one.type === type)?.message;
}

function warnings() {
  return world.scene.operator.events.filter(({ type }) => type === 'Warning').map(({ reason }) => reason);
}

async function pass(minutes: number): Promise<void> {
  await world.scene.double.run(minutes * 60_000, 30_000);
  await world.scene.rounds(2);
}

async function change(spec: Readonly<Record<string, unknown>>): Promise<void> {
  expect(await world.apply(spec)).toEqual([]);
  await world.scene.rounds(15);
}

beforeEach(async () => {
  world = new StoreScene();
  world.scene.nodes.joinProblem = () => undefined;
  await world.scene.want({});
  await world.scene.settle();
});

const unschedulable = { scheduling: { nodeSelector: { disk: 'typo' } } };

it('names a cause that has lasted ten minutes and warns once, but keeps Helm waiting', async () => {
  await change(unschedulable);
  await pass(9);
  expect(await seen()).toEqual(['Upgrading: 1 node down', 'Reconciling/RollingOut']);
  world.scene.replaceOperator();
  await pass(1);
  await pass(30);
  expect(await seen()).toEqual(['Blocked: pod links-2 not scheduled', 'Reconciling/RollingOut', 'Blocked/NoProgress']);
  expect(await messageOf('Blocked')).toContain('Unschedulable');
  expect(warnings()).toEqual(['RolloutBlocked']);
  expect((await new PluginRig(world.scene).run('status links')).out).toMatch(/Upgrading, degraded, blocked/);

  await world.apply({ scheduling: undefined });
  await world.scene.round();
  expect(await seen()).not.toContain('Blocked/NoProgress');
  expect((await world.scene.settle()).status?.rollout).toBeUndefined();
  expect(await seen()).toEqual(['Healthy']);
});

it('is stalled after the progress deadline, and resumes when the cause ends', async () => {
  const { core } = world.scene.double;
  core.admission = ({ kind }) => (kind === 'Pod' ? 'serviceaccount "typo" not found' : undefined);
  await change({ serviceAccount: { name: 'typo' }, progressDeadline: '20m' });
  await pass(10);
  expect(await seen()).toEqual(['Blocked: pod links-2 rejected', 'Reconciling/RollingOut', 'Blocked/NoProgress']);
  await pass(10);
  expect(await seen()).toEqual([
    'Stalled: pod links-2 rejected',
    'Stalled/ProgressDeadlineExceeded',
    'Blocked/NoProgress',
  ]);
  expect(warnings()).toEqual(['RolloutBlocked', 'RolloutStalled']);
  core.admission = () => undefined;
  await world.scene.settle();
  expect(await seen()).toEqual(['Healthy']);
});

it('applies the same rule to a step that keeps failing, and to a wait without a failed pod', async () => {
  world.scene.double.core.updateAdmission = ({ kind }) => (kind === 'StatefulSet' ? 'image is required' : undefined);
  await change({ logLevel: 'debug', progressDeadline: '2m' });
  await pass(2);
  expect(await seen()).toContain('Stalled: waiting to apply StatefulSet links');
  expect(await messageOf('Stalled')).toContain('image is required');

  world.scene.double.core.updateAdmission = () => undefined;
  await world.scene.kubectl.create(resources.secret, secretOf(world.scene, 'mine'), never);
  const before = world.scene.uids(pods);
  await change({ tls: { mode: 'Secret', secretRef: { name: 'mine' } } });
  expect(await seen()).toEqual(['Upgrading: change rejected', 'Reconciling/RollingOut']);
  await pass(2);
  expect(await seen()).toContain("Stalled: waiting for Secrets links-nodes-tls and mine to trust each other's CA");
  expect(world.scene.uids(pods)).toEqual(before);
  await shareAuthorities(world.scene, ['links-nodes-tls', 'mine']);
  await world.scene.settle();
  expect(await seen()).toEqual(['Healthy']);
});

it('does not count a slow rollout whose pods keep becoming ready', async () => {
  const { double, nodes } = world.scene;
  nodes.scripted.waitReason = ({ metadata }) =>
    double.clock.nowMs() - Date.parse(String(metadata.creationTimestamp)) < 8 * 60_000
      ? 'ContainerCreating'
      : undefined;
  await change({ logLevel: 'debug', progressDeadline: '10m' });
  for (let pod = 0; pod < 3; pod++) {
    await pass(7);
    expect(await seen()).toContain('Reconciling/RollingOut');
    await pass(1);
    await world.scene.rounds(10);
  }
  expect(await seen()).toEqual(['Healthy']);
  expect(warnings()).toEqual([]);
});

interface HeldDrain {
  /** Moves one replica, or removes the empty node. */
  readonly step: () => boolean;
  movingChunks: number;
  hasLearner: boolean;
}

/** Starts a drain of `links-3` that advances only when the test says so. The node has a replica of eight shards. */
async function holdDrain(spec: Readonly<Record<string, unknown>>): Promise<HeldDrain> {
  await change({ replicas: 4 });
  const { nodes } = world.scene;
  const { model } = nodes;
  const replicas = model.nodes.slice(1).map(({ id }) => id);
  for (let id = 4; id < 12; id++) model.shards.unshift({ id, replicas, leader: replicas[0] });
  const held: HeldDrain = { step: model.drain.bind(model), movingChunks: 0, hasLearner: false };
  model.drain = () => false;
  const report = nodes.report.bind(nodes);
  nodes.report = async (address) => {
    const { map, ring, ...rest } = await report(address);
    const learners = held.hasLearner ? [{ nodeId: String(model.nodes[0]?.id), isLearner: true }] : [];
    const shards = map?.shards.map((one) =>
      one.id === 11 ? { ...one, replicas: [...one.replicas, ...learners] } : one,
    );
    return {
      ...rest,
      map: map && shards && { ...map, shards },
      ring: ring && { ...ring, chunks: { ...ring.chunks, moving: held.movingChunks } },
    };
  };
  await change(spec);
  // A draining node fails its readiness probe.
  nodes.scripted.unready.add('links-3');
  await world.scene.rounds(2);
  return held;
}

async function addStorageClass(name: string): Promise<void> {
  const [standard = expect.unreachable()] = world.scene.double.core.list(storageClasses);
  await world.scene.kubectl.create(storageClasses, { ...standard, metadata: { name } }, never);
}

const drains = [
  ['a scale-down', { replicas: 3 }],
  ['spec.drainedNodes', { drainedNodes: ['links-3'] }],
  ['a new storage class', { storage: { size: '1Gi', storageClassName: 'fast' } }],
] as const;

it.each(drains)('names a stuck drain for %s, until it advances', async (_, spec) => {
  await addStorageClass('fast');
  const drain = await holdDrain(spec);
  await pass(9);
  expect(await seen()).not.toContain('Blocked/NoProgress');
  await pass(2);
  expect(await seen()).toContain('Blocked/NoProgress');
  expect(await messageOf('Blocked')).toMatch(/waiting for node links-3 to hand over .*left to move: 8 replicas/);
  expect(warnings()).toEqual(['RolloutBlocked']);
  drain.step();
  await world.scene.rounds(2);
  expect(await seen()).not.toContain('Blocked/NoProgress');
});

it.each(drains)('does not count a slow drain for %s while replicas or chunks move', async (_, spec) => {
  await addStorageClass('fast');
  const drain = await holdDrain({ ...spec, progressDeadline: '10m' });
  for (const chunks of [30, 20, 10]) {
    drain.movingChunks = chunks;
    await world.scene.rounds(2);
    await pass(8);
  }
  for (let replica = 0; replica < 3; replica++) {
    drain.step();
    await world.scene.rounds(2);
    await pass(8);
  }
  expect([await seen(), warnings()]).toEqual([expect.arrayContaining(['Reconciling/RollingOut']), []]);
});

it('allows an additional hour for the copy of one replica', async () => {
  const drain = await holdDrain({ replicas: 3, progressDeadline: '5m' });
  for (const hasLearner of [true, false, true]) {
    drain.hasLearner = hasLearner;
    await world.scene.rounds(2);
    await pass(hasLearner ? 60 : 1);
  }
  expect(warnings()).toEqual([]);
  await pass(7);
  expect(await seen()).toContain('Stalled/ProgressDeadlineExceeded');
});

it('allows additional time for the uploads that precede a drain', async () => {
  await change({ objectStore: { url: 's3://right/links' }, chunks: { drainUploadTimeout: '30m' } });
  await world.scene.settle();
  await holdDrain({ replicas: 3 });
  await pass(38);
  expect(warnings()).toEqual([]);
  await pass(3);
  expect(await seen()).toContain('Blocked/NoProgress');
});

it('does not count a long restore, unless another pod cannot start', async () => {
  world = new StoreScene();
  const { nodes } = world.scene;
  world.waitReason = 'PodInitializing';
  const restore = { objectStore: { url: 's3://right/links' }, bootstrap: { fromObjectStore: {} } };
  await world.scene.want({ ...restore, progressDeadline: '10m' });
  await world.scene.rounds(25);
  await pass(30);
  expect((await seen()).slice(1)).toEqual(['Reconciling/RollingOut']);
  expect(warnings()).toEqual([]);

  nodes.scripted.waitReason = ({ metadata }) =>
    metadata.name === 'links-1' ? 'CreateContainerConfigError' : 'PodInitializing';
  await pass(1);
  await pass(11);
  expect(await seen()).toContain('Stalled/ProgressDeadlineExceeded');
});

it.each([
  ['is slow', 'links-2', 'unknown: the safety check could not finish: PUT a: timed out after 1 ms (attempt 2)'],
  ['is slow to delete', 'links-2', 'the safety check cannot remove its test objects: DELETE a: timed out after 9 ms'],
  ['fails only on an outdated pod', 'links-0', 'the safety check could not run: AccessDenied'],
])('keeps Helm waiting for a new object store that %s', async (_, node, message) => {
  const { nodes } = world.scene;
  const { problemsOf } = nodes;
  nodes.problemsOf = () => [
    { reason: 'ObjectStoreFailing', message, nodes: [node] },
    { reason: 'ObjectStoreUnchecked', message: 'the check has not passed yet', nodes: ['links-2'] },
  ];
  await change({ objectStore: { url: 's3://right/links' } });
  await pass(3);
  expect(await seen()).toContain('Reconciling/RollingOut');
  await pass(8);
  expect(await seen()).toContain('Blocked/NoProgress');
  nodes.problemsOf = problemsOf;
  await world.scene.settle();
  expect(await seen()).toEqual(['Healthy']);
});

it('stops a mistyped object store at the first pod, and restarts the others once for the correction', async () => {
  await change({ objectStore: { url: mistypedUrl } });
  await pass(2);
  expect(world.pods().map(storeOf).filter(Boolean)).toEqual([mistypedUrl]);
  expect(await seen()).toEqual(['Stalled: object store failing', 'Stalled/ObjectStoreFailed']);
  await change({ objectStore: { url: 's3://right/links' } });
  await world.scene.settle();
  expect(world.pods().map(storeOf)).toEqual(Array(3).fill('s3://right/links'));
  expect(world.scene.operator.events.filter(({ reason }) => reason === 'DeletePod')).toHaveLength(5);
});

it('completes a change of the token whose previous Secret is deleted', async () => {
  await world.scene.secret('mine');
  await world.apply({ apiTokens: { secretRef: { name: 'mine' } } });
  await world.scene.kubectl.delete(resources.secret, { namespace: 'default', name: 'links-admin-token' }, {}, never);
  await pass(1);
  await world.scene.settle();
  expect(await seen()).toEqual(['Healthy']);
});

it('names a deleted Secret whose token a new operator does not know, and continues once it exists again', async () => {
  await world.scene.secret('mine');
  await world.scene.kubectl.delete(resources.secret, { namespace: 'default', name: 'links-admin-token' }, {}, never);
  world.scene.replaceOperator();
  await change({ apiTokens: { secretRef: { name: 'mine' } } });
  await pass(10);
  expect(await seen()).toContain('Blocked: admin token rejected');
  expect(await messageOf('Blocked')).toContain('Secret links-admin-token');
  await world.scene.secret('links-admin-token');
  await world.scene.settle();
  expect(await seen()).toEqual(['Healthy']);
});

it('warns once when a node becomes OUT, and when the quorum is lost', async () => {
  const { nodes } = world.scene;
  nodes.scripted.crashing.set('links-1', 1);
  await world.scene.rounds(2);
  nodes.scripted.waitReason = () => 'CrashLoopBackOff';
  for (const node of nodes.model.nodes) if (node.name === 'links-1') node.liveness = 'out';
  await world.scene.rounds(5);
  expect(warnings()).toEqual(['NodeOut']);
  world.losePod('links-2');
  await pass(2);
  await pass(2);
  expect(warnings().filter((reason) => reason !== 'NotReady')).toEqual(['NodeOut', 'QuorumLost']);
});

it('names a memory limit that is too low when a pod fails', async () => {
  world.waitReason = 'CreateContainerError';
  await change({ resources: { limits: { memory: '512m' } } });
  expect(await messageOf('Degraded')).toMatch(/^The memory limit is 512m \(.*thousandths.*at least 512Mi/);
});

it('does not claim to have removed a node whose pod never ran', async () => {
  world.waitReason = 'ContainerCreating';
  await change({ replicas: 4 });
  await change({ replicas: 3 });
  const notes = world.scene.operator.events.filter(({ reason }) => reason === 'SetReplicas').map(({ note }) => note);
  expect(notes.at(-1)).toContain('pod links-3 is not a member');
});

it('is Creating throughout its first start', async () => {
  world = new StoreScene();
  const { scene } = world;
  scene.nodes.scripted.unready.add('links-1');
  await scene.want({});
  const summaries = new Set();
  for (let round = 0; round < 40; round++) {
    await scene.round();
    const node = scene.nodes.model.nodes.find(({ name }) => name === 'links-1');
    if (node !== undefined) node.liveness = round < 25 ? 'down' : 'alive';
    if (round === 30) scene.nodes.scripted.unready.clear();
    summaries.add((await scene.cluster()).status?.summary);
  }
  expect([...summaries]).toEqual(['Creating', 'Healthy']);
  expect(warnings()).toEqual([]);
});
