// SPDX-License-Identifier: Apache-2.0
import { expect, onTestFinished, test } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

test('link reset-clicks erases nothing without a confirmation', async () => {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const links = ['a', 'b'].map((code) => ({ code, url: 'https://example.com/', clicks: 7 }));
  await api.request('POST', '/api/v1/links:import', { body: { links }, token: adminToken });
  const environment = { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken };
  const reset = async (code: string, flags: readonly string[], ask?: () => Promise<string>) => ({
    ...(await runCli(['link', 'reset-clicks', code, ...flags], environment, ask)),
    stats: (await api.request('GET', `/api/v1/clicks?code=${code}`)).body,
  });
  expect(await reset('a', [])).toMatchObject({ err: expect.stringContaining('--yes'), stats: { total: 7 } });
  expect(await reset('a', [], async () => 'n')).toMatchObject({
    err: expect.stringContaining('7 clicks of a'),
    stats: { total: 7 },
  });
  expect(await reset('a', [], async () => 'y')).toMatchObject({ exitCode: 0, stats: { total: 0 } });
  expect(await reset('b', ['--yes'])).toMatchObject({ exitCode: 0, stats: { total: 0 } });
});
