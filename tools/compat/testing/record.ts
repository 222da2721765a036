// SPDX-License-Identifier: Apache-2.0
// Records the current public interfaces for a release. Usage: tools/bin/node24 tools/compat/testing/record.ts 0.2
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../tidy/tree.ts';
import { interfaces } from './interfaces.ts';

const [version = ''] = process.argv.slice(2);
if (!/^\d+\.\d+$/.test(version)) throw new Error('pass the release version as an argument, for example 0.2');
const release = join(root, 'compat', version);
const directory = join(release, 'interfaces');
if (existsSync(directory)) throw new Error(`${directory} already exists: a release is recorded only once`);
const readers = Object.entries(interfaces);
const files = await Promise.all(readers.map(async ([name, read]) => ({ name, text: JSON.stringify(await read()) })));
mkdirSync(directory, { recursive: true });
for (const { name, text } of files) writeFileSync(join(directory, `${name}.json`), text);
execFileSync(join(root, 'node_modules', '.bin', 'oxfmt'), [directory]);
const contracts = ['--exclude=gen', '--exclude=src', 'buf.yaml', 'shortlink', 'vendor'];
execFileSync('tar', ['-czf', join(release, 'proto.tar.gz'), '-C', join(root, 'proto'), ...contracts]);
cpSync(join(root, 'crds', 'fixtures'), join(release, 'crds', 'fixtures'), { recursive: true });
