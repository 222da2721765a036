// SPDX-License-Identifier: Apache-2.0
// Tests K-I19: an object store that is in use is not replaced, the spec can always return to it, and any other store can be
// corrected. For each origin of a cluster, a seed chooses what the operator misses, how the pods go down, and the edit.
// ROLLBACK_SEEDS=A..B runs other seeds.
import { expect, it } from 'vitest';
import { SeededRandom } from '../../testing/seeded-random.ts';
import { isTrue } from './kube/kube-views.ts';
import { mistypedUrl, storeOf, StoreScene } from './testing/store-scene.ts';
import { oneOf } from './testing/wrong-values.ts';

const right = { url: 's3://right/links' };
const empty = { url: 's3://empty/links' };
const mistyped = { url: mistypedUrl };
const missingSecret = { credentialsSecretRef: { name: 'missing' } };
const origins = ['new cluster', 'joining region', 're-created cluster'] as const;
type Origin = (typeof origins)[number];

/** Returns as soon as the StatefulSet exists, so that the operator has seen none of its nodes. */
async function create(world: StoreScene, origin: Origin, objectStore: object): Promise<void> {
  const { scene } = world;
  if (origin === 'joining region') await world.joinCluster(right.url, { objectStore });
  else await scene.want({ objectStore: origin === 'new cluster' ? objectStore : right });
  if (origin === 're-created cluster') {
    await untilPodsExist(world);
    await world.runWithoutOperator();
    await world.recreate({ objectStore });
  }
  await untilPodsExist(world);
}

async function untilPodsExist(world: StoreScene): Promise<void> {
  for (let round = 0; round < 30 && world.pods().length === 0; round++) await world.scene.round();
  expect(world.pods()).toHaveLength(3);
}

async function expectRightStore(world: StoreScene, history: string): Promise<void> {
  const { status } = await world.scene.settle();
  expect(world.pods().map(storeOf), `the pods after ${history}`).toEqual(Array(3).fill(right.url));
  expect(status?.objectStore, `the status after ${history}`).toEqual({ ...right, used: true });
  const active = ['Ready', 'Reconciling', 'Stalled'].filter((type) => isTrue(status?.conditions, type));
  expect(active, `the conditions after ${history}`).toEqual(['Ready']);
}

async function checkUsedStore(origin: Origin, seed: number): Promise<void> {
  const random = new SeededRandom(seed * 10 + origins.indexOf(origin));
  const world = new StoreScene(seed);
  const { scene } = world;
  const stop = oneOf(random, ['CrashLoopBackOff', 'ContainerCreating', 'suspend']);
  const objectStore =
    random.int(4) === 0 ? undefined : oneOf(random, [empty, mistyped, { ...empty, ...missingSecret }]);
  const lostStatus = oneOf(random, ['never', 'before the edit', 'after the edit', 'at the end']);
  // Only the nodes' check identifies the store of objects that the resource may not have written.
  const hasOutage = origin === 'new cluster' && random.int(2) === 0;
  const history = JSON.stringify({ stop, objectStore, lostStatus, hasOutage });

  await create(world, origin, right);
  await world.runWithoutOperator();
  expect(world.usedUrl).toBe(right.url);
  world.hasOutage = hasOutage;
  world.waitReason = stop === 'suspend' ? 'ContainerCreating' : stop;
  for (const { metadata } of world.pods()) world.losePod(metadata.name);
  await world.runWithoutOperator();
  await world.apply({ suspend: stop === 'suspend' });
  if (lostStatus === 'before the edit') await world.loseStatus();
  scene.replaceOperator();
  await scene.rounds(random.int(6));

  await world.apply({ objectStore });
  if (lostStatus === 'after the edit') await world.loseStatus();
  await scene.rounds(random.int(20));
  world.waitReason = undefined;
  await world.apply({ suspend: false });
  await scene.rounds(30);
  if (lostStatus === 'at the end') await world.loseStatus();
  await scene.rounds(5);
  expect([...world.givenUrls].filter(Boolean), `the stores of the pods during ${history}`).toEqual([right.url]);
  const { spec, status } = await scene.cluster();
  expect(status?.objectStore?.url, `the accepted store during ${history}`).toBe(right.url);
  if (spec.objectStore?.url !== right.url) expect(isTrue(status?.conditions, 'Stalled'), history).toBe(true);

  world.hasOutage = false;
  expect(await world.apply({ objectStore: right }), `reverting ${history}`).toEqual([]);
  await expectRightStore(world, history);
}

async function checkWrongStore(origin: Origin, seed: number): Promise<void> {
  const random = new SeededRandom(seed * 10 + origins.indexOf(origin));
  const world = new StoreScene(seed);
  const { scene } = world;
  // An empty store is a mistake only if the cluster has objects in another.
  const wrong = oneOf(random, origin === 'new cluster' ? [mistyped] : [mistyped, empty]);
  const objectStore = { ...wrong, ...oneOf(random, [{}, missingSecret]) };
  const mishap = oneOf(random, ['none', 'lost pods', 'lost status', 're-created again']);
  const history = JSON.stringify({ objectStore, mishap });

  await create(world, origin, objectStore);
  await scene.rounds(random.int(10));
  if (mishap === 'lost pods') for (const { metadata } of world.pods()) world.losePod(metadata.name);
  if (mishap === 'lost status') await world.loseStatus();
  if (mishap === 're-created again') await world.recreate({});
  await world.wait(120_000);

  expect(await world.apply({ objectStore: right }), `correcting ${history}`).toEqual([]);
  await expectRightStore(world, history);
  // Without a store, empty nodes would not notice that the corrected one already contains a cluster.
  expect([...world.foundingUrls], `the founders after ${history}`).not.toContain(undefined);
}

