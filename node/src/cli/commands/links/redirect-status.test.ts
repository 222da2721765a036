// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.com/';

async function start() {
  const api = await startApi();
  const directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-status-'));
  onTestFinished(async () => {
    directory.remove();
    await api.server.close();
  });
  return {
    ...api,
    path: (name: string) => join(directory.path, name),
    cli: async (...args: string[]) => runCli(args, { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken }),
    get: async (code: string) => (await api.request('GET', `/api/v1/links/${code}`)).body,
  };
}

test.each(['csv', 'ndjson'])('a redirect status survives an export and import as %s', async (format) => {
  const source = await start();
  const target = await start();
  const file = source.path(`links.${format}`);
  await source.cli('link', 'create', url, '--code', 'a', '--redirect-status', '308');
  await source.cli('export', '--out', file);
  await target.cli('import', file);
  expect(await target.get('a')).toMatchObject({ redirectStatus: 308 });
});

test('a removed redirect status can be restored from the history', async () => {
  const { cli, get, request } = await start();
  await cli('link', 'create', url, '--code', 'a', '--redirect-status', '301');
  const { revision } = (await get('a')) as { revision: number };
  await cli('link', 'update', 'a', '--redirect-status', '', '--max-visits', '1');
  expect(await get('a')).not.toHaveProperty('redirectStatus');
  const { body } = await request('POST', '/api/v1/links:restore', { body: { code: 'a', revision } });
  expect(body).toMatchObject({ redirectStatus: 301 });
  expect(body).not.toHaveProperty('maxVisits');
});

test('an import reports statuses that it cannot apply', async () => {
  const { cli, get, path } = await start();
  const rows = ['a,301 Moved Permanently,', 'b,,', 'c,410,', 'd,soon,', 'e,307,1'].map((cells) => `${url},${cells}\n`);
  writeFileSync(path('a.csv'), `url,code,Redirect status,max_visits\n${rows.join('')}`);
  const { out, err } = await cli('import', path('a.csv'));
  for (const text of ['2 created', '410 is not a redirect', '"soon" is not 301', 'cannot be combined with maxVisits'])
    expect(out + err).toContain(text);
  expect(await get('a')).toMatchObject({ redirectStatus: 301 });
});
