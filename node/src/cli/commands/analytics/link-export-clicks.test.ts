// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

const folder = mkdtempSync(join(tmpdir(), 'shortlink-export-'));
const api = await startApi();
const environment = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
const link = { code: 'sale', creatorId: 'ann', url: 'https://example.com/', title: 'Frühjahr' };
await api.links.create({ ...link, expiresAtMs: api.shards.nowMs + 1000 }, { deadlineMs: Infinity });
api.shards.nowMs += 2000;
afterAll(async () => {
  await api.server.close();
  rmSync(folder, { recursive: true });
});

test.each(['export', 'link export-clicks'])(
  '%s takes the format from the file name, marks CSV as UTF-8, and includes an expired link',
  async (command) => {
    const run = async (name: string, ...flags: readonly string[]) => {
      const file = join(folder, name);
      const { err } = await runCli([...command.split(' '), '--out', file, ...flags], environment);
      return { err, text: readFileSync(file, 'utf8') };
    };
    expect((await run('a.CSV')).text).toMatch(/^\uFEFFcode,.*\r?\nsale,.*Frühjahr/);
    for (const name of ['a.ndjson', 'a.jsonl'])
      expect(JSON.parse((await run(name)).text)).toMatchObject({ code: 'sale' });
    expect((await run('a.ndjson', '--format', 'csv')).text).toMatch(/^\uFEFFcode,/);
  },
);

test('with --no-bom, a file of clicks starts with its first heading', async () => {
  const file = join(folder, 'plain.csv');
  await runCli(['link', 'export-clicks', '--no-bom', '--out', file], environment);
  expect(readFileSync(file, 'utf8')).toMatch(/^code,/);
});

test.each(['export', 'link export-clicks', 'link stats', 'link search'])(
  '%s rejects a filter that can match nothing',
  async (command) => {
    const { exitCode, err } = await runCli([...command.split(' '), '--domain', 'unknown.example'], environment);
    expect(exitCode).toBe(2);
    expect(err).toContain('the domain unknown.example is not configured');
  },
);

test.each([
  ['export --format csv', '--omit-expired', '\nsale,'],
  ['link stats --output csv', '--omit-selection', '\nselection,'],
])('%s leaves out rows with %s', async (command, flag, row) => {
  const csvWith = async (...flags: readonly string[]): Promise<string> => {
    const { exitCode, out, outBytes } = await runCli([...command.split(' '), ...flags], environment);
    expect(exitCode).toBe(0);
    return out + Buffer.from(outBytes).toString();
  };
  expect(await csvWith()).toContain(row);
  expect(await csvWith(flag)).not.toContain(row);
});

test('every export reports clicks that are held in memory', async () => {
  const whyHeld = vi.spyOn(api.clicks, 'whyHeld').mockResolvedValue('a node’s disk is full');
  onTestFinished(() => whyHeld.mockRestore());
  const warning = 'recent clicks are held in memory: a node’s disk is full';
  for (const rows of ['links', 'combinations']) {
    const result = await runCli(['link', 'export-clicks', '--rows', rows], environment);
    expect(result).toMatchObject({ exitCode: 1, out: '', err: expect.stringContaining(warning) });
  }
  for (const path of ['clicks?format=csv', 'clicks:export?format=csv', 'clicks:export?format=ndjson']) {
    const { headers } = await fetch(`${api.origin}/api/v1/${path}`, {
      headers: { authorization: `Bearer ${adminToken}` },
    });
    expect(headers.get('x-shortlink-warning')).toBe(warning.replace('’', "'"));
  }
});

test('--omit-unvisited leaves out a link without visits', async () => {
  const codes = async (...flags: readonly string[]) => {
    const { outBytes } = await runCli(['link', 'export-clicks', 'sale', ...flags], environment);
    return new TextDecoder().decode(outBytes).match(/^\w+/gm);
  };
  expect([await codes(), await codes('--omit-unvisited')]).toEqual([['code', 'sale'], ['code']]);
});

test('a terminal shows how many rows of clicks have been exported', { tags: ['integration'] }, async () => {
  const links = Array.from({ length: 510 }, () => ({ creatorId: 'bob', url: link.url }));
  await api.links.createBatch(links, { deadlineMs: Infinity });
  const shown: string[] = [];
  await runCli(
    ['link', 'export-clicks', '--creator-id', 'bob'],
    environment,
    undefined,
    (text) => void shown.push(text),
  );
  expect(shown.filter((text) => text !== '')).toEqual(['500 rows …', '510 rows …']);
  expect(shown.at(-1)).toBe('');
});
