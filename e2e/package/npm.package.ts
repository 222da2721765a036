// SPDX-License-Identifier: Apache-2.0
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { defined } from '@shortlink/common/assert.ts';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { freeBasePort, freePorts } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
import { eventually } from '../harness/wait.ts';
import { Installation } from './installation.ts';

/**
 * The archive has no dependencies, so this limit applies to the whole download. Node.js accounts for about three
 * quarters of the archive.
 */
const archiveMaxBytes = 70e6;
const destination = 'https://example.com/a';

let archive: string;
let installation: Installation | undefined;

beforeAll(() => {
  const output = execFileSync(process.execPath, ['tools/package.ts', '--pack'], { cwd: root, encoding: 'utf8' });
  archive = join(root, output.slice(0, output.indexOf(':')));
});
afterEach(async () => {
  await installation?.remove();
  installation = undefined;
});

/** Performs a new user's first steps: starts a node, creates a link and follows it. */
async function followFirstLink(at: Installation): Promise<string | null> {
  const basePort = await freeBasePort(1);
  await at.startDev(basePort);
  expect(await fetch(`http://127.0.0.1:${basePort + 100}/console/console.js`)).toHaveProperty('status', 200);
  await at.run('npx', 'shortlink', 'link', 'create', destination, '--code', 'hello');
  const visit = await fetch(`http://127.0.0.1:${basePort}/hello`, { redirect: 'manual' });
  return visit.headers.get('location');
}

describe('npm archive', () => {
  test('contains bundles and licenses, but no sources or tests', () => {
    const files = execFileSync('tar', ['-tzf', archive], { encoding: 'utf8' }).trim().split('\n');
    expect(files).toContain('package/lib/node/engine-thread.mjs');
    expect(files).toContain('package/README.md');
    expect(files).toContain('package/lib/LICENSES-npm');
    expect(files.filter((file) => /\.ts$|\.test\.|\/testing\//.test(file))).toEqual([]);
    expect(statSync(archive).size).toBeLessThan(archiveMaxBytes);
  });

  test.each([10, 12] as const)(
    'installs with npm %i and --ignore-scripts, and does not change the project’s Node.js version',
    async (npm) => {
      installation = new Installation(npm);
      const before = await installation.run('npm', 'run', '--silent', 'version');
      await installation.install('--ignore-scripts', archive);
      expect(await installation.run('npm', 'run', '--silent', 'version')).toBe(before);
      expect(await followFirstLink(installation)).toBe(destination);
    },
  );
});

test("the manual's systemd unit starts a node from the installed package, which exits cleanly on SIGTERM", async () => {
  installation = new Installation('system');
  const { folder } = installation;
  const page = readFileSync(join(root, 'docs/operations/hosts.md'), 'utf8');
  const wordsOf = (line: RegExp): string[] =>
    defined(line.exec(page)?.[1], `${line.source} in the manual`)
      .split(' ')
      .map((word) => (word.endsWith('.tgz') ? archive : word.replace(/^\/(?:opt|etc)\/shortlink/, folder)));
  await installation.install(...wordsOf(/^ +npm install (.*\.tgz)$/m));

  const [peer, redirect, api, grpc, ops] = (await freePorts(5)).map((port) => ({ address: `127.0.0.1:${port}` }));
  const cluster = { initialNodes: [`a=${peer?.address}`] };
  const config = { node: { name: 'a' }, data: { dir: join(folder, 'data') }, cluster, peer, redirect, api, grpc, ops };
  writeFileSync(join(folder, 'node.yaml'), JSON.stringify(config));
  const [program, ...args] = wordsOf(/^ExecStart=(.*)$/m);
  // systemd starts a service in the root directory, and without the user's environment.
  const env = { PATH: '/usr/bin:/bin' };
  const node = spawn(defined(program, 'program'), args, { cwd: '/', env, stdio: ['ignore', 'ignore', 'inherit'] });
  await once(node, 'spawn');
  const exited = once(node, 'exit');
  try {
    await eventually('the node is ready', async () => {
      expect(node.exitCode).toBeNull();
      return (await fetch(`http://${ops?.address}/readyz`).catch(() => undefined))?.ok === true;
    });
  } finally {
    node.kill('SIGTERM');
  }
  expect(await exited).toEqual([0, null]);
});

test.skipIf(!existsSync(join(root, '.git')))('npm installs the latest commit from Git', async () => {
  installation = new Installation('system');
  const before = await installation.run('npm', 'run', '--silent', 'version');
  // npm 12 requires this flag. Older versions do not recognize it.
  await installation.install('--allow-git=root', `git+${pathToFileURL(root).href}`);
  expect(await installation.run('npm', 'run', '--silent', 'version')).toBe(before);
  expect(await followFirstLink(installation)).toBe(destination);
});