it.for(origins)('a %s keeps a store that it used unobserved', { tags: ['integration'] }, async (origin) =>
  checkUsedStore(origin, 0),
);

it.for(origins)('the wrong store of a %s can be corrected', { tags: ['slow'] }, async (origin) =>
  checkWrongStore(origin, 0),
);

it('a restore starts once its mistyped store has been corrected', { tags: ['integration'] }, async () => {
  const world = new StoreScene();
  await world.scene.want({ objectStore: mistyped, bootstrap: { fromObjectStore: {} } });
  await untilPodsExist(world);
  expect(await world.apply({ objectStore: right })).toEqual([]);
  await expectRightStore(world, 'the correction');
  expect([...world.foundingUrls]).toEqual([right.url]);
  expect(JSON.stringify(world.pods())).toContain('rebuild-volume');
});

it('a new cluster forms once its mistyped store has been removed', { tags: ['integration'] }, async () => {
  const world = new StoreScene();
  await create(world, 'new cluster', mistyped);
  expect(await world.apply({ objectStore: undefined })).toEqual([]);
  const { status } = await world.scene.settle();
  expect(status).toMatchObject({ readyReplicas: 3, objectStore: { url: '', used: false } });
});

it(
  'a re-created cluster recovers by removing a store with which no node starts',
  { tags: ['integration'] },
  async () => {
    const world = new StoreScene();
    const { scene } = world;
    await scene.want({});
    await scene.settle();
    await world.recreate({});
    await scene.settle();
    scene.nodes.scripted.waitReason = (pod) => (storeOf(pod) === undefined ? undefined : 'CrashLoopBackOff');
    await world.apply({ objectStore: right });
    await scene.rounds(3);
    for (const { metadata } of world.pods()) world.losePod(metadata.name);
    await world.runWithoutOperator();
    expect(world.readyPods()).toEqual([]);

    expect(await world.apply({ objectStore: undefined })).toEqual([]);
    await scene.rounds(30);
    expect((await scene.cluster()).status).toMatchObject({ readyReplicas: 3, objectStore: { url: '', used: false } });
  },
);

it(
  'pods that lack the store of their chunks are not ready, and get it one at a time',
  { tags: ['integration'] },
  async () => {
    const world = new StoreScene();
    const { scene } = world;
    await create(world, 'new cluster', right);
    // The operator has not seen the store pass its check, so the claims do not record it.
    await world.runWithoutOperator();
    await world.recreate({ objectStore: undefined });
    await world.wait(90_000);
    expect([world.pods().length, world.readyPods()]).toEqual([3, []]);
    const degraded = (await scene.cluster()).status?.conditions?.find(({ type }) => type === 'Degraded');
    expect(degraded?.message).toContain('set objectStore.url');

    expect(await world.apply({ objectStore: right })).toEqual([]);
    await scene.settle(() => scene.nodes.model.assertQuorums('while the pods get the store'));
    await expectRightStore(world, 'the correction');
  },
);

it('a region keeps a failing store in which the cluster has objects', { tags: ['integration'] }, async () => {
  const world = new StoreScene();
  world.hasOutage = true;
  await create(world, 'joining region', right);
  await world.scene.rounds(10);
  expect(await world.apply({ objectStore: undefined })).toEqual([]);
  await world.scene.rounds(20);
  expect([...world.givenUrls]).toEqual([right.url]);

  world.hasOutage = false;
  expect(await world.apply({ objectStore: right })).toEqual([]);
  await expectRightStore(world, 'the removal');
});

it('a resource that adopts running pods does not give them another store', { tags: ['integration'] }, async () => {
  const world = new StoreScene();
  await create(world, 'new cluster', right);
  await world.scene.settle();
  await world.recreate({ objectStore: empty }, 'Orphan');
  await world.scene.rounds(20);
  world.losePod('links-0');
  await world.scene.rounds(10);
  expect([...world.givenUrls]).toEqual([right.url]);

  expect(await world.apply({ objectStore: right })).toEqual([]);
  await expectRightStore(world, 'the adoption');
});

const [firstSeed = 1, lastSeed = firstSeed + 3] = process.env['ROLLBACK_SEEDS']?.split('..').map(Number) ?? [];
const seeds = Array.from({ length: lastSeed - firstSeed + 1 }, (_, i) => firstSeed + i);
const cases = seeds.flatMap((seed) => origins.map((origin) => [origin, seed] as const));

it.for(cases)('a %s keeps a store that it used unobserved (seed %i)', { tags: ['slow'] }, async ([origin, seed]) =>
  checkUsedStore(origin, seed),
);

it.for(cases)('the wrong store of a %s can be corrected (seed %i)', { tags: ['slow'] }, async ([origin, seed]) =>
  checkWrongStore(origin, seed),
);
