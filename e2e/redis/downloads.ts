// SPDX-License-Identifier: Apache-2.0
// Downloads third-party test suites and clients once, into a cache outside the project.
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { runDownload } from '../harness/download.ts';

export type Download = { readonly folder: string } | { readonly why: string };

type Run = (program: string, ...args: readonly string[]) => Promise<string>;

const cache = process.env['REDIS_SUITES'] ?? join(homedir(), '.cache', 'shortlink', 'redis-suites');
const timeout = 5 * 60_000;
const debian = { vendor: 'debian', release: 'bookworm', component: 'main' };
const ubuntu = { vendor: 'ubuntu', release: 'noble', component: 'universe' };

/** The source of Redis 7.0.15, which both Debian 12 and Ubuntu 24.04 distribute. */
export async function redisSource(): Promise<Download> {
  return download('redis-7.0.15', async (run, directory) => {
    const isUbuntu = /^ID=ubuntu$/m.test(readFileSync('/etc/os-release', 'utf8'));
    const { vendor, release, component } = isUbuntu ? ubuntu : debian;
    const query = ['indextargets', '--no-release-info', '--format=$(REPO_URI)', `Release: ${release}`];
    const [mirror = ''] = (await run('apt-get', ...query)).split('\n');
    if (mirror === '') throw new Error('apt has no Debian 12 or Ubuntu 24.04 repository');
    const keyring = `/usr/share/keyrings/${vendor}-archive-keyring.gpg`;
    writeFileSync(
      join(directory, 'sources.list'),
      `deb-src [signed-by=${keyring}] ${mirror} ${release} ${component}\n`,
    );
    for (const path of ['parts', 'lists/partial', 'cache/archives/partial'])
      mkdirSync(join(directory, path), { recursive: true });
    const paths = {
      'Etc::SourceList': 'sources.list',
      'Etc::SourceParts': 'parts',
      'State::Lists': 'lists',
      Cache: 'cache',
    };
    const options = Object.entries(paths).flatMap(([name, path]) => ['-o', `Dir::${name}=${join(directory, path)}`]);
    await run('apt-get', ...options, 'update');
    await run('apt-get', ...options, 'source', '--download-only', 'redis');
    await run('tar', '--strip-components=1', '-xf', 'redis_7.0.15.orig.tar.gz');
  });
}

/** Downloads the source of redis-py, and installs its test dependencies in the `packages` subdirectory. */
export async function redisPySource(): Promise<Download> {
  return download('redis-py-8.1.0', async (run, directory) => {
    const pip = async (...args: readonly string[]): Promise<unknown> => run('python3', '-m', 'pip', ...args);
    await pip('download', '--no-deps', '--no-binary=redis', 'redis==8.1.0');
    await run('tar', '--strip-components=1', '-xf', ...globSync('redis-*.tar.gz', { cwd: directory }));
    await pip('install', '--target=packages', 'pytest==8.3.4', 'pytest-timeout==2.3.1', 'opentelemetry-sdk==1.39.1');
  });
}

const npmPackages = [
  '@keyv/redis@6.2.0',
  '@socket.io/redis-adapter@8.3.0',
  'connect-redis@11.0.0',
  'express-session@1.19.0',
  'express@5.3.0',
  'ioredis@6.2.0',
  'keyv@6.2.0',
  'redis@6.4.0',
  'socket.io-client@4.8.4',
  'socket.io@4.8.4',
];

/**
 * Returns a directory that contains the Node.js clients and an index module. The module imports the clients by name.
 * Change the cache name `node-clients-N` whenever a version changes.
 */
export async function nodeClients(): Promise<Download> {
  return download('node-clients-1', async (run, directory) => {
    writeFileSync(join(directory, 'package.json'), '{}');
    writeFileSync(join(directory, 'load.mjs'), 'export const load = (name) => import(name);\n');
    await run('npm', 'install', '--ignore-scripts', '--no-audit', '--no-fund', ...npmPackages);
  });
}

async function download(name: string, fill: (run: Run, directory: string) => Promise<void>): Promise<Download> {
  const directory = join(cache, name);
  if (existsSync(directory)) return { folder: directory };
  mkdirSync(cache, { recursive: true });
  const work = mkdtempSync(`${directory}-`);
  try {
    await fill(async (program, ...args) => runDownload(program, args, { cwd: work, timeout }), work);
    renameSync(work, directory);
    return { folder: directory };
  } catch (error) {
    rmSync(work, { recursive: true, force: true });
    return { why: `cannot download ${name}: ${String(error).trim().split('\n').at(-1)}` };
  }
}
