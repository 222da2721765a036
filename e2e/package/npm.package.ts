// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { freeBasePort } from '../harness/ports.ts';
import { root } from '../harness/program.ts';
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

test.skipIf(!existsSync(join(root, '.git')))('npm installs the latest commit from Git', async () => {
  installation = new Installation('system');
  const before = await installation.run('npm', 'run', '--silent', 'version');
  // npm 12 requires this flag. Older versions do not recognize it.
  await installation.install('--allow-git=root', `git+${pathToFileURL(root).href}`);
  expect(await installation.run('npm', 'run', '--silent', 'version')).toBe(before);
  expect(await followFirstLink(installation)).toBe(destination);
});
