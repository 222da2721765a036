// SPDX-License-Identifier: Apache-2.0
// Runs oidc-provider-mock, an OpenID Connect provider. It is built on Python's Authlib, so it shares no code with
// openid-client or oidc-provider. It is installed under node_modules on first use.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { findOnPath } from './debian-package.ts';
import { freePort } from './ports.ts';
import { root } from './program.ts';
import { eventually } from './wait.ts';

const requirements = ['oidc-provider-mock==0.3.4', 'authlib<1.7'];
const folder = join(root, 'node_modules', '.cache', 'oidc-provider-mock-0.3.4');

/** Installs the provider if necessary. Returns undefined on success, or the reason why the provider is unavailable. */
export async function installProviderMock(): Promise<string | undefined> {
  if (findOnPath('python3') === undefined) return 'python3 is not on the PATH';
  if (existsSync(folder)) return undefined;
  mkdirSync(dirname(folder), { recursive: true });
  const work = mkdtempSync(`${folder}-`);
  try {
    const args = ['-m', 'pip', 'install', '--quiet', '--target', work, ...requirements];
    await promisify(execFile)('python3', args, { timeout: 3 * 60_000 });
    renameSync(work, folder);
    return undefined;
  } catch (error) {
    rmSync(work, { recursive: true, force: true });
    return `pip could not install oidc-provider-mock: ${String(error).trim().split('\n').at(-1)}`;
  }
}

/** Starts the provider, which accepts any client. Its sign-in page has a button for each subject. */
export async function startProviderMock(
  accounts: Readonly<Record<string, object>>,
): Promise<AsyncDisposable & { readonly issuer: string }> {
  const port = await freePort();
  const users = Object.entries(accounts).flatMap(([sub, claims]) => [
    '--user-claims',
    JSON.stringify({ ...claims, sub }),
  ]);
  const child = spawn('python3', ['-m', 'oidc_provider_mock', '--port', String(port), ...users], {
    env: { ...process.env, PYTHONPATH: folder },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  child.stderr.on('data', (text: Buffer) => void (log += text.toString()));
  const exited = once(child, 'exit');
  const isRunning = (): boolean => {
    if (child.exitCode !== null) throw new Error(`oidc-provider-mock exited: ${log}`);
    return log.includes('running on');
  };
  await eventually('oidc-provider-mock to start', isRunning, 60_000);
  return {
    issuer: `http://127.0.0.1:${port}`,
    [Symbol.asyncDispose]: async () => {
      child.kill();
      await exited;
    },
  };
}
