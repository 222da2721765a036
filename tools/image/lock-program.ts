// SPDX-License-Identifier: Apache-2.0
// Usage: lock-program.ts DIR CPU. Writes a package.json and a lock file to DIR. Running `npm ci` in DIR then installs
// the pinned Node.js for the given CPU, and verifies it against the checksum from the project's package-lock.json.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

interface Lock {
  readonly packages: Readonly<Record<string, { readonly version: string }>>;
}

const [directory = '', cpu = ''] = process.argv.slice(2);
const name = `node-linux-${cpu}`;
const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8')) as Lock;
const [, pinned] = Object.entries(packages).find(([path]) => path.endsWith(`node_modules/${name}`)) ?? [];
if (pinned === undefined) throw new Error(`package-lock.json has no entry for ${name}`);

// npm can install a package for a different CPU only if the package is an optional dependency.
const wanted = { optionalDependencies: { [name]: pinned.version } };
const lock = { lockfileVersion: 3, packages: { '': wanted, [`node_modules/${name}`]: pinned } };
mkdirSync(directory, { recursive: true });
writeFileSync(join(directory, 'package.json'), JSON.stringify(wanted));
writeFileSync(join(directory, 'package-lock.json'), JSON.stringify(lock));
