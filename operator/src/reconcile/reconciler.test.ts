// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { describe, expect, it } from 'vitest';
import { allCrashPoints } from '../../testing/gateway/crash-points.ts';
import type { CrashPoint } from '../../testing/gateway/crash-points.ts';
import { resources } from '../desired/resources.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import { claims, clusters, pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';
import { uploadAnnotation } from './uploads/uploads.ts';

const never = new AbortController().signal;
const image = 'shortlink/node:next';

interface Scenario {
  readonly name: string;
  /** Setup that runs before the operator under test starts. */
  readonly before: (scene: Scene) => Promise<unknown>;
  readonly change: (scene: Scene) => Promise<unknown>;
  readonly replicas: number;
  readonly requestsUpload?: boolean;
}

const formed = async (scene: Scene): Promise<void> => {
  await scene.want({});
  await scene.settle();
};

const scenarios: readonly Scenario[] = [
  { name: 'cluster creation', before: async () => {}, change: async (scene) => scene.want({}), replicas: 3 },
  { name: 'a scale-up', before: formed, change: async (scene) => scene.want({ replicas: 5 }), replicas: 5 },
  {
    name: 'a scale-down',
    before: async (scene) => {
      await scene.want({ replicas: 5 });
      await scene.settle();
    },
    change: async (scene) => scene.want({ replicas: 3 }),
    replicas: 3,
  },
  { name: 'a rolling update', before: formed, change: async (scene) => scene.want({ image }), replicas: 3 },
  {
    name: 'a volume expansion',
    before: formed,
    change: async (scene) => scene.want({ storage: { size: '2Gi' } }),
    replicas: 3,
  },
  {
    name: 'recovery from the deletion of a pod and its volume',
    before: async (scene) => {
      await scene.want({ replicas: 4 });
      await scene.settle();
    },
    change: async ({ kubectl }) => {
      await kubectl.delete(claims, { namespace: 'default', name: 'data-links-1' }, {}, never);
      await kubectl.delete(pods, { namespace: 'default', name: 'links-1' }, {}, never);
    },
    replicas: 4,
  },
  {
    name: 'a requested upload',
    before: async (scene) => {
      const secret = { name: 'bucket-credentials' };
      await scene.secret(secret.name);
      await scene.want({ objectStore: { url: 's3://bucket/prefix', credentialsSecretRef: secret } });
      await scene.settle();
    },
    change: async (scene) => scene.want({}, { [uploadAnnotation]: '2030-01-01T01:00:00Z' }),
    replicas: 3,
    requestsUpload: true,
  },
  {
    name: 'the removal of a fence',
    before: async (scene) => {
      await scene.want({ fencedNodes: ['links-2'] });
      await scene.settle();
    },
    change: async (scene) => scene.want({ fencedNodes: [] }),
    replicas: 3,
  },
  {
    name: 'the return of a drained node',
    before: async (scene) => {
      await scene.want({ replicas: 4 });
      await scene.settle();
      await scene.want({ drainedNodes: ['links-1'] });
      const { status } = await scene.settle();
      expect(status?.nodes?.map(({ pod }) => pod).toSorted()).toEqual(['links-0', 'links-2', 'links-3']);
      expect(status?.replicas).toBe(4);
    },
    change: async (scene) => scene.want({ drainedNodes: [] }),
    replicas: 4,
  },
  {
    name: 'the resumption of a suspended cluster',
    before: async (scene) => {
      await formed(scene);
      await scene.want({ suspend: true });
      await scene.settle();
    },
    change: async (scene) => scene.want({ suspend: false }),
    replicas: 3,
  },
];

/**
 * Returns a function that asserts that every shard has a quorum. If the scenario starts without pods, the function
 * checks nothing.
 */
function checkOf(scene: Scene, { name }: Scenario): () => void {
  return name === 'cluster creation' || name === 'the resumption of a suspended cluster'
    ? () => {}
    : () => scene.nodes.model.assertQuorums(`during ${name}`);
}

