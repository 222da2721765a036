// SPDX-License-Identifier: Apache-2.0
// Runs generated histories on a real node, and compares its responses before and after a restore. See "Generated
// histories" in docs/testing.md.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { root } from '../e2e/harness/program.ts';
import { compareRestore, documentedDifferences } from './compare-restore.ts';
import type { Plan } from './history.ts';
import { fullTierSeeds, restarts } from './seeds.ts';
import { tours } from './tours.ts';

const length = 40;
const slow = { tags: ['slow'] };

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
