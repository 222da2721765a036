// SPDX-License-Identifier: Apache-2.0
// Loses a Compose installation, and recovers it with the commands in the manual.
import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { root } from '../harness/program.ts';
import { docker } from '../kubernetes/providers/kind/docker.ts';
import { removeS3Container, startS3Container } from '../kubernetes/providers/kind/s3-container.ts';
import { buildLimitMs, composeInstallation, currentImage } from './compose-installation.ts';
import type { ComposeInstallation } from './compose-installation.ts';

const url = 'https://example.com/';
let image: string;

beforeAll(async () => {
  image = await currentImage();
}, buildLimitMs);

function commandsOf(heading: string, block = 0): string {
  const page = readFileSync(join(root, 'docs/operations/compose.md'), 'utf8');
  const blocks = [...page.slice(page.indexOf(`## ${heading}`)).matchAll(/```sh\n(.*?)```/gs)];
  return defined(blocks[block]?.[1], 'commands of the manual');
}

/** Runs the steps of "Restore a backup", with further flags. Returns their output. */
async function restore({ compose }: ComposeInstallation, ...flags: readonly string[]): Promise<string> {
  const block = commandsOf('Restore a backup');
  const outputs: string[] = [];
  for (const [, command = ''] of block.matchAll(/^docker compose (.*)$/gm))
    outputs.push(await compose(...command.split(' '), ...(command.includes('rebuild-volume') ? flags : [])));
  return outputs.join('\n');
}

/** Leaves only the configuration and the backups, and starts an empty installation by mistake. */
async function loseMachine({ compose, shortlink }: ComposeInstallation): Promise<string> {
  await compose('up', '--detach', '--wait');
  await shortlink('link', 'create', url, '--code', 'kept');
  const { backup } = JSON.parse(await shortlink('backup', 'create', 'real', '--wait', '--output', 'json')) as {
    readonly backup: { readonly clusterId: string };
  };
  await compose('down', '--volumes');
  await expect(compose('up', '--detach', '--wait')).rejects.toThrow('node');
  expect(await compose('logs', 'node')).toContain(`contains backups of cluster ${backup.clusterId}`);
  return backup.clusterId;
}

test('with backups in S3, an empty installation does not start, and the newest backup is restored', async () => {
  const network = `shortlink-compose-${process.pid}`;
  await docker('network', 'create', network);
  onTestFinished(async () => {
    await removeS3Container(network);
    await docker('network', 'rm', network);
  });
  const { bucket, endpoint, region, credentials } = await startS3Container(network, network);
  await using installation = await composeInstallation(image, network);
  Object.assign(installation.env, {
    BACKUP_URL: `s3://${bucket}/backups`,
    BACKUP_ENDPOINT: endpoint,
    BACKUP_REGION: region,
    BACKUP_ACCESS_KEY_ID: credentials.AWS_ACCESS_KEY_ID,
    BACKUP_SECRET_ACCESS_KEY: credentials.AWS_SECRET_ACCESS_KEY,
  });
  const lostId = await loseMachine(installation);
  expect(await restore(installation)).toMatch(
    new RegExp(`of cluster ${lostId} was rebuilt.*It has 1 link, as of`, 's'),
  );
  expect(await installation.shortlink('link', 'get', 'kept')).toContain(url);
  expect(await installation.shortlink('backup', 'create', '--wait')).toContain('is complete');
}, 900_000);

test('with backups in a directory, not even an empty installation that was forced to start hides them', async () => {
  await using installation = await composeInstallation(image);
  const { env, compose, shortlink } = installation;
  const lostId = await loseMachine(installation);
  env['BACKUP_ALLOW_OTHER_CLUSTERS'] = 'true';
  await compose('up', '--detach', '--wait');
  await shortlink('link', 'create', url, '--code', 'mistake');
  await shortlink('backup', 'create', '--wait');
  env['BACKUP_ALLOW_OTHER_CLUSTERS'] = 'false';

  await expect(restore(installation, '--backup=latest')).rejects.toThrow(`cluster ${lostId}: `);
  await compose('up', '--detach', '--wait');
  expect(await shortlink('link', 'get', 'mistake')).toContain(url);

  const output = await restore(installation, `--cluster=${lostId}`);
  expect(output).toMatch(/It has 1 link, as of.*The previous data is in \/data\/node\/replaced-/s);
  expect(await shortlink('link', 'get', 'kept')).toContain(url);
  await expect(shortlink('link', 'get', 'mistake')).rejects.toThrow('mistake');
}, 900_000);

