// SPDX-License-Identifier: Apache-2.0
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { bundleConsole } from './bundle.ts';

const { files } = await bundleConsole();

test('the compressed script is at most 150 KB', () => {
  const scripts = Object.entries(files).filter(([name]) => name.endsWith('.js'));
  expect(scripts).not.toEqual([]);
  expect(scripts.reduce((sum, [, code]) => sum + gzipSync(code).length, 0)).toBeLessThanOrEqual(150_000);
});

test('the page references only bundled files and uses relative URLs', () => {
  const references = files['index.html']?.match(/(?<=(?:src|href)=")[^"]+/g) ?? [];
  expect(references).toContain('console.js');
  expect(references.filter((name) => !(name in files))).toEqual([]);
  expect(files['console.css']).not.toMatch(/@import|url\(/);
});

test('the license file covers direct and indirect dependencies', () => {
  for (const name of ['preact', 'fflate']) expect(files['licenses.txt']).toMatch(new RegExp(`^${name}\n\n.`, 'm'));
});