/** Asserts that the pods, volumes, members and status match the spec. */
async function expectConverged(scene: Scene, { replicas, requestsUpload }: Scenario): Promise<void> {
  const { status, spec } = await scene.cluster();
  const names = Array.from({ length: replicas }, (_each, i) => `links-${i}`);
  const list = { namespace: 'default' };
  const podList = await scene.kubectl.list(pods, list, never);
  const claimList = await scene.kubectl.list(claims, list, never);
  expect(podList.items.map(({ metadata }) => metadata.name).toSorted()).toEqual(names);
  expect(claimList.items.map(({ metadata }) => metadata.name).toSorted()).toEqual(names.map((one) => `data-${one}`));
  expect(scene.nodes.model.nodes.map((node) => node.name).toSorted()).toEqual(names);
  expect(scene.nodes.model.nodes.some(({ isHeld, isDraining }) => isHeld || isDraining)).toBe(false);
  expect(status).toMatchObject({ readyReplicas: replicas, image: spec.image ?? 'shortlink/node:dev' });
  const sizes = claimList.items.map((claim) => JSON.stringify(claim).includes(`"storage":"${spec.storage.size}"`));
  expect(sizes).not.toContain(false);
  if (requestsUpload === true) expect(scene.nodes.model.uploads).toBeGreaterThan(0);
  const wantedImage = spec.image ?? 'shortlink/node:dev';
  expect(podList.items.every((pod) => JSON.stringify(pod).includes(`"image":"${wantedImage}"`))).toBe(true);
}

async function play(scenario: Scenario, crash?: CrashPoint): Promise<Scene> {
  const scene = new Scene();
  await scenario.before(scene);
  scene.replaceOperator(crash);
  await scenario.change(scene);
  await scene.settle(checkOf(scene, scenario));
  await expectConverged(scene, scenario);
  return scene;
}

