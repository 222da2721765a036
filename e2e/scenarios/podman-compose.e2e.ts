// SPDX-License-Identifier: Apache-2.0
// Runs the real podman-compose with a script in place of `podman`, which records its arguments and starts nothing.
import { execFile } from 'node:child_process';
import { copyFileSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { root } from '../harness/program.ts';
import { PythonPackage } from '../harness/python-package.ts';

const podmanCompose = new PythonPackage('podman-compose', '1.6.0', []);
const recorder = `#!/bin/sh
case "$1" in
  --version) echo 'podman version 5.4.0' ;;
  ps) echo '[]' ;;
  create | run) (IFS='|'; echo "$*") | tr '\\n' ' ' >> containers; echo >> containers ;;
esac
`;

/** Returns the arguments with which each container is created. */
async function containersWith(dotEnv: string, ownEnv?: string): Promise<readonly (readonly string[])[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-podman-'));
  const { path: cwd } = folder;
  for (const name of ['compose.yaml', 'defaults.env'])
    copyFileSync(join(root, 'deploy/compose', name), join(cwd, name));
  if (ownEnv !== undefined) {
    writeFileSync(join(cwd, 'own.env'), ownEnv);
    writeFileSync(join(cwd, 'compose.override.yaml'), 'services: { node: { env_file: [own.env] } }');
  }
  writeFileSync(join(cwd, '.env'), dotEnv);
  writeFileSync(join(cwd, 'podman'), recorder, { mode: 0o755 });
  const args = ['-m', 'podman_compose', '--podman-path', join(cwd, 'podman'), 'up', '--no-start', '--no-build'];
  const env = { PATH: process.env['PATH'], PYTHONPATH: podmanCompose.folder };
  await promisify(execFile)('python3', args, { cwd, env, timeout: 60_000 });
  const lines = readFileSync(join(cwd, 'containers'), 'utf8').trim().split('\n');
  return lines.map((line) => line.trim().split('|'));
}

function containerOf(containers: readonly (readonly string[])[], service: string): readonly string[] {
  return defined(
    containers.find((args) => args.includes(`com.docker.compose.service=${service}`)),
    `the container of ${service}`,
  );
}

it(
  'under podman-compose, the bucket in .env or in an own env_file reaches the node',
  { timeout: 300_000 },
  async ({ skip }) => {
    const unavailable = await podmanCompose.install();
    skip(unavailable !== undefined, unavailable);
    const variables = [
      ['BACKUP_URL', 'SHORTLINK_BACKUP_URL', 's3://bucket/prefix'],
      ['BACKUP_ENDPOINT', 'SHORTLINK_BACKUP_ENDPOINT', 'https://s3.example.com'],
      ['BACKUP_REGION', 'SHORTLINK_BACKUP_REGION', 'eu-west-1'],
      ['BACKUP_ALLOW_OTHER_CLUSTERS', 'SHORTLINK_BACKUP_ALLOW_OTHER_CLUSTERS', 'true'],
      ['BACKUP_ACCESS_KEY_ID', 'AWS_ACCESS_KEY_ID', 'id'],
      ['BACKUP_SECRET_ACCESS_KEY', 'AWS_SECRET_ACCESS_KEY', 'secret'],
      ['BACKUP_GOOGLE_CREDENTIALS', 'GOOGLE_CREDENTIALS', '{"type": "service_account"}'],
      ['BACKUP_AZURE_STORAGE_KEY', 'AZURE_STORAGE_KEY', 'key=='],
    ] as const;
    const containers = await containersWith(variables.map(([name, , value]) => `${name}='${value}'\n`).join(''));
    const expected = [...variables.map(([, name, value]) => `${name}=${value}`), 'INTERPOLATES_NAMES=true'];
    expect(containerOf(containers, 'node')).toEqual(expect.arrayContaining(expected));
    expect(containerOf(await containersWith(''), 'node')).toContain('SHORTLINK_BACKUP_URL=file:///backups');
    // The last value of a variable applies.
    const own = variables.map(([, name]) => `${name}=own`);
    const overridden = containerOf(await containersWith('', own.join('\n')), 'node');
    expect(variables.map(([, name]) => overridden.findLast((one) => one.startsWith(`${name}=`)))).toEqual(own);
    // Podman does not assume Docker Hub for short names.
    for (const service of ['caddy', 'backup-directory'])
      expect(containerOf(containers, service)).toContainEqual(expect.stringMatching(/^docker\.io\/library\/caddy:/));
  },
);

it('the node does not start if Compose has not passed on the bucket in .env', async () => {
  const file = parse(readFileSync(join(root, 'deploy/compose/compose.yaml'), 'utf8')) as {
    services: { node: { entrypoint: string[] } };
  };
  // Only the first check runs, because the rest of the script writes to the container's volume.
  const check = defined(/^if .*?\nfi\n/s.exec(file.services.node.entrypoint.at(-1) ?? '')?.[0], 'the check');
  const start = async (env: Record<string, string>) =>
    promisify(execFile)('/bin/sh', ['-ec', check.replaceAll('$$', '$')], { env });
  await expect(start({ REQUESTED_BACKUP_URL: 's3://bucket' })).rejects.toMatchObject({
    code: 2,
    stderr: expect.stringContaining('podman-compose'),
  });
  for (const env of [{}, { REQUESTED_BACKUP_URL: 's3://bucket', INTERPOLATES_NAMES: 'true' }]) await start(env);
});
