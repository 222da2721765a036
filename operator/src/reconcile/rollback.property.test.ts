// SPDX-License-Identifier: Apache-2.0
// Tests K-I18: if a change fails, reverting the spec is accepted and restores the cluster, and a stalled change never
// costs the quorum. For one field of the spec, a seed chooses a wrong value, how pods fail with it, a kind whose writes
// are rejected, and the pods that are lost meanwhile. ROLLBACK_SEEDS=A..B runs other seeds for every field.
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import type { Pod } from '../../testing/kinds/workloads.ts';
import { SeededRandom } from '../../testing/seeded-random.ts';
import type { Fields } from '../crd/schema.ts';
import { podHashAnnotation } from '../desired/names.ts';
import { resources } from '../desired/resources.ts';
import type { KubeObject } from '../ports/kube-api.ts';
import { isTrue } from './kube/kube-views.ts';
import { crd, RollbackScene } from './testing/rollback-scene.ts';
import { oneOf, wrongValue } from './testing/wrong-values.ts';

const schemas = defined(crd.properties?.['spec']?.properties, 'the fields of the spec');
const original: Fields = { replicas: 3, storage: { size: '1Gi' }, monitoring: { podMonitor: { enabled: true } } };
/** The CRD accepts no change to these on their own. */
const fixedFields = ['bootstrap', 'shards', 'region', 'regions'];
/** These stop pods or the operator on purpose, so only their rollback is checked. */
const stoppingFields = ['suspend', 'paused', 'fencedNodes'];
const fields = Object.keys(schemas).filter((field) => !fixedFields.includes(field));
/** The fields that the CRD requires together with another one. */
const requiredWith: Readonly<Record<string, Fields>> = {
  backup: { objectStore: { url: 's3://other/links' } },
  oidc: { api: { publicUrl: 'https://links.example' } },
};
const failures = ['ImagePullBackOff', 'CrashLoopBackOff', 'ContainerCreating', 'unready', 'rejected', 'none'] as const;
const startMs = 3000;

function hashOf({ metadata }: KubeObject): string | undefined {
  return metadata.annotations?.[podHashAnnotation];
}

/** Makes each pod fail that starts with another template or other options than the current ones. */
function breakChangedPods(world: RollbackScene, failure: (typeof failures)[number]): (pod: Pod) => boolean {
  const { double, nodes } = world.scene;
  const optionsOf = (pod: Pod) => world.configOf(pod)?.replace(/^cluster\.join.*$/m, '');
  const good = defined(world.pods()[0], 'a pod');
  const goodOptions = optionsOf(good);
  const isChanged = (pod: Pod): boolean => hashOf(pod) !== hashOf(good) || optionsOf(pod) !== goodOptions;
  nodes.scripted.waitReason = (pod) => {
    const { name, creationTimestamp } = pod.metadata;
    if (double.clock.nowMs() - Date.parse(String(creationTimestamp)) < startMs) return 'ContainerCreating';
    nodes.scripted.unready.delete(name);
    if (!isChanged(pod) || failure === 'none') return undefined;
    if (failure !== 'unready') return failure;
    nodes.scripted.unready.add(name);
    return undefined;
  };
  double.core.admission = (object) =>
    failure === 'rejected' && object.kind === 'Pod' && hashOf(object) !== hashOf(good) ? 'exceeded quota' : undefined;
  return isChanged;
}

async function makeMistake(world: RollbackScene, field: string, random: SeededRandom): Promise<Fields> {
  // A release often changes the image as well, and may add a label to every object.
  const others = oneOf(random, [{}, { image: 'typo' }, { image: 'typo', inheritedMetadata: { labels: { a: 'b' } } }]);
  for (let attempt = 0; attempt < 100; attempt++) {
    const value = wrongValue(defined(schemas[field], field), original[field], random);
    const change = { ...others, ...requiredWith[field], [field]: value };
    if ((await world.apply(change)).length === 0) return change;
  }
  throw new Error(`the CRD accepts no generated value for spec.${field}`);
}

async function disrupt(world: RollbackScene, random: SeededRandom): Promise<void> {
  const ready = random.shuffle(world.readyPods());
  const { crashing } = world.scene.nodes.scripted;
  const disruption = oneOf(random, ['one pod', 'two pods', 'container']);
  if (random.int(2) === 0) world.scene.replaceOperator();
  if (disruption === 'container') crashing.set(oneOf(random, ready), 137);
  else for (const name of ready.slice(0, disruption === 'one pod' ? 1 : 2)) world.losePod(name);
  await world.scene.round();
  crashing.clear();
  await world.scene.rounds(10);
  await world.wait(120_000);
}

async function checkRollback(field: string, seed: number): Promise<void> {
  const random = new SeededRandom(Buffer.from(field).reduce((sum, byte) => sum + byte, seed * 10_000));
  const world = new RollbackScene(seed);
  const { scene } = world;
  await scene.want(original);
  await scene.settle();

  const failure = oneOf(random, failures);
  const isChanged = breakChangedPods(world, failure);
  const rejectedKind = oneOf(random, Object.values(resources)).kind;
  scene.double.core.updateAdmission = ({ kind }) => (kind === rejectedKind ? 'denied by a policy' : undefined);
  world.failStoreChecks();
  const change = await makeMistake(world, field, random);
  const history = JSON.stringify({ change, failure, rejectedKind });
  await scene.rounds(25);
  await world.wait(130_000);

  if (!stoppingFields.includes(field) && random.int(4) > 0) {
    await disrupt(world, random);
    const size = scene.nodes.model.nodes.length;
    expect(world.readyPods().length, `ready pods during ${history}`).toBeGreaterThanOrEqual(size - 1);
  }

  const reverted = Object.fromEntries(Object.keys(change).map((name) => [name, original[name]]));
  // Volumes that have grown cannot shrink, by design.
  const storage = { size: (await scene.cluster()).status?.volumeSize };
  expect(await world.apply({ ...reverted, storage }), `reverting ${history}`).toEqual([]);
  const isRestored = (): boolean => world.readyPods().length === 3 && !world.pods().some(isChanged);
  for (let round = 0; round < 200 && !isRestored(); round++) await scene.round();
  expect(isRestored(), `the pods after reverting ${history}`).toBe(true);

  scene.double.core.updateAdmission = () => undefined;
  const { status } = await scene.settle();
  const active = ['Ready', 'Degraded', 'Reconciling', 'Stalled'].filter((type) => isTrue(status?.conditions, type));
  expect(active, `the conditions after reverting ${history}`).toEqual(['Ready']);
}

it.for(['replicas', 'backup'])('a wrong spec.%s can be rolled back', { tags: ['integration'] }, async (field) =>
  checkRollback(field, 1),
);

const [firstSeed = 1, lastSeed = firstSeed] = process.env['ROLLBACK_SEEDS']?.split('..').map(Number) ?? [];
const seeds = Array.from({ length: lastSeed - firstSeed + 1 }, (_, i) => firstSeed + i);

it.for(seeds.flatMap((seed) => fields.map((field) => [field, seed] as const)))(
  'a wrong spec.%s can be rolled back (seed %i)',
  { tags: ['slow'] },
  async ([field, seed]) => checkRollback(field, seed),
);
