// SPDX-License-Identifier: Apache-2.0
// Runs generated histories on real nodes, and compares their results with those of the last release.
// See "Generated histories" in compat/README.md.
import { describe, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { compareReleases } from '../histories/compare-releases.ts';
import type { Comparison } from '../histories/compare-releases.ts';
import { currentBuild } from '../histories/drivers/real-node.ts';
import type { Plan } from '../histories/history.ts';
import { fullTierSeeds, restarts } from '../histories/seeds.ts';
import { releasedTours } from '../histories/tours.ts';
import { deliberateDifferences } from './deliberate-differences.ts';
import { lastRelease } from './testing/last-release.ts';
import { releasedBuild } from './testing/released-build.ts';

const length = 40;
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
