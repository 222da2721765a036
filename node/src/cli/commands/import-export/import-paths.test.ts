// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RowReport } from '@shortlink/importer/run-import.ts';
import { expect, onTestFinished, test } from 'vitest';
import { apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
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

async function start() {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const get = async (code: string) => api.request('GET', `/api/v1/links/${code}`);
  return { ...api, get };
}

const matching = (...patterns: string[]): unknown[] => patterns.map((text) => expect.stringMatching(text) as unknown);

test('a wildcard rule in _redirects is skipped if it cannot be expressed as a link', async () => {
  const { origin } = await start();
  const file = `/a/* /b/:splat\n/c/* /d?q=:splat\n/e+f/* ${url}:splat\n/g/* https://:splat.example.com/`;
  const { exitCode, rows } = await importTo(origin, file, '--format', 'redirects');
  expect(rows.toSorted()).toEqual(matching('^1 skipped', '^2 skipped', '^3 skipped', '^4 skipped'));
  expect(exitCode).toBe(0);
});

test('a golink alias that has a query or a fragment is imported without path forwarding', async () => {
  const { origin, get } = await start();
  const file = golinks({ docs: url, near: '/docs?a=1', far: 'https://go.example.com/docs#b' });
  const { exitCode, rows } = await importTo(origin, file);
  expect(rows).toEqual(matching(`^2 created: .*${notForwarded}`, `^3 created: .*${notForwarded}`));
  expect(exitCode).toBe(0);
  expect([(await get('near')).body, (await get('far')).body]).toMatchObject([
    { url: `${url}?a=1` },
    { url: `${url}#b` },
  ]);
});
