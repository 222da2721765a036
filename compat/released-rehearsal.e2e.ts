// SPDX-License-Identifier: Apache-2.0
// A nightly `backup status` must pass after a rehearsal whose copy has made a backup in production's backup store.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { directoryStore } from '../e2e/harness/object-stores.ts';
import { freeBasePort } from '../e2e/harness/ports.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import { releasedBuild } from './testing/histories/drivers/real-node.ts';

/** The exit codes of the releases. They conflict, and that of 0.8 is kept. */
const recorded = { '0.8.0': 0, '0.9.0': 1 };
const timeout = 10 * 60_000;

function run(program: string, cluster: TestCluster, ...args: readonly string[]) {
  return spawnSync(program, args, { env: { ...process.env, SHORTLINK_API: cluster.node(0).api }, encoding: 'utf8' });
}

function succeed(...args: Parameters<typeof run>): void {
  const { status, stderr } = run(...args);
  expect(status, stderr).toBe(0);
}

/** Rehearses with `program`, restarts production with `upgraded`, and returns the result of `backup status`. */
async function statusAfterRehearsal(program: string, upgraded = program) {
  await using backups = directoryStore();
  const set = [`backup.url=${backups.url}`, 'backup.intervalMs=0', 'backup.verifyIntervalMs=0'];
  await using production = await TestCluster.start({ nodes: 1, shards: 1, program, set });
  succeed(program, production, 'backup', 'create', '--wait');

  const data = join(production.data, 'rehearsal');
  const basePort = await freeBasePort(1);
  const source = ['--from', backups.url, '--backup', 'latest', '--copy', ...set.flatMap((one) => ['--set', one])];
  const target = ['--data', data, '--nodes', '1', '--base-port', String(basePort)];
  succeed(program, production, 'cluster', 'rebuild', ...source, ...target);
  {
    await using copy = await TestCluster.open({ data, basePort, nodes: 1, program });
    succeed(program, copy, 'backup', 'create', 'rehearsal', '--wait');
  }

  await production.stop();
  production.node(0).program = upgraded;
  production.node(0).start();
  await production.ready();
  succeed(upgraded, production, 'backup', 'create', '--wait');
  succeed(upgraded, production, 'backup', 'verify');
  return run(upgraded, production, 'backup', 'status');
}

it('backup status has the exit code of 0.8 after a rehearsal on 0.8, and warns', { timeout }, async ({ skip }) => {
  const { program } = await releasedBuild('0.8.0', skip);
  const { status, stderr } = await statusAfterRehearsal(program, shortlink);
  expect(status).toBe(recorded['0.8.0']);
  expect(stderr).toMatch(/^warning: backup rehearsal was made by cluster .*, a copy of the same data/m);
});

it.for(['0.8.0', '0.9.0'] as const)(
  'release %s has its recorded exit code',
  { timeout, tags: ['slow'] },
  async (version, { skip }) => {
    const { program } = await releasedBuild(version, skip);
    const { status, stderr } = await statusAfterRehearsal(program);
    expect(status, stderr).toBe(recorded[version]);
  },
);
