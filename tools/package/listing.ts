// SPDX-License-Identifier: Apache-2.0
// Provides what npm shows on a package's page. The source does not name its own location, so the build takes it from
// the variable REPOSITORY_URL.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { versionOf } from '../release/set-version.ts';

/** Returns the package.json fields that both packages share. */
export function listingFields(): Readonly<Record<string, unknown>> {
  const url = repositoryUrl();
  // A scoped package is private by default.
  const fields = { keywords: ['url-shortener', 'short-links', 'self-hosted'], publishConfig: { access: 'public' } };
  if (url === undefined) return fields;
  const repository = { type: 'git', url: `git+${url}.git` };
  return { ...fields, repository, homepage: `${url}#readme`, bugs: { url: `${url}/issues` } };
}

/** Reads a README. The manual is not part of a package, so links to it become URLs of this version, or plain text. */
export function packagedReadme(root: string, file: string): string {
  const url = repositoryUrl();
  const relativeLink = /\[([^\]]+)\]\((\.\.\/[^)#]+)([^)]*)\)/g;
  const rewrite = (_: string, label: string, target: string, anchor: string): string => {
    const path = posix.join(posix.dirname(file), target);
    if (url === undefined) return `${label} (\`${path}\` in the repository)`;
    return `[${label}](${url}/blob/v${versionOf(root)}/${path}${anchor})`;
  };
  return readFileSync(join(root, file), 'utf8').replaceAll(relativeLink, rewrite);
}

function repositoryUrl(): string | undefined {
  const url = process.env['REPOSITORY_URL'] ?? '';
  if (url === '') return undefined;
  if (!/^https:\/\/[^\s@]+$/.test(url)) throw new Error('REPOSITORY_URL must be an HTTPS URL without credentials');
  return url.replace(/(?:\.git)?\/*$/, '');
}
