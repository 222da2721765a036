// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it } from 'vitest';

const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')) as {
  readonly exports: Readonly<Record<string, string>>;
};
const moved = Object.entries(manifest.exports).filter(([path]) => path !== '.' && !path.includes('*'));

it.each(moved)('the earlier path %s imports the module that moved to %s', async (path, target) => {
  expect(basename(target)).toBe(basename(path));
  const specifier = `@shortlink/client${path.slice(1)}`;
  await expect(import(specifier)).resolves.toBeTypeOf('object');
});
