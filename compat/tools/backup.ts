// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { freeBasePort } from '../../e2e/harness/ports.ts';
import { shortlink } from '../../e2e/harness/program.ts';
import type { ExistingCluster, TestCluster } from '../../e2e/harness/test-cluster.ts';
import type { Launch } from '../../e2e/harness/test-node.ts';
import { clockEnv, openVolumes } from './open-volumes.ts';

/** The directory of the backup store, next to the recorded volumes. */
export const backupDirectory = 'backups';
export const backupName = 'recorded';

/**
 * Returns the environment that configures the backup store in `data`. The store's URL is absolute, so it must not
 * appear in the recorded configuration files.
 */
export function backupEnv(data: string): Record<string, string> {
  return { SHORTLINK_BACKUP_URL: storeUrl(data) };
}

function storeUrl(data: string): string {
  return pathToFileURL(join(data, backupDirectory)).href;
}

/**
 * Restores the backup in the directory `recorded` onto one new node, and starts that node. The backup is not modified.
 */
export async function restoreBackup(recorded: string, clockMs: number, launch: Launch): Promise<TestCluster> {
  const { program = shortlink } = launch;
  // A program that has this flag otherwise ends the recorded sessions.
  const { stdout: help } = await promisify(execFile)(program, ['cluster', 'rebuild', '--help']);
  const source = [...backupSource(recorded), ...(help.includes('--exact') ? ['--exact'] : [])];
  return openVolumes({ ...(await restore(source, clockMs, program)), ...launch }, clockMs);
}

/** Returns the flags that select the backup in the directory `recorded`. */
export function backupSource(recorded: string): string[] {
  return ['--from', storeUrl(recorded), '--backup', backupName];
}

/** Restores a copy of `source` onto the volume of one new node. */
export async function restore(
  source: readonly string[],
  clockMs: number,
  program = shortlink,
): Promise<ExistingCluster> {
  const data = mkdtempSync(join(tmpdir(), 'shortlink-restored-'));
  const basePort = await freeBasePort(1);
  const target = ['--data', data, '--nodes', '1', '--base-port', String(basePort)];
  const store = ['--set', `objectStore.url=${pathToFileURL(join(data, 'objects')).href}`];
  const env = { ...process.env, ...clockEnv(clockMs) };
  await promisify(execFile)(program, ['cluster', 'rebuild', ...source, '--copy', ...target, ...store], { env });
  return { data, nodes: 1, basePort };
}
