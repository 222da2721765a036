// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RowReport } from '@shortlink/client/import-export/run-import.ts';
import { expect, onTestFinished, test } from 'vitest';
import { apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { startFakeApi } from '../../testing/fake-api.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://example.com/';
const notForwarded = 'longer paths are not redirected';

const golinks = (links: Record<string, string>): string =>
  Object.entries(links)
    .map(([Short, Long]) => JSON.stringify({ Short, Long }))
    .join('\n');

/** Imports `text`. Returns the exit code and a one-line summary of each reported row. */
async function importTo(origin: string, text: string, ...args: string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-import-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'input'), text);
  const env = { SHORTLINK_API: origin, SHORTLINK_TOKEN: apiToken };
  const { exitCode, out } = await runCli(['import', join(directory, 'input'), '--output', 'json', ...args], env);
  const { rows } = JSON.parse(out) as { rows: RowReport[] };
  return { exitCode, rows: rows.map(({ line, status, message }) => `${line} ${status}: ${message}`) };
}

async function start(level: number) {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  api.shards.level = level;
  const get = async (code: string) => api.request('GET', `/api/v1/links/${code}`);
  return { ...api, get };
}

const matching = (...patterns: string[]): unknown[] => patterns.map((text) => expect.stringMatching(text) as unknown);

test('below feature level 5, links from golink are imported without path forwarding', async () => {
  const { origin, shards, get } = await start(4);
  const file = golinks({ alias: '/docs', docs: `${url}docs`, app: `${url}#/app` });
  const rows = matching(...[2, 3, 1].map((line) => `^${line} created: .*${notForwarded}`));
  expect(await importTo(origin, file, '--dry-run')).toEqual({ exitCode: 0, rows });
  expect(await importTo(origin, file)).toEqual({ exitCode: 0, rows });
  expect((await get('alias')).body).toMatchObject({ url: `${url}docs` });
  expect(await importTo(origin, file)).toEqual({ exitCode: 0, rows: [] });
  shards.level = 5;
  expect((await importTo(origin, file)).rows).toEqual(matching('^2 exists: .*forwardPath', '^3 exists: .*urlTemplate'));
});

test('below feature level 5, a row is invalid if it explicitly sets a URL template or forwardPath', async () => {
  const { origin } = await start(4);
  for (const file of [golinks({ bug: `${url}{{.Path}}` }), JSON.stringify({ code: 'a', url, forwardPath: true })])
    expect(await importTo(origin, file)).toEqual({ exitCode: 2, rows: matching('^1 invalid: .*level 5') });
});

test('below feature level 5, a wildcard rule in _redirects is skipped', async () => {
  const { origin, get } = await start(4);
  const file = `/a ${url}a\n/docs/* ${url}:splat\n/find/* ${url}?q=:splat`;
  const rows = matching('^2 skipped: .*level 5', '^3 skipped: .*level 5');
  expect(await importTo(origin, file, '--format', 'redirects')).toEqual({ exitCode: 0, rows });
  expect([(await get('a')).status, (await get('docs')).status]).toEqual([200, 404]);
});

test('a wildcard rule in _redirects is skipped if it cannot be expressed as a link', async () => {
  const { origin } = await start(5);
  const file = `/a/* /b/:splat\n/c/* /d?q=:splat\n/e+f/* ${url}:splat\n/g/* https://:splat.example.com/`;
  const { exitCode, rows } = await importTo(origin, file, '--format', 'redirects');
  expect(rows.toSorted()).toEqual(matching('^1 skipped', '^2 skipped', '^3 skipped', '^4 skipped'));
  expect(exitCode).toBe(0);
});

test('a golink alias that has a query or a fragment is imported without path forwarding', async () => {
  const { origin, get } = await start(5);
  const file = golinks({ docs: url, near: '/docs?a=1', far: 'https://go.example.com/docs#b' });
  const { exitCode, rows } = await importTo(origin, file);
  expect(rows).toEqual(matching(`^2 created: .*${notForwarded}`, `^3 created: .*${notForwarded}`));
  expect(exitCode).toBe(0);
  expect([(await get('near')).body, (await get('far')).body]).toMatchObject([
    { url: `${url}?a=1` },
    { url: `${url}#b` },
  ]);
});

test('retries without forwardPath if a node of release 0.3 rejects that field as unknown', async () => {
  const created = (code: string) => ({ status: 'created', code });
  const api = await startFakeApi([
    { status: 200, body: { domains: [{ name: 'default', aliases: [] }] } },
    {
      status: 422,
      body: {
        field: 'links[0].forwardPath',
        detail: 'links[0].forwardPath is not a known field; expected one of: url, code',
      },
    },
    { status: 200, body: { results: [created('a'), created('b')] } },
  ]);
  onTestFinished(api.close);
  const { rows } = await importTo(api.url, golinks({ a: url, b: url }));
  expect(rows).toEqual(matching(`^1 created: ${notForwarded}`, `^2 created: ${notForwarded}`));
  expect(api.seen).toHaveLength(3);
  expect(JSON.stringify(api.seen[2]?.body)).not.toContain('forwardPath');
});
