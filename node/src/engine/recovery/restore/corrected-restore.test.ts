// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Each test restores Monday's backup by mistake, and then Thursday's (M-I25).
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { updateLink } from '../../../core/statemachine/testing/commands.ts';
import { eraseOwnerClicks } from '../../../services/analytics/click-storage/erase-clicks.ts';
import { reportStore } from '../../../services/analytics/shared-reports/storage/report-records.ts';
import { linearizable, splitAt, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { namesIn } from '../backup/testing/keys.ts';
import type { RestoreOptions } from './restore-cluster.ts';
import { restore, start, storedWebhook, url } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

type Step = (cluster: Started) => Promise<unknown>;

interface Week {
  readonly monday?: Step;
  readonly tuesday: Step;
  readonly friday?: Step;
  readonly mistaken?: Step;
  /** Whether the old cluster's objects are deleted before the second restore. */
  readonly isCleanedUp?: boolean;
  readonly options?: Partial<RestoreOptions>;
}

async function corrected(week: Week) {
  const old = await start();
  const objects = old.cluster.chunks.bucket;
  await week.monday?.(old);
  await old.backUp('monday');
  await old.settle();
  await week.tuesday(old);
  await old.backUp('thursday');
  await week.friday?.(old);
  await old.settle();
  const mistaken = await restore(old, old.backups, objects, { ...week.options, backup: 'monday', takeOver: true });
  await week.mistaken?.(mistaken);
  await mistaken.settle();
  if (week.isCleanedUp === true)
    for (const name of namesIn(objects)) if (name.startsWith(mistaken.report.from)) objects.delete(name);
  const options = { ...week.options, backup: 'thursday', again: true, takeOver: true };
  return restore(mistaken, old.backups, objects, options);
}

describe.each([false, true])('if the old cluster’s objects were deleted: %s', (isCleanedUp) => {
  it('a link that the first restore put into the trash keeps its later protections and visits', async () => {
    const restored = await corrected({
      isCleanedUp,
      async tuesday({ create, visit }) {
        for (const code of ['blocked', 'secret']) await create(code);
        await create('flyer', { maxVisits: 3 });
        await visit('flyer');
      },
      async mistaken({ run, links, cluster, visit }) {
        for (const code of ['blocked', 'secret', 'flyer']) await run(links.restore(code, timeout));
        await run(links.setBlocked('blocked', true, timeout));
        await cluster.write({ ...updateLink('secret'), attributes: { passwordHash: 'hash' } });
        await visit('flyer');
      },
    });
    expect(await restored.link('blocked')).toMatchObject({ disabled: true });
    expect(await restored.link('secret')).toMatchObject({ passwordHash: 'hash' });
    expect([await restored.visit('flyer'), await restored.visit('flyer')]).toEqual(['admitted', 'expired']);
  });

  it('what the old cluster withdrew last stays withdrawn, unlike the block that held a reusable code', async () => {
    let key = '';
    const restored = await corrected({
      isCleanedUp,
      options: { policy: { reuseDeadCodes: true } },
      monday: async (old) => (key = await old.newKey('ci')),
      async tuesday({ create }) {
        for (const code of ['flyer', 'phish']) await create(code);
      },
      async friday({ run, links, apiKeys }) {
        await run(links.setBlocked('phish', true, timeout));
        await run(apiKeys.delete(key, timeout));
      },
    });
    expect(restored.report.withdrawn?.lists.blocks?.items).toEqual(['phish']);
    expect(await restored.key(key)).toBeUndefined();
  });
});

it.each([0, 86_400_000])('an erasure spares what came after it, with a trash of %i ms', async (historyMs) => {
  const first = await start();
  await first.settle();
  await first.backUp('empty');
  const reusing = { backup: 'empty', takeOver: true, policy: { reuseDeadCodes: true } };
  const old = await restore(first, first.backups, first.cluster.chunks.bucket, reusing);
  const objects = old.cluster.chunks.bucket;
  await old.create('x');
  await old.backUp('monday');
  await old.settle();
  await old.run(old.links.purge('x', timeout));
  await old.run(eraseOwnerClicks(old.cluster.dependencies, 'ann', timeout));
  await old.create('x', { url: `${url}new` });
  const heads = async ({ run, records }: Started) =>
    (await run(records('seriesHead').list({ limit: 10 }, linearizable))).records;
  await old.backUp('thursday');
  await old.settle();
  const mistaken = await restore(old, old.backups, objects, { backup: 'monday', takeOver: true, historyMs });
  await mistaken.settle();
  const restored = await restore(mistaken, old.backups, objects, { backup: 'thursday', again: true, historyMs });
  expect(await restored.link('x')).toMatchObject({ url: `${url}new`, disabled: false });
  expect(await heads(restored)).toEqual(await heads(old));
});

it('an erasure also deletes the shared reports that the erasing cluster never had', async () => {
  const restored = await corrected({
    monday: async ({ create }) => create('flyer'),
    async tuesday({ run, sharedReports }) {
      for (const subject of [{ code: 'flyer' }, { tag: 'sale', creatorId: 'ann' }, { tag: 'sale', creatorId: 'bob' }])
        await run(
          sharedReports.create({ ...subject, allDomains: subject.tag !== undefined, issuerId: 'key:a' }, timeout),
        );
    },
    async mistaken({ run, links, cluster }) {
      await run(links.purge('flyer', timeout));
      await run(eraseOwnerClicks(cluster.dependencies, 'ann', timeout));
    },
  });
  const { records } = await restored.run(reportStore(restored.cluster.dependencies).list({ limit: 10 }, linearizable));
  expect(records.map(({ value }) => value.creatorId)).toEqual(['bob']);
});

it('the restrictions that the first restore added itself are no withdrawals', async () => {
  const person = async ({ run, users }: Started, address: string) =>
    defined(await run(users.find(users.idOfAddress(address), linearizable)), address);
  const putWebhook = async ({ run, records }: Started, to: string) =>
    run(records('webhook').put('all', JSON.stringify([storedWebhook('hook', { url: to })]), timeout));
  const restored = await corrected({
    async monday(old) {
      const { run, users } = old;
      await old.cluster.complete(splitAt(1, 'm'));
      for (const code of ['a', 'z']) await old.create(code, { url: 'https://hijacked.test/' });
      await run(users.add(users.newInvited(users.idOfAddress('ann@a.test'), 'ann@a.test', 'Ann', 'viewer'), timeout));
      await putWebhook(old, 'https://a.test/');
    },
    async tuesday(old) {
      for (const code of ['a', 'z']) await old.run(old.links.update(code, { url }, timeout));
      await old.run(old.bans.add({ kind: 'host', value: 'hijacked.test' }, timeout));
      await old.run(old.invitations.assign(await person(old, 'ann@a.test'), { role: 'member' }, timeout));
      await putWebhook(old, 'https://b.test/');
    },
    async mistaken(cluster) {
      expect(await cluster.link('a')).toMatchObject({ disabled: true });
      expect(await person(cluster, 'ann@a.test')).toMatchObject({ disabled: true });
    },
  });
  expect(restored.report.withdrawn?.lists).toEqual({});
  for (const code of ['a', 'z']) expect(await restored.link(code)).toMatchObject({ url, disabled: false });
  expect(await person(restored, 'ann@a.test')).toMatchObject({ disabled: false, invited: { role: 'member' } });
});
