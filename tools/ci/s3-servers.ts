// SPDX-License-Identifier: Apache-2.0
// Usage: s3-servers.ts SERVER. Compiles a pinned version of an S3 server for the tests and prints the path of the
// binary. Each server is compiled only once per machine.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

/**
 * Go verifies these modules and their dependencies against its checksum database. Neither server is shipped with the
 * product.
 */
export const s3Servers = {
  versitygw: { module: 'github.com/versity/versitygw/cmd/versitygw', version: 'v1.8.0' },
  minio: { module: 'github.com/minio/minio', version: 'v0.0.0-20260212201848-7aac2a2c5b7c' },
} as const;

export type S3ServerKind = keyof typeof s3Servers;

const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'shortlink', 's3');

/** Returns the path of a statically linked server. The first call takes up to ten minutes on two cores. */
export async function buildS3Server(kind: S3ServerKind): Promise<string> {
  const { module, version } = s3Servers[kind];
  const path = join(cache, `${kind}-${version}`);
  if (existsSync(path)) return path;
  mkdirSync(cache, { recursive: true });
  // Build in a temporary directory and rename the result, so that an interrupted or concurrent build leaves no partial
  // file.
  const unfinished = mkdtempSync(`${path}.`);
  try {
    const env = { ...process.env, CGO_ENABLED: '0', GOBIN: unfinished, GOFLAGS: '' };
    await promisify(execFile)('go', ['install', '-trimpath', '-ldflags=-s -w', `${module}@${version}`], { env });
    renameSync(join(unfinished, kind), path);
    return path;
  } finally {
    rmSync(unfinished, { recursive: true });
  }
}

if (import.meta.main) {
  const [kind = ''] = process.argv.slice(2);
  if (!Object.hasOwn(s3Servers, kind))
    throw new Error(`specify one of these servers: ${Object.keys(s3Servers).join(', ')}`);
  console.log(await buildS3Server(kind as S3ServerKind));
}
