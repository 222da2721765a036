// SPDX-License-Identifier: Apache-2.0
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Bill } from '../release/bill/bill.ts';
import { npmBill } from '../release/bill/npm.ts';
import { bundleNode, bundleOperator, bundleProgram } from './bundles.ts';
import { licensesOf } from './licenses.ts';

let directory: string;
beforeEach(() => void (directory = realpathSync(mkdtempSync(join(tmpdir(), 'shortlink-bundle-')))));
afterEach(() => rmSync(directory, { recursive: true }));

async function bundle(files: Readonly<Record<string, string>>): Promise<string[]> {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return bundleProgram(directory, 'src/cli/main.ts', join(directory, 'out/node'));
}

function run(...flags: readonly string[]) {
  rmSync(join(directory, 'src'), { recursive: true, force: true });
  return spawnSync(process.execPath, [...flags, join(directory, 'out/node/main.mjs')], { encoding: 'utf8' });
}

test('a worker thread gets its own bundle, and paths that use import.meta.dirname still resolve', async () => {
  await bundle({
    'src/cli/main.ts': `import { Worker } from 'node:worker_threads';
      new Worker(new URL('../threads/a/a-thread.ts', import.meta.url));`,
    'src/threads/a/a-thread.ts': `import { join } from 'node:path';
      console.log('’', join(import.meta.dirname, '../../..'));`,
  });
  expect(run().stdout).toBe(`’ ${join(directory, 'out')}\n`);
  expect(readFileSync(join(directory, 'out/node/a-thread.mjs'), 'utf8')).not.toContain('’');
});

test('stack traces show function names, and with --enable-source-maps they point to the original source', async () => {
  await bundle({
    'src/cli/main.ts': `import { Store } from '../store.ts';\nnew Store().open();`,
    'src/store.ts': `export class Store {\n  open(): void {\n    throw new Error(import.meta.dirname);\n  }\n}`,
  });
  expect(run().stderr).toMatch(/at Store\.open \(\S+\/main\.mjs:[2-9]:\d+\)/);
  expect(run('--enable-source-maps').stderr).toMatch(/at Store\.open \(\S+\/out\/src\/store\.ts:3:\d+\)/);
});

test('an import that cannot be resolved fails the build', async () => {
  await expect(bundle({ 'src/cli/main.ts': `import 'missing';` })).rejects.toThrow('missing');
});

test('a package without a license file is rejected, unless it names the holder of its MIT license', async () => {
  const modules = await bundle({
    'src/cli/main.ts': `import '@a/b';`,
    'node_modules/@a/b/package.json': '{ "name": "@a/b", "version": "1.0.0", "license": "MIT" }',
    'node_modules/@a/b/index.js': 'console.log(1);',
  });
  expect(() => licensesOf(modules)).toThrow('@a/b 1.0.0 cannot be bundled');
  const manifest = '{ "name": "@a/b", "version": "1.0.0", "license": "MIT", "author": "Ann" }';
  writeFileSync(join(directory, 'node_modules/@a/b/package.json'), manifest);
  expect(licensesOf(modules)).toContain('Copyright (c) Ann\n\nPermission is hereby granted');
  writeFileSync(join(directory, 'node_modules/@a/b/README.md'), '# b\nCopyright 2014 Bo\n');
  expect(licensesOf(modules)).toContain('Copyright 2014 Bo\n\nPermission is hereby granted');
  writeFileSync(join(directory, 'node_modules/@a/b/LICENSE.md'), 'The text');
  expect(licensesOf(modules)).toBe('@a/b 1.0.0: MIT\n\nThe text\n');
});

test('the SBOM of a release lists every bundled package', { tags: ['slow'] }, async () => {
  const root = join(import.meta.dirname, '../..');
  await bundleNode(root, join(directory, 'node'));
  await bundleOperator(root, join(directory, 'operator'));
  const bundled = readdirSync(directory).flatMap(
    (name) => (JSON.parse(readFileSync(join(directory, name, 'npm.cdx.json'), 'utf8')) as Bill).components,
  );
  const expected = [
    '@aws-sdk/client-s3',
    '@azure/identity',
    '@azure/storage-blob',
    '@google-cloud/storage',
    '@kubernetes/client-node',
    'node-gyp-build',
    'preact',
    'zod',
  ];
  expect(bundled.map(({ name }) => name)).toEqual(expect.arrayContaining(expected));
  const listed = new Set(npmBill(root).components.map(({ purl }) => purl));
  expect(bundled.filter(({ purl }) => !listed.has(purl))).toEqual([]);
});
