// SPDX-License-Identifier: Apache-2.0
// Runs generated histories on real nodes, and compares their results with those of the last release, and with those
// after a restore. See "Generated histories" in compat/README.md.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { root } from '../e2e/harness/program.ts';
import { deliberateDifferences } from './deliberate-differences.ts';
import { compareReleases } from './testing/histories/compare-releases.ts';
import type { Comparison } from './testing/histories/compare-releases.ts';
import { compareRestore, documentedDifferences } from './testing/histories/compare-restore.ts';
import { currentBuild, releasedBuild } from './testing/histories/drivers/real-node.ts';
import type { Plan } from './testing/histories/history.ts';
import { fullTierSeeds } from './testing/histories/seeds.ts';
import { releasedTours, tours } from './testing/histories/tours.ts';
import { lastRelease } from './testing/last-release.ts';

const length = 40;
/** These steps would take most of the time in CI. */
const restarts = ['changePublicUrl', 'changeProvider'];
const slow = { tags: ['slow'] };

describe('results are those of the last release, unless a difference is declared', () => {
  const declared = deliberateDifferences.flatMap(({ histories = [] }) => histories);

  async function compare(plan: Plan, { skip }: TestContext): Promise<Comparison> {
    const comparison = await compareReleases([await releasedBuild(lastRelease, skip), currentBuild], plan, declared);
    expect([...comparison.undeclared, ...comparison.violations], `after: ${comparison.text}`).toEqual([]);
    return comparison;
  }

  async function compareWhole(plan: Plan, context: TestContext): Promise<void> {
    const { isComplete, text } = await compare(plan, context);
    expect(isComplete, `a declared difference ended the comparison after: ${text}`).toBe(true);
  }

  // The first run installs the release.
  const compareSeed = async (seed: number, context: TestContext): Promise<void> =>
    compareWhole({ seed, length, omitted: restarts }, context);
  test.for([2])('with seed %i', { timeout: 900_000 }, compareSeed);
  test.for([1, 3])('with seed %i', slow, compareSeed);
  test.for(fullTierSeeds(60))('with the further seed %i', slow, async (seed, context) => {
    await compare({ seed, length }, context);
  });
  test.for(releasedTours)('in the whole tour of $name', slow, async ({ text }, context) =>
    // A key that is detached gets another creator ID than in the last release.
    compareWhole(text.replace(/; keyForPerson who=joann.*/, ''), context),
  );

  test.for(declared)('a declared difference occurs in: $example', slow, async (difference, context) => {
    expect([...(await compare(difference.example, context)).found]).toContain(difference);
  });
});

describe('a restored backup gives the same responses', () => {
  async function compare(plan: Plan): Promise<void> {
    const { problems, text } = await compareRestore(plan);
    expect(problems, `after: ${text}`).toEqual([]);
  }

  test('with seed 3', async () => compare({ seed: 3, length, omitted: restarts }));
  test.for(fullTierSeeds(20))('with the further seed %i', slow, async (seed) => compare({ seed, length }));
  test.for(tours)('after the tour of $name', slow, async ({ text }) => compare(text));

  test.for(documentedDifferences)('except where $page says $words', ({ page, words }) => {
    expect(readFileSync(join(root, page), 'utf8')).toContain(words);
  });
});