describe('a cluster', () => {
  it('is created from a minimal spec, and causes no more writes after converging', { tags: ['slow'] }, async () => {
    const scene = new Scene();
    await scene.want({});
    const { status } = await scene.settle();
    expect(scene.errors).toEqual([]);
    expect(status).toMatchObject({
      replicas: 3,
      readyReplicas: 3,
      clusterID: 'cluster',
      image: 'shortlink/node:dev',
    });
    expect(status?.conditions?.find(({ type }) => type === 'Ready')).toMatchObject({
      status: 'True',
      reason: 'Serving',
    });
    const writes = scene.operator.gateway.writes.length;
    for (let i = 0; i < 50; i++) await scene.round();
    expect(scene.operator.gateway.writes.slice(writes)).toEqual([]);
  });

  it('gets new Secrets when it is deleted and recreated', async () => {
    const scene = new Scene();
    await scene.want({});
    await scene.settle();
    const key = { namespace: 'default', name: 'links-admin-token' };
    const secret = async () => scene.kubectl.get(resources.secret, key, never);
    await scene.kubectl.delete(clusters, { namespace: 'default', name: 'links' }, {}, never);
    for (let i = 0; i < 5; i++) await scene.round();
    expect(await secret()).toBeUndefined();
    await scene.want({});
    await scene.settle();
    expect(await secret()).toBeDefined();
  });

  it.each([
    ['IfNotPresent', 'IfNotPresent'],
    // If the operator sets no pull policy, the policy is derived from the image name.
    [undefined, 'Never'],
  ] as const)(
    'keeps the default image and pull policy that were in effect at its creation',
    async (set, imagePullPolicy) => {
      const scene = new Scene();
      const made = { image: 'shortlink/node:dev', imagePullPolicy };
      scene.replaceOperator(undefined, { defaultImage: made.image, defaultPullPolicy: set });
      await scene.want({});
      await scene.settle();
      scene.replaceOperator(undefined, { defaultImage: 'shortlink/node:later', defaultPullPolicy: 'Always' });
      const { status } = await scene.settle();
      expect(status?.defaultImage).toBe(made.image);
      expect(status?.defaultImagePullPolicy).toBe(set);
      const { items } = await scene.kubectl.list(pods, { namespace: 'default' }, never);
      for (const pod of items) expect(pod).toMatchObject({ spec: { containers: [made] } });
      expect(scene.operator.reported).toEqual([]);
    },
  );

  it.each([
    ['Retain', 3],
    ['DeleteVolumes', 0],
  ])('keeps or deletes its volumes according to deletionPolicy: %s', async (deletionPolicy, left) => {
    const scene = new Scene();
    await scene.want({ deletionPolicy: 'DeleteVolumes' });
    await scene.settle();
    await scene.want({ deletionPolicy });
    const { metadata } = await scene.settle();
    const { uid = '', resourceVersion = '' } = metadata;
    const whole = { uid, resourceVersion, propagation: 'Background' } as const;
    // Deletion works without an operator.
    scene.operator.end();
    await scene.kubectl.delete(clusters, { namespace: 'default', name: 'links' }, whole, never);
    for (let i = 0; i < 60; i++) await scene.double.run(1000);
    const list = { namespace: 'default' };
    expect((await scene.kubectl.list(pods, list, never)).items).toEqual([]);
    expect((await scene.kubectl.list(claims, list, never)).items).toHaveLength(left);
  });

  it(
    'returns to its original default image when spec.image is removed, even if the default has since changed',
    { tags: ['slow'] },
    async () => {
      const scene = new Scene();
      await formed(scene);
      await scene.want({ image: 'shortlink/node:next' });
      await scene.settle();
      scene.replaceOperator(undefined, { defaultImage: 'shortlink/node:newer', defaultPullPolicy: 'Always' });
      await scene.want({ image: undefined });
      const { status } = await scene.settle();
      expect(status).toMatchObject({ image: 'shortlink/node:dev', defaultImage: 'shortlink/node:dev' });
      const { items } = await scene.kubectl.list(pods, { namespace: 'default' }, never);
      expect(items.every((pod) => JSON.stringify(pod).includes('"image":"shortlink/node:dev"'))).toBe(true);
    },
  );

  it(
    'reports a rejected upload request as StepFailed, and still completes its rolling update',
    { tags: ['slow'] },
    async () => {
      const scene = new Scene();
      await formed(scene);
      const isNew = (pod: object): boolean => JSON.stringify(pod).includes('"image":"shortlink/node:next"');
      const all = async () => (await scene.kubectl.list(pods, { namespace: 'default' }, never)).items;
      // The nodes reject uploads until all three pods are updated. This simulates nodes that started before the cluster
      // had an object store.
      let updatedPods = 0;
      scene.nodes.rejects = ({ kind }) => kind === 'upload' && updatedPods < 3;
      const secret = { name: 'bucket-credentials' };
      await scene.secret(secret.name);
      const objectStore = { url: 's3://bucket/prefix', credentialsSecretRef: secret };
      await scene.want({ image: 'shortlink/node:next', objectStore }, { [uploadAnnotation]: '2030-01-01T01:00:00Z' });
      const reported: unknown[] = [];
      for (let round = 0; round < 200 && updatedPods < 3; round++) {
        await scene.round();
        updatedPods = (await all()).filter(isNew).length;
        const degraded = (await scene.cluster()).status?.conditions?.find(({ type }) => type === 'Degraded');
        if (degraded?.reason === 'StepFailed') reported.push(degraded.message);
      }
      expect(reported).toContain('The operator could not request an upload of all shards: upload is rejected.');
      const { status } = await scene.settle();
      expect(status?.upload?.completedAt).toBeDefined();
      expect((await all()).every(isNew)).toBe(true);
    },
  );

  it('expands its volumes but restarts no pod while the nodes reject admin commands', async () => {
    const scene = new Scene();
    await formed(scene);
    scene.replaceOperator();
    const rejected = new ClusterError('no leader of the meta group', false);
    scene.nodes.takeEpoch = async () => Promise.reject(rejected);
    await scene.want({ image: 'shortlink/node:next', storage: { size: '2Gi' } });
    for (let round = 0; round < 30; round++) await scene.round();
    const list = { namespace: 'default' };
    const volumes = (await scene.kubectl.list(claims, list, never)).items;
    for (const volume of volumes) expect(JSON.stringify(volume)).toContain('"storage":"2Gi"');
    const left = (await scene.kubectl.list(pods, list, never)).items;
    for (const pod of left) expect(JSON.stringify(pod)).toContain('"image":"shortlink/node:dev"');
    const { conditions = [] } = (await scene.cluster()).status ?? {};
    expect(conditions.find(({ type }) => type === 'Degraded')?.message).toContain('no leader of the meta group');
  });

  it('has a PodMonitor only while spec.monitoring.podMonitor is enabled', async () => {
    const scene = new Scene();
    const monitors = async () =>
      (await scene.kubectl.list(resources.podMonitor, { namespace: 'default' }, never)).items;
    await scene.want({ monitoring: { podMonitor: { enabled: true, labels: { release: 'prometheus' } } } });
    const { status } = await scene.settle();
    expect(status?.conditions?.find(({ type }) => type === 'Monitored')).toMatchObject({ status: 'True' });
    expect(await monitors()).toMatchObject([{ metadata: { name: 'links-nodes', labels: { release: 'prometheus' } } }]);
    await scene.want({ monitoring: { podMonitor: { enabled: false } } });
    await scene.settle();
    expect(await monitors()).toEqual([]);
    expect(scene.errors).toEqual([]);
  });
});

