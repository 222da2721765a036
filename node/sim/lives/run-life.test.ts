// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { changedText } from '../mutants/base/changed-source.ts';
import type { Life } from './life.ts';
import { lifeMutants } from './mutants.ts';
import { runLife } from './run-life.ts';

async function script(life: Life): Promise<void> {
  await life.begin();
}

describe('a simulated life', () => {
  it('depends only on its seed', { timeout: 60_000 }, async () => {
    const first = await runLife({ seed: 1, script });
    expect(first.violation).toBeUndefined();
    expect(await runLife({ seed: 1, script })).toEqual(first);
  });

  it('has only mutants that match the current source code', () => {
    for (const change of lifeMutants.flatMap(({ source }) => source)) expect(changedText(change)).toContain(change.to);
  });
});
