// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { expect, onTestFinished, test } from 'vitest';
import { tableOf } from '../../../services/links/blocklist/testing/blocklists.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';

const bad = 'https://bad.example/';
const good = 'https://example.com/';

async function start() {
  const { server, origin, blocklist } = await startApi();
  onTestFinished(async () => server.close());
  const list = (text: string): void => void (blocklist.table = tableOf(text));
  return { api: connect({ nodes: [origin], token: adminToken }).api, list };
}

async function exported(api: Api.Methods, cursor?: string): Promise<readonly Api.ExportedLink[]> {
  const { links, nextCursor } = await api.exportLinks({ cursor });
  return nextCursor === undefined ? links : [...links, ...(await exported(api, nextCursor))];
}

test('no write gives a link or a domain a listed destination', async () => {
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
  expect(await exported(api)).toContainEqual(expect.objectContaining({ code: 'phish', blocked: true }));
  expect(await api.updateLink({ code: 'typo', body: { url: good } })).not.toHaveProperty('banned');
  list('other.example');
  expect(await api.getLink({ code: 'phish' })).toEqual(created);
});
