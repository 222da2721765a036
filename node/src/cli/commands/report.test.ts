// SPDX-License-Identifier: Apache-2.0
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { expect, onTestFinished, test } from 'vitest';
import { adminToken, startApi } from '../../servers/testing/api-fixture.ts';
import { runCli } from '../testing/fake-io.ts';

test('report share prints a URL, which report revoke accepts in place of the ID', async () => {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  const { out: url, err } = await run('report share --tag Spring --creator-id ann');
  expect([url.split('slr_')[0], err]).toEqual([
    `${api.origin}/console/#/shared/`,
    expect.stringContaining('api.publicUrl'),
  ]);
  expect((await run('report list --tag spring')).out).toMatch(/^[0-9a-f]{16} +spring +ann +active +root/m);
  expect((await run(`report revoke ${url}`)).exitCode).toBe(0);
  expect((await run(`report revoke ${url}`)).exitCode).toBe(exitCodes.notFound.code);
});
