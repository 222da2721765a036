// SPDX-License-Identifier: Apache-2.0
// Starts Chromium. The executable is taken from the CHROMIUM environment variable or found on the PATH. If neither
// provides it, the Linux distribution's Chromium package is downloaded.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { chromium } from 'playwright-core';
import type { Browser, BrowserContext, LaunchOptions } from 'playwright-core';
import type { TestContext } from 'vitest';
import { findOnPath, unpackPackage } from './debian-package.ts';

const onlyThisMachine = 'MAP * ~NOTFOUND, EXCLUDE 127.0.0.1';

async function findChromium(): Promise<LaunchOptions | { readonly why: string }> {
  const executablePath = process.env['CHROMIUM'] ?? findOnPath('chromium');
  if (executablePath !== undefined) return { executablePath };
  const unpacked = await unpackPackage('chromium-headless-shell');
  if ('why' in unpacked) return unpacked;
  const { folder } = unpacked;
  const libraries = globSync('{usr/,}lib/*-linux-gnu{,/pulseaudio}', { cwd: folder }).map((path) => join(folder, path));
  return {
    executablePath: join(folder, 'usr/lib/chromium/chromium-headless-shell'),
    env: { ...process.env, LD_LIBRARY_PATH: libraries.join(':') },
  };
}

// This runs when the module is imported, so that the download does not count toward a test's timeout.
const found = await findChromium();

/**
 * Starts the browser, or skips the test if Chromium is unavailable.
 * @param proxyPort a loopback port that receives the connections to port 443 of every host
 */
export async function startBrowser(skip: TestContext['skip'], proxyPort?: number): Promise<Browser> {
  if ('why' in found) return skip(found.why);
  const proxied = proxyPort === undefined ? '' : `MAP *:443 127.0.0.1:${proxyPort}, `;
  return chromium.launch({
    ...found,
    args: ['--no-proxy-server', `--host-resolver-rules=${proxied}${onlyThisMachine}`],
  });
}

/** Starts the full browser with a stored profile. Neither a private window nor the headless shell installs web apps. */
export async function startProfile(skip: TestContext['skip'], folder: string): Promise<BrowserContext> {
  if ('why' in found) return skip(found.why);
  if (found.executablePath?.endsWith('headless-shell')) return skip('the headless shell cannot install web apps');
  return chromium.launchPersistentContext(folder, {
    ...found,
    args: ['--no-proxy-server', `--host-resolver-rules=${onlyThisMachine}`],
  });
}
