// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { updateLink } from '../../../core/statemachine/testing/commands.ts';
import { linearizable, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { restoreContext } from './testing/restore-in-memory.ts';
import { restore, start, url } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

it('a link that was purged does not return from a cluster that an exact restore has given it back to', async () => {
  const old = await start();
  const objects = old.cluster.chunks.bucket;
  await old.create('a');
  await old.backUp('first');
  await old.run(old.links.purge('a', timeout));
  await old.settle();
  const exact = await restore(old, old.backups, objects, { backup: 'first', takeOver: true, exact: true });
  await exact.run(exact.links.update('a', { url: `${url}edited` }, timeout));
  await exact.settle();
  const restored = await restore(exact, objects, objects, { cluster: exact.report.from, again: true });
  await expect(restored.run(restored.links.restore('a', timeout))).rejects.toMatchObject({ kind: 'gone' });
});

it('a second restore keeps what the first restored cluster withdrew, and the keys that it never had', async () => {
  const old = await start();
  const objects = old.cluster.chunks.bucket;
  const [early] = [await old.newKey('early'), await old.create('a')];
  await old.run(old.links.setBlocked('a', true, timeout));
  await old.backUp('first');
  await old.settle(60_000);
  const [late] = [await old.newKey('late'), await old.create('b')];
  await old.run(old.links.setBlocked('a', false, timeout));
  await old.settle();
  const mistaken = await restore(old, old.backups, objects, { backup: 'first', takeOver: true });
  await mistaken.run(mistaken.apiKeys.delete(early, timeout));
  await mistaken.settle();
  const restored = await restore(mistaken, objects, objects, { cluster: mistaken.report.from, again: true });
  expect([await restored.key(early), (await restored.key(late))?.name]).toEqual([undefined, 'late']);
  for (const code of ['a', 'b']) expect(await restored.link(code)).toMatchObject({ url, disabled: false });
});

it.each(['backup', 'time'])(
  'correcting the mistaken restore of a %s keeps only what people withdrew (M-I25)',
  async (way) => {
    const old = await start();
    const { users, run } = old;
    const objects = old.cluster.chunks.bucket;
    const putTeam = async ({ teams, ...cluster }: Started, ...members: string[]) =>
      cluster.run(teams.put({ name: 'news', groups: [], members }, { ...timeout, checkNew: async () => {} }));
    const id = users.idOfAddress('ann@a.test');
    const ann = async (cluster: Started) => defined(await cluster.run(cluster.users.find(id, linearizable)), 'Ann');
    const ban = { kind: 'host', value: 'lifted.test' } as const;
    await run(users.add(users.newInvited(id, 'ann@a.test', 'Ann', 'viewer'), timeout));
    await putTeam(old, 'bob', 'dan', 'eve');
    await run(old.bans.add(ban, timeout));
    for (const code of ['freed', 'phish']) await old.create(code);
    await run(old.links.setBlocked('freed', true, timeout));
    await old.backUp('monday');
    const monday = way === 'time' ? { atMs: await old.settle() } : { backup: 'monday' };
    await old.settle();

    await run(old.invitations.assign(await ann(old), { name: undefined, role: 'admin' }, timeout));
    await putTeam(old, 'carl', 'dan', 'eve');
    await run(old.bans.remove(ban, timeout));
    await run(old.links.setBlocked('freed', false, timeout));
    const key = await old.newKey('tuesday');
    await old.backUp('thursday');
    // The first restore rewrites this link, with Monday's block.
    await old.cluster.write({ ...updateLink('freed'), attributes: { passwordHash: 'hash' } });
    await old.settle();

    const places = { backups: restoreContext(old.backups, 0).from };
    const mistaken = await restore(old, way === 'time' ? objects : old.backups, objects, {
      ...monday,
      places,
      takeOver: true,
    });
    await mistaken.run(mistaken.invitations.assign(await ann(mistaken), { name: 'Anne', role: 'viewer' }, timeout));
    await putTeam(mistaken, 'dan');
    await mistaken.run(mistaken.links.setBlocked('phish', true, timeout));
    await mistaken.settle();

    const restored = await restore(mistaken, old.backups, objects, { backup: 'thursday', again: true });
    expect(restored.report.withdrawn?.lists).toEqual({
      teams: { count: 1, items: ['news lacks eve'] },
      blocks: { count: 1, items: ['phish'] },
      passwords: { count: 1, items: ['freed'] },
    });
    expect((await ann(restored)).invited?.role).toBe('admin');
    expect((await restored.run(restored.teams.find('news', linearizable)))?.members).toEqual(['carl', 'dan']);
    expect([restored.cluster.map.bans, (await restored.key(key))?.name]).toEqual([undefined, 'tuesday']);
    expect(await restored.link('freed')).toMatchObject({ url, disabled: false });
  },
);
