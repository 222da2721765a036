// SPDX-License-Identifier: Apache-2.0
// Tests K-I20: a valid change of a running cluster completes, and so does its reversal. Every mutable field is changed to a
// value that a seed generates from the CRD's schema, and the objects that the value names are created first.
// ROLLBACK_SEEDS=A..B runs other seeds.
import { defined } from '@shortlink/common/assert.ts';
import { it } from 'vitest';
import { RollbackScene } from './testing/rollback-scene.ts';
import { expectCompletion, groups, groupsAndSeeds, nextChange, original, randomFor } from './testing/valid-changes.ts';

async function checkChanges(group: string, seed: number): Promise<void> {
  const random = randomFor(group, seed);
  const pending = new Set(random.shuffle(defined(groups.get(group), group)));
  while (pending.size > 0) {
    const world = new RollbackScene(seed);
    await world.scene.want(original);
    await world.scene.settle();

    const change = await nextChange(world, pending, random);
    await expectCompletion(world, change, random);

    // An object store that has been used, and volumes that have grown, must stay.
    const reversal = Object.fromEntries(Object.keys(change).map((name) => [name, original[name]]));
    if ((await world.violationsOf(reversal)).length === 0) await expectCompletion(world, reversal, random);
  }
}

it.for(['apiTokens.*', 'tls'])('a change of spec.%s completes', { tags: ['integration'] }, async (group) =>
  checkChanges(group, 0),
);

it.for(groupsAndSeeds)('a change of spec.%s completes (seed %i)', { tags: ['slow'] }, async ([group, seed]) =>
  checkChanges(group, seed),
);
