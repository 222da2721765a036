// SPDX-License-Identifier: Apache-2.0
// The released type of `ShortlinkError.kind` is `string`, so a direct comparison with a misspelled kind would compile.
import { expect, test } from 'vitest';
import { isTest, readSource, sourceFiles } from './tree.ts';

test('the console reads the kind of an error only through hasKind', () => {
  const files = sourceFiles().filter((path) => path.startsWith('console/src/') && !isTest(path));
  const readers = files.filter((path) => /(?:error|cause|failure)\??\.kind\b/i.test(readSource(path)));
  expect(readers).toEqual(['console/src/text/error-kind.ts']);
});
