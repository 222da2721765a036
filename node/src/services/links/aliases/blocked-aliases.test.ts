// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { newChangeService } from '../../data/transactions/transactions.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { newLinksService } from '../links.ts';

const url = 'https://example.com/';
const admin = { deadlineMs: Infinity };
const member = { ...admin, actor: { name: 'ann', creatorId: 'ann', owner: 'ann', writeOwner: 'ann' } };

async function start() {
  const shards = new FakeShards();
  const dependencies = fakeDependencies(shards);
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const links = newLinksService(dependencies, { destinations, codeLength: 8 });
  for (const code of ['scam', 'payroll']) await links.create({ code, url, creatorId: 'ann' }, member);
  await links.update('payroll', { url: 'alias-of:scam' }, member);
  await links.setBlocked('scam', true, admin);
  return { shards, links, transactions: newChangeService(dependencies, { destinations, codeLength: 8 }) };
}

function allowReuse(shards: FakeShards): void {
  const map = currentMap(shards);
  vi.spyOn(shards, 'map').mockReturnValue({ ...map, policy: { ...map.policy, reuseDeadCodes: true } });
}

test('without search, no write diverts an alias until its target is unblocked', async () => {
  const { links } = await start();
  for (const changes of [{ url }, { disabled: true }, { urlTemplate: `${url}{path}` }, { expiredUrl: url }])
    await expect(links.update('payroll', changes, member)).rejects.toMatchObject({ kind: 'linkBlocked' });
  await expect(links.restore('payroll', member)).rejects.toMatchObject({ kind: 'linkBlocked' });
  await expect(links.create({ code: 'payroll/x', url }, member)).rejects.toThrow('"payroll" is blocked');
  await links.setBlocked('scam', false, admin);
  expect(await links.restore('payroll', member)).toMatchObject({ url });
});

test('an update or a restore that keeps the destinations, state and limits of the alias is accepted', async () => {
  const { links } = await start();
  const repeated = { url: 'alias-of:scam', disabled: false, title: 'Reported' };
  expect(await links.update('payroll', repeated, member)).toMatchObject(repeated);
  expect(await links.restore('payroll', member)).not.toHaveProperty('title');
  const rules = [{ devices: ['ios'], url }];
  for (const changes of [{ rules }, { maxVisits: 1 }, { validFromMs: 4e12 }, { expiresAtMs: 4e12 }])
    await expect(links.update('payroll', changes as never, member)).rejects.toMatchObject({ kind: 'linkBlocked' });
  await links.delete('payroll', member);
  await expect(links.restore('payroll', member)).rejects.toMatchObject({ kind: 'linkBlocked' });
});

test('the code of a deleted alias is not reused, even after its blocked target is purged', async () => {
  const { links, shards } = await start();
  await links.delete('payroll', member);
  await links.purge('scam', admin);
  allowReuse(shards);
  await expect(links.create({ code: 'payroll', url }, member)).rejects.toThrow('alias of a blocked link');
});

test.for(['alone', 'in a transaction'])('if codes are reused, deleting an alias %s blocks its code', async (way) => {
  const { links, shards, transactions } = await start();
  allowReuse(shards);
  const code = 'payroll';
  const deleteAs = async (ifCreator: string) =>
    way === 'alone'
      ? links.delete(code, { ...member, ifCreator })
      : transactions.change([{ type: 'deleteLink', code }], { ...member, ifCreator });
  await expect(deleteAs('bob')).rejects.toMatchObject({ kind: 'notFound' });
  await deleteAs('ann');
  await links.purge(code, admin);
  await expect(links.create({ code, url }, member)).rejects.toMatchObject({ kind: 'conflict' });
  await links.setBlocked(code, false, admin);
  await links.create({ code, url, creatorId: 'ann' }, member);
  await deleteAs('ann');
  expect(await links.create({ code, url }, member)).toMatchObject({ code });
});

test('an administrator can disable the alias, but not divert it', async () => {
  const { links } = await start();
  const root = { ...admin, actor: { name: 'root', isAdmin: true } };
  for (const changes of [{ url, disabled: true }, { expiredUrl: url }])
    await expect(links.update('payroll', changes, root)).rejects.toMatchObject({ kind: 'linkBlocked' });
  expect(await links.update('payroll', { disabled: true }, root)).toMatchObject({ disabled: true });
});

test('a warning names an expired alias if it has a fallback URL', async () => {
  const { links, shards } = await start();
  await links.create({ code: 'menu', url }, admin);
  expect(await links.aliasWarnings('menu', admin)).toEqual([]);
  const expiring = { url: 'alias-of:menu', expiresAtMs: shards.nowMs + 100 };
  await links.create({ code: 'ended', ...expiring }, admin);
  await links.create({ code: 'fallback', ...expiring, expiredUrl: url }, admin);
  shards.nowMs += 100;
  expect(await links.aliasWarnings('menu', admin)).toEqual(['this also affects the aliases of menu: fallback']);
});

test('if codes are reused, an alias that was deleted before the block keeps its code once it is blocked too', async () => {
  const { links, shards } = await start();
  allowReuse(shards);
  await links.setBlocked('scam', false, admin);
  await links.delete('payroll', member);
  for (const code of ['scam', 'payroll']) await links.setBlocked(code, true, admin);
  await links.purge('payroll', admin);
  await expect(links.create({ code: 'payroll', url }, member)).rejects.toMatchObject({ kind: 'conflict' });
});

test('a warning only counts the aliases that the caller cannot list', async () => {
  const { links } = await start();
  await links.setBlocked('scam', false, admin);
  await links.create({ code: 'secret', url: 'alias-of:scam', creatorId: 'bob' }, admin);
  expect(await links.aliasWarnings('scam', member)).toEqual([
    expect.stringMatching(/: payroll and 1 that you cannot list$/),
  ]);
  const granted = { ...admin, actor: { name: 'app' } };
  expect(await links.aliasWarnings('scam', granted)).toEqual([expect.stringMatching(/: 2 that you cannot list$/)]);
});
