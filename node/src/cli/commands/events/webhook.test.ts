// SPDX-License-Identifier: Apache-2.0
// Tests the webhook commands together with the webhook HTTP API.
import type { CreatedWebhook } from '@shortlink/client/api.gen.ts';
import { eventTypes, isLinkEvent } from '@shortlink/common/admin/audit-events.ts';
import { webhookLimits } from '@shortlink/common/admin/webhooks.ts';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { expect, onTestFinished, test } from 'vitest';
import { loopbackSender, startLoopback } from '../../../adapters/outbound/testing/loopback.ts';
import { adminToken, apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { webhookTools } from '../../../services/admin/webhooks/testing/webhook-tools.ts';
import { Webhooks } from '../../../services/admin/webhooks/webhooks.ts';
import { FakeShards, fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { runCli } from '../../testing/fake-io.ts';

const url = 'https://receiver.invalid/';

async function start({ keepMs = 86_400_000, allowed = ['127.0.0.1'] } = {}) {
  const shards = new FakeShards(['i']);
  const webhooks = new Webhooks(webhookTools(fakeDependencies(shards), keepMs, loopbackSender(allowed)));
  const api = await startApi({ webhooks });
  onTestFinished(async () => api.server.close());
  const run = async (line: string, token = adminToken) =>
    runCli(`webhook ${line}`.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: token });
  const create = async (receiver: string) =>
    JSON.parse((await run(`create ${receiver} --output json`)).out) as CreatedWebhook;
  return { api, shards, webhooks, run, create };
}

test('creates, tests, changes, pauses and deletes a webhook, and shows its secret only once', async () => {
  const { api, run, create } = await start();
  const receiver = await startLoopback(({ path }) => (path === '/' ? 204 : 301));
  const { id, secret, types } = await create(receiver.origin);
  expect(secret).toMatch(/^whsec_[A-Za-z0-9+/]{43}=$/);
  expect([types.includes('link.created'), types.includes('link.imported')]).toEqual([true, false]);
  expect(await run(`test ${id}`)).toMatchObject({ exitCode: 0, out: 'delivered: HTTP 204' });
  expect((await run(`update ${id} --url ${receiver.origin}/moved --type link.purged`)).out).toMatch(
    /types:? +link.purged\n/,
  );
  expect(await run(`test ${id}`)).toMatchObject({ exitCode: 1, err: expect.stringContaining('are not followed') });
  await run(`pause ${id}`);
  expect((await run('list')).out).toMatch(/\/moved +paused +0s .* HTTP 301/);
  await run(`resume ${id}`);
  expect((await run(`rotate ${id}`)).out).toMatch(/secret:? +whsec_.*\nprevious secret until/);
  expect((await run(`rotate ${id} --overlap 0`)).out).not.toContain('previous secret');
  for (const path of ['/api/v1/webhooks', `/api/v1/webhooks/${id}`]) {
    const text = JSON.stringify((await api.request('GET', path, { token: adminToken })).body);
    expect(text).toContain('"active"');
    expect(text).not.toMatch(/whsec|[0-9a-f]{64}/);
  }
  await run(`delete ${id}`);
  expect((await run(`test ${id}`)).exitCode).toBe(exitCodes.notFound.code);
});

test('webhook test reports that a private address is not allowed', async () => {
  const { run, create } = await start({ allowed: [] });
  const receiver = await startLoopback();
  expect((await run(`test ${(await create(receiver.origin)).id}`)).err).toContain('127.0.0.1 is not a public address');
  expect(receiver.connections()).toBe(0);
});

test('a retried create request returns the same webhook for ten minutes if the idempotency key is the same', async () => {
  const { api, shards } = await start();
  const post = async (body: object) =>
    api.request('POST', '/api/v1/webhooks', { body, token: adminToken, headers: { 'idempotency-key': 'once' } });
  const first = await post({ url });
  expect((await post({ url })).body).toEqual(first.body);
  expect((await post({ url: `${url}other` })).status).toBe(422);
  shards.nowMs += 600_000;
  expect((await post({ url })).status).toBe(422);
});

test(
  'when maximum-size webhooks are created concurrently, only the request that exceeds the webhook limit fails',
  { tags: ['slow'] },
  async () => {
    const { webhooks } = await start();
    const largest = {
      url: `${url}?`.padEnd(webhookLimits.urlMaxBytes, '\\'),
      types: eventTypes.filter(isLinkEvent),
      creatorId: '"'.repeat(limits.creatorIdMaxBytes),
    };
    const options = { deadlineMs: Infinity, actor: { name: 'n'.repeat(64) } };
    const results = await Promise.allSettled(Array.from({ length: 21 }, async () => webhooks.create(largest, options)));
    expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: { kind: 'conflict' } }]);
    for (const { id } of await webhooks.list(options)) await webhooks.test(id, options);
  },
);

test('creating a webhook requires an admin token and enabled events', async () => {
  const { run, shards } = await start({ keepMs: 0 });
  expect((await run('list', apiToken)).err).toContain('admin');
  expect((await run(`create ${url}`)).err).toContain('set events.keepDays');
  expect(await run('list')).toMatchObject({ exitCode: 0, err: expect.stringContaining('events.keepDays is 0') });
  expect(shards.calls.filter(({ type }) => type === 'write')).toEqual([]);
});

test.each([
  ['create receiver.invalid', 'must be an absolute URL'],
  ['create ftp://receiver.invalid/', 'scheme ftp'],
  ['create https://ann:secret@receiver.invalid/', 'user name or password'],
  [`create ${url} --type link.opened`, 'not one of link.created'],
  ['pause 12', '16 hexadecimal digits'],
  ['update 0123456789abcdef', 'specify --url, --type'],
  ['update 0123456789abcdef --creator-id ann --all-owners', 'not both'],
  [`create ${url} --creator-id ann --type admin.request`, 'remove admin.request or the owner'],
])('rejects `webhook %s`', async (line, message) => {
  const { run } = await start();
  expect(await run(line)).toMatchObject({ exitCode: exitCodes.usage.code, err: expect.stringContaining(message) });
});
