// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root = join(import.meta.dirname, '../..');
export const cacheDirectory = join(root, '.data/guards');

/**
 * The sources whose guards are sampled. Never add an adapter or an address policy: without its guards, a test could
 * contact another host or delete files outside its directory.
 */
export const areas: Readonly<Record<string, readonly string[]>> = {
  access: [
    'api/src/{permissions,policy}.ts',
    'node/src/servers/{auth,http/access}/*.ts',
    'node/src/servers/http/request/request-{authentication,credentials}.ts',
    'node/src/services/access/*.ts',
  ],
  redirects: ['node/src/{servers/redirect,services/links/visit}/*.ts'],
  imports: ['{client/src,node/src/services}/import-export/**/*.ts'],
  backups: ['node/src/{core/backup,engine/recovery/backup,engine/recovery/restore}/**/*.ts'],
  planner: ['operator/src/plan/*.ts'],
};

const relatedTests = [
  '{api,client}/src/**/*.test.ts',
  'node/src/servers/*.test.ts',
  'node/src/servers/{auth,grpc,http,redirect}/**/*.test.ts',
  'node/src/services/{access,domains,import-export,links}/**/*.test.ts',
  'node/src/cli/commands/{access,import-export,recovery}/*.test.ts',
  'node/src/{core/backup,engine/recovery}/**/*.test.ts',
  'node/src/threads/chunk/*.test.ts',
  'operator/src/{plan,reconcile/certificates,reconcile/status}/*.test.ts',
];

export function readSource(file: string): string {
  return readFileSync(join(root, file), 'utf8');
}

function expand(patterns: readonly string[]): string[] {
  return patterns.flatMap((pattern) => globSync(pattern, { cwd: root }).toSorted());
}

export function sourceFiles(patterns: readonly string[] = Object.values(areas).flat()): string[] {
  return expand(patterns).filter((file) => !/\.test\.ts$|\/testing\//.test(file));
}

/** Returns the related test files that run in CI and can share a worker. */
export function testFiles(): string[] {
  return expand(relatedTests).filter(
    (file) => !/\.(isolated|s3)\.test\.ts$/.test(file) && !/@module-tag\s+slow/.test(readSource(file)),
  );
}
