// SPDX-License-Identifier: Apache-2.0
// Records the results of the last release in compat/releases.json. See compat/README.md.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as FakeIo from '../../node/src/cli/testing/fake-io.ts';
import { releasedTree } from '../tools/released-tree.ts';
import { commitOf } from '../tools/releases.ts';
import { resultsFile, resultsOf } from './cases.ts';
import type { Results } from './cases.ts';
import { lastRelease } from './last-release.ts';

const tree = await releasedTree(commitOf(lastRelease));
if ('missing' in tree) throw new Error(tree.missing);

const { runCli } = (await import(join(tree.path, 'node/src/cli/testing/fake-io.ts'))) as typeof FakeIo;
const results = await resultsOf(runCli, { program: join(tree.path, 'node/bin/shortlink') });
// A second run only adds new cases.
const recorded = existsSync(resultsFile) ? (JSON.parse(readFileSync(resultsFile, 'utf8')) as Results) : {};
const lines = Object.entries({ ...results, ...recorded }).map((entry) =>
  entry.map((part) => JSON.stringify(part)).join(': '),
);
writeFileSync(resultsFile, `{\n${lines.join(',\n')}\n}\n`);