describe.each(scenarios)('$name', (scenario) => {
  it('converges even if the operator crashes halfway', async () => {
    const whole = await play(scenario);
    expect(whole.errors).toEqual([]);
    await play(scenario, { index: Math.floor(whole.operator.points.passed.length / 2), when: 'after' });
  });

  it('converges if the operator crashes before or after any write or admin command', { tags: ['slow'] }, async () => {
    const effects = (await play(scenario)).operator.points.passed;
    expect(effects.length).toBeGreaterThan(0);
    for (const crash of allCrashPoints(effects.length)) {
      const where = `${crash.when} ${effects[crash.index]} (${crash.index})`;
      await expect(play(scenario, crash), where).resolves.toBeDefined();
    }
  });
});

describe('a drain', () => {
  it(
    'removes the node and keeps its volume, even if the operator crashes at any write or admin command',
    { tags: ['slow'] },
    async () => {
      const drain = async (crash?: CrashPoint): Promise<Scene> => {
        const scene = new Scene();
        await scene.want({ replicas: 4 });
        await scene.settle();
        scene.replaceOperator(crash);
        const volumes = await scene.kubectl.list(claims, { namespace: 'default' }, never);
        await scene.want({ drainedNodes: ['links-3'] });
        await scene.settle(() => scene.nodes.model.assertQuorums('while a node is drained'));
        expect(scene.nodes.model.nodes.map(({ name }) => name).toSorted()).toEqual(['links-0', 'links-1', 'links-2']);
        const uids = ({ items }: typeof volumes) => items.map(({ metadata }) => metadata.uid);
        expect(uids(await scene.kubectl.list(claims, { namespace: 'default' }, never))).toEqual(uids(volumes));
        return scene;
      };
      const effects = (await drain()).operator.points.passed;
      expect(effects.length).toBeGreaterThan(0);
      for (const crash of allCrashPoints(effects.length)) await drain(crash);
    },
  );

  it('allows exactly one pod other than the drained pod to be evicted', async () => {
    const scene = new Scene();
    const evict = async (name: string) => scene.kubectl.evict({ namespace: 'default', name }, {}, never);
    for (const drainedNodes of [[], ['links-3'], []]) {
      await scene.want({ replicas: 4, drainedNodes });
      await scene.settle();
      await evict('links-0');
      await expect(evict('links-1')).rejects.toMatchObject({ status: 429 });
      // Kubernetes counts an eviction for two minutes if the pod is re-created before the budget's controller runs.
      await scene.double.run(120_000);
    }
  });

  it(
    "stops raising the disruption budget's maxUnavailable once a scale-down has removed the drained pod",
    { tags: ['slow'] },
    async () => {
      const scene = new Scene();
      await scene.want({ replicas: 4, drainedNodes: ['links-3'] });
      await scene.settle();
      const key = { namespace: 'default', name: 'links' };
      await scene.want({ replicas: 3 });
      for (let round = 0; round < 30; round++) {
        await scene.round();
        const set = await scene.kubectl.get(resources.statefulSet, key, never);
        const budget = await scene.kubectl.get(resources.disruptionBudget, key, never);
        expect([set, budget]).not.toMatchObject([{ spec: { replicas: 3 } }, { spec: { maxUnavailable: 2 } }]);
      }
      expect(await scene.kubectl.get(resources.statefulSet, key, never)).toMatchObject({ spec: { replicas: 3 } });
    },
  );
});
