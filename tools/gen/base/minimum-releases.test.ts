// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { withMinimumReleases } from './minimum-releases.ts';

test('minimum releases and levels move to one table, and other requirements stay', () => {
  const page = [
    '## spec',
    '| `a` | Backups. Requires `objectStore` and feature level 4. Option `x`. |',
    '| `b?` | Events. Requires release 0.4 on the nodes, and feature level 5. |',
    '| `c` | Health. Omitted by release 0.9 and earlier. |',
    '| `d` | Logs. Requires release 0.10 or later. |',
  ].join('\n');
  const [body, rows] = withMinimumReleases(page, (heading, cell) => `${heading}.${cell}`).split('## Minimum releases');
  expect(body).toContain('| `a` | Backups. Requires `objectStore`. Option `x`. |\n| `b?` | Events. |');
  expect(body).not.toMatch(/release|level/);
  expect(rows).toContain('| 0.3 | 4 | spec.a |\n| 0.4 | 5 | spec.b |\n| 0.10 | Any | spec.c, spec.d |');
});
