// SPDX-License-Identifier: Apache-2.0
import type { CreatedApiKey } from '@shortlink/client/api.gen.ts';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';
import type { CliResult } from '../../testing/fake-io.ts';

let api: ApiFixture;
beforeEach(async () => void (api = await startApi()));
afterEach(async () => api.server.close());

async function run(line: string, token = adminToken): Promise<CliResult> {
  return runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: token });
}

test('creates, lists, expires and revokes a key', async () => {
  const { id, token } = JSON.parse((await run('api-key create ann --role member --output json')).out) as CreatedApiKey;
  expect((await run('whoami', token)).out).toMatch(/role:? +member/);
  expect((await run(`api-key expire ${id}`)).out).toContain('expired');
  expect((await run(`api-key expire ${id} --no-expiry`)).out).toContain('active');
  expect((await run(`api-key revoke ${token}`)).out).toBe(`revoked ${id}`);
  expect((await run('api-key list')).out).toMatch(/ann +member +ann +revoked/);
  expect((await run('whoami', token)).exitCode).toBe(exitCodes.failed.code);
});

test('creates a key with grants', async () => {
  const args = ['api-key', 'create', 'page', '--grants', 'read stream=news.*, watch code=a', '--api', api.origin];
  expect((await runCli(args, { SHORTLINK_TOKEN: adminToken })).out).toContain('read stream=news.*, watch code=a');
});

test.each([
  ['api-key create ann', 'usage'],
  ['api-key create ann --role boss', 'usage'],
  ['api-key revoke ann', 'usage'],
  ['api-key revoke 0123456789abcdef', 'notFound'],
] as const)('`%s` returns the %s exit code', async (line, exit) => {
  expect((await run(line)).exitCode).toBe(exitCodes[exit].code);
});

test.each(['expire', 'revoke'])('api-key %s warns only of a managed key', async (line) => {
  const request = { name: 'k8s:web/shop', creatorId: 'k8s:web/shop', role: 'member' } as const;
  const errorsOf = async (managedRegion?: string): Promise<string> => {
    const { key } = await api.apiKeys.create({ ...request, managedRegion }, { deadlineMs: Infinity });
    return (await run(`api-key ${line} ${key.id}`)).err;
  };
  expect(await errorsOf('')).toContain('k8s:web/shop is managed by Kubernetes');
  expect(await errorsOf()).toBe('');
});
