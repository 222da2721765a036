// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { apiToken, pageToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

async function start(shortUrlBase = 'https://s.example', token = apiToken) {
  const api = await startApi({ shortUrlBase });
  onTestFinished(async () => api.server.close());
  await api.links.create({ url: 'https://example.org/', code: 'a/é' }, { deadlineMs: Infinity });
  return async (...args: readonly string[]) => runCli(['link', 'qr', ...args, '--api', api.origin, '--token', token]);
}

test('writes SVG to standard output, and a file in the format of its extension', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-qr-'));
  const qr = await start();
  expect(Buffer.from((await qr('a/é', '--correction', 'H')).outBytes).toString()).toMatch(/^<svg width="1024"/);
  const path = join(directory.path, 'a.PNG');
  expect(await qr('a/é', '--out', path, '--pixels', '301')).toMatchObject({ exitCode: 0, err: '' });
  expect(readFileSync(path).toString('latin1', 0, 4)).toBe('\u0089PNG');
  expect(readFileSync(path).readUInt32BE(16)).toBe(301);
  expect((await qr('a/é', '--out', `${path}.jpg`)).err).toContain('use .svg or .png');
  expect((await qr('a/é', '--out', join(path, 'b.png'))).err).toContain('cannot be written');
  expect((await qr('unknown', '--out', `${path}.svg`)).err).toContain('link not found');
  expect(readdirSync(directory.path)).toEqual(['a.PNG']);
});

test('requires a public address, and permission to read the link', async () => {
  expect((await (await start(':8080'))('a/é')).err).toContain('set links.publicUrl');
  expect((await (await start(undefined, pageToken))('a/é')).err).toContain('lacks the grant');
});
