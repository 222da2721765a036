// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { sampleSite as site } from '../../../services/links/domains/site/testing/sample-site.ts';
import { runCli } from '../../testing/fake-io.ts';

async function start() {
  const api = await startApi();
  const directory = mkdtempSync(join(tmpdir(), 'site-'));
  onTestFinished(async () => {
    rmSync(directory, { recursive: true });
    await api.server.close();
  });
  return {
    run: async (...args: string[]) =>
      runCli(['domain', 'customize', 'default', ...args], { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken }),
    fileFlag: (name: string, content: string | Uint8Array): string => {
      writeFileSync(join(directory, name), content);
      return `--${name}=${join(directory, name)}`;
    },
  };
}

it('sets, shows and removes settings, and reads files that were saved on Windows', async () => {
  const { run, fileFlag } = await start();
  await run('--organization=Second', '--accent-color=71a', '--contact-url=help@second.example');
  const { out } = await run(
    fileFlag('logo', Buffer.from(site.logo.replace(/.*,/, ''), 'base64')),
    fileFlag('texts', Buffer.from(`\uFEFF${site.texts.replace('\n', '\r\n')}`, 'utf16le')),
    fileFlag('apple-app-site-association', `\uFEFF${site.appleAppSiteAssociation}`),
    fileFlag('asset-links', site.assetLinks),
  );
  expect(out).toMatch(/logo +image\/svg\+xml.*texts +it, pt-BR/s);
  expect(JSON.parse((await run('--output=json')).out)).toEqual(site);
  expect(JSON.parse((await run('--logo', '', '--output=json')).out)).toEqual({ ...site, logo: undefined });
});

it('says why a file cannot be used', async () => {
  const { run, fileFlag } = await start();
  expect((await run(fileFlag('logo', '%PDF'))).err).toContain('is not a PNG');
  expect((await run(fileFlag('logo', 'GIF8'.padEnd(49_001)))).err).toContain('at most 49000');
  expect((await run(fileFlag('texts', Buffer.from('it.retry: è', 'latin1')))).err).toContain('save it as UTF-8');
  expect((await run(fileFlag('asset-links', ''))).err).toContain('is empty');
  expect((await run(`${fileFlag('logo', '')}.png`)).err).toContain('logo.png');
});

it.each([
  ['apple-app-site-association', '{"applinks":{"details":[{"appIDs":["ABCDE12345.a.b","stray"]}]}}'],
  ['asset-links', '[{"include":"https://example.com/a.json"},{"include":"stray"}]'],
])('stores a file for %s that has a stray entry, and names it', async (flag, text) => {
  const { run, fileFlag } = await start();
  expect(await run(fileFlag(flag, text))).toMatchObject({ exitCode: 0, err: expect.stringContaining('has "stray"') });
});
