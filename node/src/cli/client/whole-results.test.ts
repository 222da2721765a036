// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { adminToken, startApi } from '../../servers/testing/api-fixture.ts';
import { runCli } from '../testing/fake-io.ts';

/** Starts a node with one link, whose next `count` searches are incomplete. */
async function behindFor(count: number) {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  await api.request('POST', '/api/v1/links', { token: adminToken, body: { url: 'https://example.com/', tags: ['t'] } });
  let remaining = count;
  for (const method of ['links', 'tags', 'summarize'] as const) {
    const find = api.search[method].bind(api.search) as (...args: unknown[]) => Promise<object>;
    vi.spyOn(api.search, method).mockImplementation((async (...args: unknown[]) => ({
      ...(await find(...args)),
      ...(remaining-- > 0 && { complete: false }),
    })) as never);
  }
  return async (line: string) => runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
}

const commands = ['link list --all', 'link search', 'link tags', 'link stats', 'link export-clicks --tag t'];

test.each(commands)('%s waits for the search index', { tags: ['integration'] }, async (command) => {
  const run = await behindFor(1);
  expect(await run(command)).toMatchObject({ exitCode: 0, err: '' });
});

test.each(commands)('%s fails if the search index stays incomplete', { tags: ['integration'] }, async (command) => {
  const run = await behindFor(Infinity);
  expect(await run(`${command} --timeout 1s`)).toMatchObject({
    exitCode: 1,
    err: expect.stringContaining('the result is incomplete'),
  });
});

test('an incomplete export of clicks writes no file', { tags: ['integration'] }, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'shortlink-whole-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'clicks.csv');
  const run = await behindFor(Infinity);
  expect(await run(`link export-clicks --tag t --timeout 1s --out ${file}`)).toMatchObject({ exitCode: 1 });
  expect(existsSync(file)).toBe(false);
});
