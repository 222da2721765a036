// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test, vi } from 'vitest';
import { adminToken, startApi } from '../../servers/testing/api-fixture.ts';
import { runCli } from '../testing/fake-io.ts';

const truncatedPage = {
  links: [],
  nextCursor: undefined,
  complete: false,
  truncated: true,
  truncatedAtMs: Date.UTC(2024, 0),
};

async function start() {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const environment = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
  return { api, run: async (command: string) => runCli(command.split(' '), environment) };
}

test('link stats adds imported totals unless --include-imported=false', async () => {
  const { api, run } = await start();
  const links = [{ code: 'a', url: 'https://example.com/', clicks: 70 }];
  await api.request('POST', '/api/v1/links:import', { token: adminToken, body: { links } });
  expect(JSON.parse((await run('link stats --output json --include-imported=false')).out)).toMatchObject({ total: 0 });
  expect(JSON.parse((await run('link stats --output json')).out)).toMatchObject({ total: 70 });
  expect((await run('link stats')).err).toContain('includes 70 imported clicks');
});

test('a truncated search says which links it may lack', async () => {
  const { api, run } = await start();
  vi.spyOn(api.search, 'links').mockResolvedValue(truncatedPage);
  expect((await run('link search')).err).toContain('created up to 2024-01-01');
});