test('a rehearsal changes nothing, and the same restore recovers from a damaged database and checkpoint', async () => {
  await using installation = await composeInstallation(image);
  const { compose, shortlink } = installation;
  await compose('up', '--detach', '--wait');
  await shortlink('link', 'create', url, '--code', 'kept');
  await shortlink('backup', 'create', 'real', '--wait');
  const backups = await shortlink('backup', 'list');

  const [command = '', script = ''] = commandsOf('Rehearse a restore').split("'");
  expect(await compose(...command.trim().split(' ').slice(2), script)).toMatch(/was copied.*kept/s);
  expect(await shortlink('backup', 'list')).toBe(backups);

  await compose('down');
  const files = '/data/node/store/MANIFEST-* /data/objects/*/checkpoint-rows/*/*';
  const damage = `for file in ${files}; do head -c 100000 /dev/urandom > "$file"; done`;
  await compose('run', '--rm', '--entrypoint', 'sh', 'node', '-ec', damage);
  expect(await restore(installation)).toContain('It has 1 link, as of');
  expect(await shortlink('link', 'get', 'kept')).toContain(url);
}, 900_000);

test('an installation moves to another machine with its links, token and backups', async () => {
  await using old = await composeInstallation(image);
  await using moved = await composeInstallation(image);
  await old.compose('up', '--detach', '--wait');
  await old.shortlink('backup', 'create', 'before', '--wait');
  await old.shortlink('link', 'create', url, '--code', 'kept');
  const token = await old.adminToken();
  await old.shell(commandsOf('Move to another machine'));
  // The backups belong to the container's user, so a container copies them.
  const mounts = [`--volume=${old.directory}:/old:ro`, `--volume=${moved.directory}:/new`];
  const files = ['/old/shortlink-backups', '/old/shortlink-data.tgz'];
  await docker('run', '--rm', '--user=root', ...mounts, '--entrypoint=busybox', image, 'cp', '-a', ...files, '/new');

  const steps = commandsOf('Move to another machine', 1);
  expect(await moved.shell(steps)).toMatch(/last backup\W+\S+, as of/);
  expect(await moved.adminToken()).toBe(token);
  expect(await moved.shortlink('link', 'get', 'kept')).toContain(url);
  expect(await moved.shortlink('backup', 'verify', 'before')).toContain('is intact');
  expect(await moved.shortlink('backup', 'create', '--wait')).toContain('is complete');
  await expect(moved.shell(steps)).rejects.toThrow('File exists');
}, 900_000);

test('a directory of another user is reported with the user that needs access, and works with NODE_USER', async () => {
  await using installation = await composeInstallation(image);
  const { compose, directory, env } = installation;
  const data = join(directory, 'shortlink-backups', 'nas');
  const mount = `--volume=${data}:/data`;
  mkdirSync(data, { recursive: true });
  chmodSync(data, 0o755);
  await docker('run', '--rm', '--user=root', mount, '--entrypoint=busybox', image, 'chown', '1026:100', '/data');
  await expect(compose('run', '--rm', '--no-deps', mount, 'node')).rejects.toThrow(/UID 1000 .*NODE_USER=1026:100/);
  const single = ['run', '--rm', mount, '--tmpfs=/var/backups', '--entrypoint=shortlink-single', image];
  await expect(docker(...single)).rejects.toThrow(/UID 1000 cannot write to \/data.*--user 1026:100/);

  env['NODE_USER'] = '1026:100';
  const container = await compose('run', '--detach', '--rm', mount, 'node');
  const backUp = 'SHORTLINK_TOKEN=$(cat /data/admin-token) shortlink backup create --wait';
  try {
    const attempt = async () => docker('exec', container, 'sh', '-c', backUp).catch(String);
    await expect.poll(attempt, { timeout: 120_000, interval: 2000 }).toContain('is complete');
  } finally {
    await docker('rm', '--force', container);
  }
}, 900_000);
