// SPDX-License-Identifier: Apache-2.0
// Tests the webhook commands together with the webhook HTTP API.
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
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

test.each(['127.0.0.1', 'receiver.test', '2130706433', '[::ffff:127.0.0.1]'])(
  'a webhook cannot be saved with the host %s, unless its address is allowed',
  async (host) => {
    const { run, create, webhooks } = await start({ allowed: [] });
    const receiver = await startLoopback();
    const forbidden = `http://${host}:${receiver.port}/`;
    const { id } = await create(url);
    for (const line of [`create ${forbidden}`, `update ${id} --url ${forbidden}`]) {
      const err = expect.stringContaining('is not a public address; to allow it');
      expect(await run(line)).toMatchObject({ exitCode: exitCodes.usage.code, err });
    }
    expect(await webhooks.list({ deadlineMs: Infinity })).toMatchObject([{ url }]);
    expect(await (await start()).run(`create ${forbidden}`)).toMatchObject({ exitCode: 0 });
    expect(receiver.connections()).toBe(0);
  },
);

function headerFile(text: string): string {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-webhook-'));
  onTestFinished(() => folder.remove());
  writeFileSync(join(folder.path, 'header'), text);
  return join(folder.path, 'header');
}

test('an Authorization header is sent only to the URL for which it was set, and is never shown', async () => {
  const { run } = await start();
  const receiver = await startLoopback(() => 204);
  const outputs: string[] = [];
  const json = async (line: string) => {
    const result = await run(`${line} --output json`);
    outputs.push(result.out, result.err);
    return result;
  };
  const [first, second] = [headerFile('Bearer hidden-1\n'), headerFile('Bearer hidden-2')];
  const { out } = await json(`create ${receiver.origin}/a --authorization-file ${first}`);
  const { id, hasAuthorization } = JSON.parse(out) as CreatedWebhook;
  expect(hasAuthorization).toBe(true);
  const changes = [
    `rotate ${id}`,
    `update ${id} --url ${receiver.origin}/a --type link.created`,
    `update ${id} --url ${receiver.origin}/b`,
    `update ${id} --authorization-file ${headerFile('Bearer hidden-3\r\nHost: other')}`,
    `update ${id} --authorization-file ${headerFile('hidden'.repeat(200))}`,
    `update ${id} --authorization-file hidden-4`,
    `update ${id} --authorization-file ${headerFile('Authorization: Bearer hidden-5')}`,
    `update ${id} --url ${receiver.origin}/b --authorization-file ${second}`,
    `update ${id} --url ${receiver.origin}/c --no-authorization`,
  ];
  const results: string[] = [];
  for (const line of changes) {
    const { exitCode } = await json(line);
    await json(`test ${id}`);
    await json('list');
    const request = receiver.requests.at(-1);
    results.push(`${exitCode} ${request?.path} ${request?.headers.authorization}`);
  }
  const unchanged = [0, 0, 2, 2, 2, 2, 2].map((exitCode) => `${exitCode} /a Bearer hidden-1`);
  expect(results).toEqual([...unchanged, '0 /b Bearer hidden-2', '0 /c undefined']);
  expect(outputs.join()).not.toContain('hidden');
});

test('an Authorization header requires feature level 13, because an older node would not send it', async () => {
  const { run, shards, create } = await start();
  shards.level = 12;
  const flag = `--authorization-file ${headerFile('Bearer token')}`;
  for (const line of [`create ${url} ${flag}`, `update ${(await create(url)).id} ${flag}`])
    expect((await run(line)).err).toContain('requires feature level 13');
});

test('the list names the remedy for a webhook that a restore paused', async () => {
  const { run, shards, create } = await start();
  const { id } = await create(url);
  shards.rebuilt = { origin: 'other', count: 1 };
  expect((await run('list')).err).toContain(
    `webhook ${id}: it is paused, because the cluster was restored from a backup; resume it`,
  );
  await run(`pause ${id}`);
  expect((await run('list')).err).toBe('');
});

test('a retried create request returns the same webhook for ten minutes if the idempotency key is the same', async () => {
  const { api, shards } = await start();
  const post = async (body: object) =>
    api.request('POST', '/api/v1/webhooks', { body, token: adminToken, headers: { 'idempotency-key': 'once' } });
  const first = await post({ url });
  expect((await post({ url })).body).toEqual(first.body);
  expect((await post({ url: `${url}other` })).status).toBe(422);
  expect((await post({ url, authorization: 'Bearer token' })).status).toBe(422);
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
    await expect(webhooks.create({ ...largest, authorization: 'x'.repeat(100) }, options)).rejects.toThrow('together');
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
  ['update 0123456789abcdef --authorization-file header --no-authorization', 'not both'],
  [`create ${url} --creator-id ann --type admin.request`, 'remove admin.request or the owner'],
])('rejects `webhook %s`', async (line, message) => {
  const { run } = await start();
  expect(await run(line)).toMatchObject({ exitCode: exitCodes.usage.code, err: expect.stringContaining(message) });
});
