// SPDX-License-Identifier: Apache-2.0
// Runs generated histories on real nodes, and compares their results with those of the last release, and with those
// after a restore. See "Generated histories" in compat/README.md.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { root } from '../e2e/harness/program.ts';
import { changedHistories } from './testing/changed-histories.ts';
import { compareReleases } from './testing/histories/compare-releases.ts';
import type { Comparison } from './testing/histories/compare-releases.ts';
import { compareRestore, documentedDifferences } from './testing/histories/compare-restore.ts';
import { currentBuild, releasedBuild } from './testing/histories/drivers/real-node.ts';
import type { Plan } from './testing/histories/history.ts';
import { fullTierSeeds } from './testing/histories/seeds.ts';
import { tours } from './testing/histories/tours.ts';
import { releasedVersions } from './tools/releases.ts';
import type { ReleasedVersion } from './tools/releases.ts';

const lastRelease = defined(releasedVersions.at(-1), 'the last release');
const length = 40;
/** These steps would take most of the time in CI. */
const restarts = ['changePublicUrl', 'changeProvider'];
const slow = { tags: ['slow'] };

/** `diverging` lists the steps that usually have a declared change that ends the comparison. */
const compared: readonly { release: ReleasedVersion; seeds: number; diverging: readonly string[] }[] = [
  { release: lastRelease, seeds: 60, diverging: [] },
  {
    release: '0.8.0',
    seeds: 20,
    diverging: ['importFromStaging', 'keyForPerson', 'nameSeveralPeople', 'turnIntoAlias'],
  },
];

describe.each(compared)(
  'results are those of $release, unless a change is declared',
  ({ release, seeds, diverging }) => {
    // A difference from a later release can also be one from this release.
    const sinceRelease = releasedVersions.slice(releasedVersions.indexOf(release));
    const changes = changedHistories.filter(({ releases }) => releases.some((one) => sinceRelease.includes(one)));

    async function compare(plan: Plan, { skip }: TestContext): Promise<Comparison> {
      const comparison = await compareReleases([await releasedBuild(release, skip), currentBuild], plan, changes);
      expect([...comparison.undeclared, ...comparison.violations], `after: ${comparison.text}`).toEqual([]);
      return comparison;
    }

    async function compareWhole(plan: Plan, context: TestContext): Promise<void> {
      const { isComplete, text } = await compare(plan, context);
      expect(isComplete, `a declared change ended the comparison after: ${text}`).toBe(true);
    }

    // The first run installs the release.
    test.for(release === lastRelease ? [1, 2, 3] : [])('with seed %i', { timeout: 900_000 }, async (seed, context) =>
      compareWhole({ seed, length, omitted: restarts }, context),
    );
    test.for(fullTierSeeds(seeds))('with the further seed %i', slow, async (seed, context) => {
      await compare({ seed, length, omitted: seed % 2 === 0 ? diverging : [] }, context);
    });
    test.for(tours)('in the whole tour of $name', slow, async ({ text }, context) => compareWhole(text, context));

    const reproducible = changes.filter(({ example, releases }) => example !== undefined && releases.includes(release));
    test.for(reproducible)('a declared change occurs in: $example', slow, async (change, context) => {
      expect([...(await compare(defined(change.example, 'the example'), context)).found]).toContain(change);
    });
  },
);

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
