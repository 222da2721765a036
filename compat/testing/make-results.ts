// SPDX-License-Identifier: Apache-2.0
// Records the results of a release: make-results.ts VERSION. See compat/README.md.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as FakeIo from '../../node/src/cli/testing/fake-io.ts';
import { releasedTree } from '../tools/released-tree.ts';
import { commitOf, isReleased } from '../tools/releases.ts';
import { resultsFile, resultsOf } from './cases.ts';
import type { Results } from './cases.ts';

const version = process.argv[2];
if (!isReleased(version))
  throw new Error('usage: make-results.ts VERSION (VERSION must be listed in compat/releases.json)');
const tree = await releasedTree(commitOf(version));
if ('missing' in tree) throw new Error(tree.missing);

const { runCli } = (await import(join(tree.path, 'node/src/cli/testing/fake-io.ts'))) as typeof FakeIo;
const results = await resultsOf(runCli, { version, program: join(tree.path, 'node/bin/shortlink') });
const file = resultsFile(version);
// A second run only adds new cases.
const recorded = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Results) : {};
const lines = Object.entries({ ...results, ...recorded }).map((entry) =>
  entry.map((part) => JSON.stringify(part)).join(': '),
);
writeFileSync(file, `{\n${lines.join(',\n')}\n}\n`);
