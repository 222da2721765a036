// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { expect, onTestFinished, test } from 'vitest';
import { startLoopback } from '../../../adapters/outbound/testing/loopback.ts';
import { runCli } from '../../../cli/testing/fake-io.ts';
import { tableOf } from '../../../services/links/blocklist/testing/blocklists.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';

const bad = 'https://bad.example/';
const good = 'https://example.com/';

async function start() {
  const { server, origin, shards, blocklist } = await startApi();
  onTestFinished(async () => server.close());
  const list = (text: string): void => void (blocklist.table = tableOf(text));
  const cli = async (...args: string[]) => runCli(args, { SHORTLINK_API: origin, SHORTLINK_TOKEN: adminToken });
  const exported = async (format: string): Promise<string> =>
    new TextDecoder().decode((await cli('export', '--format', format)).outBytes);
  return { api: connect({ nodes: [origin], token: adminToken }).api, origin, shards, list, cli, exported };
}

test('no create or edit gives a link or a domain a listed destination', async () => {
  const { api, list } = await start();
  await api.createLink({ body: { code: 'menu', url: good } });
  list('bad.example');
  const message = 'bad.example, which is on the blocklist';
  await expect(api.createLink({ body: { url: 'https://BAD.example./a' } })).rejects.toThrow(message);
  await expect(api.createLink({ body: { url: good, rules: [{ devices: ['ios'], url: bad }] } })).rejects.toThrow(
    message,
  );
  await expect(api.updateLink({ code: 'menu', body: { expiredUrl: bad } })).rejects.toThrow(message);
  await expect(api.change({ body: [{ updateLink: { code: 'menu', url: bad } }] })).rejects.toThrow(message);
  await expect(api.putDomain({ domain: 'default', body: { rootUrl: bad } })).rejects.toThrow(message);
  const links = [{ url: bad }, { url: good }];
  expect((await api.createLinks({ body: { links } })).results).toMatchObject([{ status: 422 }, { status: 201 }]);
  expect((await api.importLinks({ body: { links } })).results).toMatchObject([
    { status: 'invalid' },
    { status: 'created' },
  ]);
});

test('a listed link is shown as stopped, can be corrected, and keeps no trace of the entry', async () => {
  const { api, list } = await start();
  const created = await api.createLink({ body: { code: 'phish', url: bad } });
  await api.createLink({ body: { code: 'alias', url: 'alias-of:phish' } });
  await api.createLink({ body: { code: 'typo', url: bad } });
  list('bad.example');
  expect(await api.getLink({ code: 'phish' })).toEqual({ ...created, banned: true });
  expect(await api.getLink({ code: 'alias' })).toMatchObject({ targetStatus: 'blocked' });
  expect(await api.updateLink({ code: 'typo', body: { url: good } })).not.toHaveProperty('banned');
  list('other.example');
  expect(await api.getLink({ code: 'phish' })).toEqual(created);
});

test('an export is the same with and without the list, unless its format would publish a stopped link', async () => {
  const { api, shards, list, exported } = await start();
  const expiresAt = new Date(shards.nowMs + 1000).toISOString();
  await api.createLink({ body: { code: 'fine', url: good } });
  await api.createLink({ body: { code: 'phish', url: bad } });
  await api.createLink({ body: { code: 'alias', url: 'alias-of:phish' } });
  await api.createLink({ body: { code: 'over', url: good, expiresAt, expiredUrl: bad } });
  await api.createLink({ body: { code: 'banned', url: 'https://banned.example/' } });
  await api.putBan({ kind: 'host', value: 'banned.example' });
  await api.putDomain({ domain: 'default', body: { rootUrl: `${bad}root`, notFoundUrl: `${good}missing` } });
  shards.nowMs += 2000;
  const before = [await exported('ndjson'), await exported('csv')];
  list('bad.example\nbanned.example');
  expect.soft([await exported('ndjson'), await exported('csv')]).toEqual(before);
  for (const format of ['nginx', 'shlink-csv']) {
    const text = await exported(format);
    expect.soft(text, format).toContain('fine');
    expect.soft(text, format).not.toMatch(/bad\.example|banned\.example/);
  }
  expect(await exported('nginx')).toContain(`${good}missing`);
});

test.each(['admin', 'member'] as const)('an import as %s keeps a listed link, and so its code', async (role) => {
  const { api, origin, list } = await start();
  list('bad.example');
  const { token } = await api.createApiKey({ body: { name: 'acme', role } });
  const importer = connect({ nodes: [origin], token }).api;
  const statuses = async (...links: Api.ImportedLink[]): Promise<readonly string[]> =>
    (await importer.importLinks({ body: { links, onConflict: 'update' } })).results.map(({ status }) => status);
  const phish = { code: 'phish', url: bad };
  expect((await importer.importLinks({ body: { links: [phish] } })).results).toMatchObject([
    { status: 'created', message: expect.stringContaining('the blocklist stops') },
  ]);
  const over = { code: 'over', removalReason: 'expired', expiredUrl: bad } as const;
  const alias = { code: 'alias', url: 'alias-of:phish' };
  const menu = { code: 'menu', url: good, disabled: true };
  expect(await statuses(phish, over, alias, menu)).toEqual(['exists', 'created', 'created', 'created']);
  expect(await statuses({ ...menu, url: bad, disabled: false }, { url: bad })).toEqual(['updated', 'invalid']);
  await expect(api.createLink({ body: { code: 'phish', url: good } })).rejects.toMatchObject({ status: 409 });
  for (const code of ['phish', 'over', 'menu'])
    expect(await api.explainUrl({ url: `go.example/${code}` }), code).not.toHaveProperty('location');
  list('other.example');
  expect(await api.explainUrl({ url: 'go.example/phish' })).toMatchObject({ location: bad });
});

test('an import rejects a listed host that is also banned, and a deleted row then reserves the code', async () => {
  const { api, list } = await start();
  list('bad.example');
  await api.putBan({ kind: 'host', value: 'bad.example' });
  const row = { code: 'phish', url: bad };
  expect((await api.importLinks({ body: { links: [row] } })).results).toMatchObject([{ status: 'invalid' }]);
  await api.importLinks({ body: { links: [{ ...row, removalReason: 'deleted' }] } });
  await expect(api.createLink({ body: { code: 'phish', url: good } })).rejects.toMatchObject({ status: 409 });
});

test('a link check stops at a redirect to a listed host, and skips a listed link', async () => {
  const { api, list, cli } = await start();
  // The server lists its own host after the first hop, so that the test needs no other host.
  const { origin, requests } = await startLoopback(({ path }, response) => {
    list('127.0.0.1');
    response.setHeader('location', '/landing');
    return path === '/hop' ? 302 : 200;
  });
  await api.createLink({ body: { code: 'hop', url: `${origin}/hop` } });
  list('bad.example');
  const check = async (): Promise<unknown> =>
    JSON.parse((await cli(...'link check --allow-network 127.0.0.1 --host-delay 0 --output json'.split(' '))).out);
  expect(await check()).toMatchObject({
    problems: [{ code: 'hop', status: 'blocked', detail: 'redirects to 127.0.0.1, which is on the blocklist' }],
  });
  expect(await check()).toMatchObject({ links: 0 });
  expect(requests.map(({ path }) => path)).toEqual(['/hop']);
});
