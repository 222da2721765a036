// SPDX-License-Identifier: Apache-2.0
// Usage: s3-servers.ts SERVER. Installs a pinned version of an S3 server or a cloud storage emulator for the tests, and
// prints the path of the program. Each server is installed only once per machine.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** Go verifies its modules against its checksum database. None of these servers is shipped with the product. */
export const storageServers = {
  versitygw: { module: 'github.com/versity/versitygw/cmd/versitygw', version: 'v1.8.0' },
  minio: { module: 'github.com/minio/minio', version: 'v0.0.0-20260212201848-7aac2a2c5b7c' },
  'fake-gcs-server': { module: 'github.com/fsouza/fake-gcs-server', version: 'v1.56.1' },
  azurite: { script: 'node_modules/azurite/dist/src/blob/main.js', version: '3.37.0' },
} as const;

type ServerKind = keyof typeof storageServers;
export type S3ServerKind = Extract<ServerKind, 'versitygw' | 'minio'>;

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'shortlink', 's3');
const run = promisify(execFile);

/** Returns the path of a static binary or a Node.js script. The first call takes up to ten minutes on two cores. */
export async function installServer(kind: ServerKind): Promise<string> {
  const server = storageServers[kind];
  const path = join(cache, `${kind}-${server.version}`);
  const program = 'script' in server ? join(path, server.script) : path;
  if (existsSync(program)) return program;
  mkdirSync(cache, { recursive: true });
  // Build in a temporary directory and rename the result, so that an interrupted or concurrent build leaves no partial
  // file.
  const unfinished = mkdtempSync(`${path}.`);
  const result = join(unfinished, kind);
  try {
    if ('script' in server) {
      await run('npm', ['install', '--prefix', result, '--ignore-scripts', '--no-audit', `${kind}@${server.version}`], {
        cwd: unfinished,
      });
    } else {
      const env = { ...process.env, CGO_ENABLED: '0', GOBIN: unfinished, GOFLAGS: '' };
      await run('go', ['install', '-trimpath', '-ldflags=-s -w', `${server.module}@${server.version}`], { env });
    }
    if (!existsSync(program)) renameSync(result, path);
    return program;
  } finally {
    rmSync(unfinished, { recursive: true });
  }
}

if (import.meta.main) {
  const [kind = ''] = process.argv.slice(2);
  if (!Object.hasOwn(storageServers, kind))
    throw new Error(`specify one of these servers: ${Object.keys(storageServers).join(', ')}`);
  console.log(await installServer(kind as ServerKind));
}
