// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { versionOf } from '../release/set-version.ts';
import { root } from '../tidy/tree.ts';
import { listingFields, packagedReadme } from './listing.ts';

const url = 'https://git.example.com/team/shortlink';

test.each(['client/README.md', 'tools/package/npm-readme.md'])('the packaged %s has no relative link', (file) => {
  vi.stubEnv('REPOSITORY_URL', url);
  expect(packagedReadme(root, file)).toContain(`](${url}/blob/v${versionOf(root)}/docs/operations/`);
  vi.stubEnv('REPOSITORY_URL', '');
  expect(packagedReadme(root, file)).not.toMatch(/\]\((?!https:|#)/);
});

test.each([url, `${url}/`, `${url}.git`])('derives the metadata from %s', (given) => {
  vi.stubEnv('REPOSITORY_URL', given);
  expect(listingFields()).toMatchObject({ repository: { url: `git+${url}.git` }, bugs: { url: `${url}/issues` } });
});

test('does not publish the credentials of a clone URL', () => {
  vi.stubEnv('REPOSITORY_URL', 'https://user:secret@git.example.com/team/shortlink');
  expect(listingFields).toThrow('without credentials');
});
