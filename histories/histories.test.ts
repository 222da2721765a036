// SPDX-License-Identifier: Apache-2.0
// Checks the guarantees about access and printed links in generated histories on in-process servers. See "Generated
// histories" in docs/testing.md.
import { minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { afterAll, expect, test } from 'vitest';
import { normalized } from './compare-releases.ts';
import { requiredRoutes } from './coverage.ts';
import { startIdentityProvider } from './drivers/identity-provider.ts';
import { InProcess } from './drivers/in-process.ts';
import { History, shrink } from './history.ts';
import type { Outcome, Plan } from './history.ts';
import { regressions, riskyHistories } from './past-faults.ts';
import { readEventPages } from './reads.ts';
import { fullTierSeeds } from './seeds.ts';
import { tours } from './tours.ts';

const timeout = 300_000;
const provider = await startIdentityProvider();
afterAll(async () => provider[Symbol.asyncDispose]());

async function run(plan: Plan, level = newestLevel) {
  await using history = new History(await InProcess.start(provider, level));
  const violations = await history.run(plan);
  return { violations, text: history.text, outcomes: history.outcomes };
}

function rejectionsIn(outcomes: readonly Outcome[]): readonly string[] {
  return outcomes.flatMap(({ line, rejection }) => (rejection ? `${line}: ${rejection}` : []));
}

/**
 * Every other history about people runs in an upgraded cluster. It starts at the minimum feature level,
 * which is raised at a random step.
 */
async function checkSeed(seed: number): Promise<void> {
  const level = seed % 6 === 1 ? minimumLevel : newestLevel;
  const { violations, text } = await run({ seed, length: 40 }, level);
  if (violations.length === 0) return;
  const shortest = await shrink(text, async (shorter) => (await run(shorter, level)).violations[0] === violations[0]);
  expect.fail(`${violations.join('\n')}\nin a cluster formed at level ${level}, after: ${shortest}`);
}

test('every writing operation and command has a step that succeeds, or a reason', { timeout }, async () => {
  const used = new Set<string>();
  for (const tour of tours) {
    const { violations, text, outcomes } = await run(tour.text);
    expect(violations, `after: ${text}`).toEqual([]);
    expect(rejectionsIn(outcomes)).toEqual([]);
    const results = outcomes.flatMap((outcome) => outcome.results);
    for (const { route, isAccepted } of results) if (isAccepted) used.add(route);
  }
  const missing = requiredRoutes().filter((route) => !used.has(route));
  expect(missing, 'add a step to steps/ and to tours.ts, or a reason to coverage.ts').toEqual([]);
});

test.for(riskyHistories)('the guarantees hold in: %s', async (text) => {
  const { violations, outcomes } = await run(text);
  expect([...violations, ...rejectionsIn(outcomes.slice(0, -1))]).toEqual([]);
});

test.for(regressions)('the guarantees hold in: %s', async (text) => {
  const { violations, outcomes } = await run(text);
  expect([...violations, ...rejectionsIn(outcomes)]).toEqual([]);
});

test.for([1, 2, 3, 4])('the guarantees hold with seed %i', { timeout }, checkSeed);
test.for(fullTierSeeds(300))('the guarantees hold with the further seed %i', { tags: ['slow'] }, checkSeed);

/** A row for each event is the form that the last release writes. */
async function compareEventForms(plan: Plan): Promise<void> {
  await using rows = new History(await InProcess.start(provider, newestLevel, { recordsRuns: false }));
  await using runs = new History(await InProcess.start(provider));
  await rows.run(plan);
  await runs.run(rows.text);
  const eventsOf = async ({ world }: History) => normalized(world, await readEventPages(world)).map(({ body }) => body);
  const expected = await eventsOf(rows);
  expect(JSON.stringify(expected)).toContain('link.created');
  expect(await eventsOf(runs), `after: ${rows.text}`).toEqual(expected);
}

const eventTours = tours.filter(({ name }) => /^(?:moves|erasure) through the API$/.test(name));
test.for(eventTours)('event runs give the same events as rows in the tour of $name (EV-I3)', async ({ text }) =>
  compareEventForms(text),
);
test.for(fullTierSeeds(30))('event runs give the same events as rows with seed %i', { tags: ['slow'] }, async (seed) =>
  compareEventForms({ seed, length: 40, omitted: ['disableDuringRequest'] }),
);
