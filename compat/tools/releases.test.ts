// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import releases from '../releases.json' with { type: 'json' };

const compat = dirname(import.meta.dirname);

test('the recorded volumes of each release were written by the commit of that release', () => {
  for (const [version, { commit }] of Object.entries(releases)) {
    const [path = 'no volumes'] = globSync(`${version.replace(/\.0$/, '')}/volumes/answers.json`, { cwd: compat });
    const answers = JSON.parse(readFileSync(join(compat, path), 'utf8')) as { readonly commit: string };
    expect(commit.startsWith(answers.commit), version).toBe(true);
  }
});
