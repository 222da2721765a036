// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { readSource } from './tree.ts';

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
}

const dependenciesOf = (path: string): Readonly<Record<string, string>> =>
  (JSON.parse(readSource(path)) as Manifest).dependencies ?? {};

test('the npm package depends on what its workspaces depend on, and on what loads the binding that it carries', () => {
  const { rocksdb, ...others } = {
    ...dependenciesOf('api/package.json'),
    ...dependenciesOf('common/package.json'),
    ...dependenciesOf('proto/package.json'),
    ...dependenciesOf('node/package.json'),
  };
  expect(rocksdb).toBeDefined();
  const { 'node-gyp-build': loader, ...own } = dependenciesOf('package.json');
  expect(loader).toBeDefined();
  expect(own).toEqual(others);
});
