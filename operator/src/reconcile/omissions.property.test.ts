// SPDX-License-Identifier: Apache-2.0
// Tests K-I21: omitting a field never removes data or a protection. A seed gives every mutable field a value. The fields
// are then either removed from the running cluster, or the cluster is re-created over its volumes without them.
// ROLLBACK_SEEDS=A..B runs other seeds.
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { replicasOf } from '../crd/replicas.ts';
import type { Fields } from '../crd/schema.ts';
import { resources } from '../desired/resources.ts';
import { secretText } from './certificates/secret-states.ts';
import type { ClaimObject } from './kube/kube-views.ts';
import { claims } from './kube/watched.ts';
import { RollbackScene } from './testing/rollback-scene.ts';
import { storeOf } from './testing/store-scene.ts';
import { expectCompletion, groups, groupsAndSeeds, nextChange, original, randomFor } from './testing/valid-changes.ts';

const ways = ['removed', 'omitted from a reinstall'] as const;
type Way = (typeof ways)[number];

/** Returns the admin tokens that the pods accept. */
function tokensOf(world: RollbackScene): readonly string[] {
  return world.pods().map(({ metadata: { namespace }, spec }) => {
    const name = spec.volumes?.find((volume) => volume.name === 'tokens')?.secret?.secretName ?? '';
    return secretText(world.scene.double.core.get(resources.secret, { namespace, name }), 'token');
  });
}

function classesOf({ scene }: RollbackScene): ReadonlySet<string | undefined> {
  const all: readonly ClaimObject[] = scene.double.core.list(claims);
  return new Set(all.map(({ spec }) => spec?.storageClassName));
}

async function checkOmission(group: string, way: Way, seed: number): Promise<void> {
  const random = randomFor(group, seed);
  const pending = new Set(random.shuffle(defined(groups.get(group), group)));
  while (pending.size > 0) {
    const world = new RollbackScene(seed);
    const { scene } = world;
    await scene.want(original);
    await scene.settle();
    const firstTokens = tokensOf(world);
    const change = await nextChange(world, pending, random);
    await expectCompletion(world, change, random);
    const withdrawn = firstTokens.filter((token) => !tokensOf(world).includes(token));
    const before = { claims: scene.uids(claims), classes: classesOf(world) };

    const { storage, objectStore } = (await scene.cluster()).spec;
    const replicas = replicasOf(await scene.cluster());
    const omitted = Object.fromEntries(Object.keys(change).map((name) => [name, undefined]));
    const minimal: Fields = { ...omitted, storage: { size: storage.size } };
    const history = `${JSON.stringify(change)} was ${way}`;
    if (way === 'omitted from a reinstall') await world.recreate(minimal);
    // The API server names the cause of its rejection.
    else if ((await world.violationsOf(minimal)).length > 0) continue;
    else await expectCompletion(world, minimal, random);
    const { status } = await scene.settle();

    expect(scene.uids(claims), `the volumes after ${history}`).toEqual(before.claims);
    expect(
      tokensOf(world).filter((token) => withdrawn.includes(token)),
      `old tokens after ${history}`,
    ).toEqual([]);
    if (objectStore !== undefined) {
      expect(
        world.pods().filter((pod) => storeOf(pod) !== objectStore.url),
        `the pods after ${history}`,
      ).toEqual([]);
      const stalled = status?.conditions?.find(({ type }) => type === 'Stalled');
      expect(stalled, history).toMatchObject({ reason: 'Refused', message: expect.stringContaining(objectStore.url) });
      await scene.want(change);
    }
    await scene.want({ replicas: replicas + 1 });
    expect((await scene.settle()).status, history).toMatchObject({ readyReplicas: replicas + 1 });
    expect(classesOf(world), `the storage classes after ${history}`).toEqual(before.classes);
  }
}

const withWays = <T extends readonly unknown[]>(rest: T) => ways.map((way) => [way, ...rest] as const);

it.for(['storage.*', 'objectStore.*'].flatMap((group) => withWays([group] as const)))(
  'nothing is lost if these fields are %s: spec.%s',
  { tags: ['integration'] },
  async ([way, group]) => checkOmission(group, way, 0),
);

// `DeleteVolumes` leaves no volumes over which the cluster could be reinstalled.
const cases = groupsAndSeeds
  .flatMap(withWays)
  .filter(([way, group]) => way === 'removed' || group !== 'deletionPolicy');

it.for(cases)(
  'nothing is lost if these fields are %s: spec.%s (seed %i)',
  { tags: ['slow'] },
  async ([way, group, seed]) => checkOmission(group, way, seed),
);
