// SPDX-License-Identifier: Apache-2.0
// Usage: s3-servers.ts SERVER. Installs a pinned version of an S3 server or a cloud storage emulator for the tests, and
// prints the path of the program. Each server is installed only once per machine.
import { join } from 'node:path';
import { installGoProgram, installNpmPackages } from './tool-cache.ts';

export const storageServers = {
  versitygw: { module: 'github.com/versity/versitygw/cmd/versitygw', version: 'v1.8.0' },
  minio: { module: 'github.com/minio/minio', version: 'v0.0.0-20260212201848-7aac2a2c5b7c' },
  'fake-gcs-server': { module: 'github.com/fsouza/fake-gcs-server', version: 'v1.56.1' },
  azurite: { script: 'node_modules/azurite/dist/src/blob/main.js', version: '3.37.0' },
} as const;

type ServerKind = keyof typeof storageServers;
export type S3ServerKind = Extract<ServerKind, 'versitygw' | 'minio'>;

/** Returns the path of a static binary or a Node.js script. The first call takes up to ten minutes on two cores. */
export async function installServer(kind: ServerKind): Promise<string> {
  const server = storageServers[kind];
  const name = `s3/${kind}-${server.version}`;
  if ('module' in server) return installGoProgram(name, server.module, server.version);
  return join(await installNpmPackages(name, [`${kind}@${server.version}`]), server.script);
}

if (import.meta.main) {
  const [kind = ''] = process.argv.slice(2);
  if (!Object.hasOwn(storageServers, kind))
    throw new Error(`specify one of these servers: ${Object.keys(storageServers).join(', ')}`);
  console.log(await installServer(kind as ServerKind));
}
