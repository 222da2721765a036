// SPDX-License-Identifier: Apache-2.0
// Tests the promise at the top of docs/guarantees.md: a short URL leads to its own link, or it has stopped because of a
// step that said so. It never leads to another link.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { expect, test } from 'vitest';
import { FakeShards } from '../services/testing/fake-shards.ts';
import { startSite } from './testing/printed-links/site.ts';
import { randomSteps, runStep } from './testing/printed-links/steps.ts';
import { checkPromise } from './testing/printed-links/world.ts';
import type { World } from './testing/printed-links/world.ts';

async function run(stepsOf: (world: World) => Iterable<string>): Promise<World> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-printed-'));
  const shards = new FakeShards(['i']);
  const world: World = {
    shards,
    site: await startSite(shards, 'https://go.example'),
    file: { path: join(directory.path, 'links.csv') },
    links: [],
    identities: new Map(),
    printed: new Map(),
    stopped: new Set(),
    removedDomains: new Set(),
    rejections: [],
  };
  const history: string[] = [];
  try {
    for (const step of stepsOf(world)) {
      history.push(step.trim());
      await runStep(world, step);
      await checkPromise(world);
    }
    expect(world.identities.size).toBeGreaterThan(0);
    return world;
  } catch (error) {
    throw new Error(`${String(error)}, after: ${history.join('; ')}`, { cause: error });
  } finally {
    await world.site.close();
  }
}

function seeds(first: number, last: number): number[] {
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

async function runSeed(seed: number): Promise<void> {
  await run((world) => randomSteps(world, seededRandom(seed), 40));
}

test.for([
  'create menu; add a.example; publicUrl a.example',
  'create menu; publicUrl a.example; add go.example; create menu@go.example',
  'create menu; add a.example; create menu@a.example; remove a.example; add b.example a.example; create menu@b.example',
  'create 007; furtherCode 007 7; export; spreadsheet; rename default a.example; import update --keep-edits',
  'create menu; add a.example; create menu@a.example; publicUrl a.example/go; export; import update; remove a.example',
  'create 007; create 7; export; spreadsheet; import update',
  'add a.example; create menu@a.example; export; create menu; remove a.example; release a.example; import update',
])('printed links survive: %s', { tags: ['integration'] }, async (steps) => {
  await run(() => steps.split('; '));
});

test('every kind of step can succeed', { tags: ['integration'] }, async () => {
  const steps = [
    'add a.example; create menu@a.example; furtherCode menu@a.example 007; create 7; edit 7; alias default d.example',
    'replace site.example moved.example; undo; rename a.example b.example; publicUrl c.example; export; spreadsheet',
    'import update --keep-edits; disable 7; delete 7; remove a.example; release b.example',
  ];
  const { rejections, printed } = await run(() => steps.join('; ').split('; '));
  expect(rejections).toEqual([]);
  expect([...printed.keys()].toSorted()).toEqual([
    'https://a.example/007',
    'https://a.example/menu',
    'https://c.example/7',
    'https://go.example/7',
  ]);
});

test.for(seeds(1, 10))('printed links survive seed %i', { tags: ['integration'] }, runSeed);
test.for(seeds(11, 100))('printed links survive seed %i', { tags: ['slow'] }, runSeed);
