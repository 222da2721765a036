// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { linearizable, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { restore, start, storedReport, storedWebhook as webhook, url } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

async function putWebhooks({ run, records }: Started, webhooks: readonly object[]): Promise<void> {
  await run(records('webhook').put('webhooks', JSON.stringify(webhooks), timeout));
}

async function read({ run, records }: Started, kind: 'webhook' | 'sharedReport', id: string): Promise<unknown> {
  return JSON.parse(defined(await run(records(kind).get(id, linearizable)), id).value);
}

it('webhooks, reports and limited links regain no access, and keep none that was granted (M-I23)', async () => {
  const old = await start();
  const { run, links, records } = old;
  await putWebhooks(old, [
    ...['deleted', 'rotated', 'moved', 'narrowed'].map((id) => webhook(id)),
    webhook('widened', { creatorId: 'ann' }),
  ]);
  await run(records('sharedReport').put('r', JSON.stringify(storedReport({ tag: 'spring' })), timeout));
  await run(records('sharedReport').put('short', JSON.stringify(storedReport()), timeout));
  await old.create('added');
  await old.create('lowered', { maxVisits: 100 });
  await old.create('raised', { maxVisits: 1 });
  await old.backUp('first');
  const rotated = webhook('rotated', { key: 'new' });
  const narrowed = webhook('narrowed', { types: ['link.created'], creatorId: 'ann' });
  await putWebhooks(old, [
    rotated,
    webhook('moved', { url: 'https://b.test/' }),
    narrowed,
    webhook('widened'),
    webhook('new'),
  ]);
  await run(records('sharedReport').put('r', JSON.stringify(storedReport({ tag: 'spring-acme' })), timeout));
  const expiresAtMs = Math.floor(old.cluster.chunks.cluster.nowMs) + 3_600_000;
  await run(records('sharedReport').put('short', JSON.stringify(storedReport()), { ...timeout, expiresAtMs }));
  const limits = { added: 1, lowered: 1, raised: 5 };
  for (const [code, maxVisits] of Object.entries(limits)) {
    await run(links.update(code, { maxVisits }, timeout));
    await old.visit(code);
  }
  await old.settle();

  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(await read(restored, 'webhook', 'webhooks')).toEqual([
    rotated,
    webhook('moved', { paused: 'manual' }),
    narrowed,
    webhook('widened', { creatorId: 'ann' }),
  ]);
  expect(await read(restored, 'sharedReport', 'r')).toEqual(storedReport({ tag: 'spring-acme' }));
  for (const code of Object.keys(limits)) expect(await restored.visit(code), code).toBe('expired');
  expect(restored.report.undone.pausedWebhooks).toEqual(['rotated', 'narrowed', 'widened']);
  expect(restored.report.withdrawn?.lists).toMatchObject({
    webhooks: {
      items: [
        'deleted is deleted',
        'rotated keeps its later secret',
        expect.stringMatching(/^moved is paused/),
        expect.stringMatching(/^narrowed gets fewer events/),
      ],
    },
    reports: { items: ['r is limited to spring-acme', 'short keeps its earlier expiry'] },
  });
});

it('a replaced or removed Authorization header is not sent again, and no header reaches another URL (M-I23)', async () => {
  const old = await start();
  const ids = ['kept', 'replaced', 'removed', 'moved'];
  await putWebhooks(
    old,
    ids.map((id) => webhook(id, { authorization: 'Bearer earlier' })),
  );
  await old.backUp('first');
  const kept = webhook('kept', { authorization: 'Bearer earlier' });
  const replaced = webhook('replaced', { authorization: 'Bearer later', urlChangedBy: 'ann' });
  const moved = webhook('moved', { url: 'https://b.test/', authorization: 'Bearer later', urlChangedBy: 'ann' });
  await putWebhooks(old, [kept, replaced, webhook('removed'), moved]);
  await old.settle();

  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(await read(restored, 'webhook', 'webhooks')).toEqual([
    kept,
    replaced,
    webhook('removed'),
    webhook('moved', { paused: 'manual' }),
  ]);
  expect(restored.report.withdrawn?.lists.webhooks?.items).toEqual([
    'replaced keeps its later Authorization header',
    'removed has no Authorization header',
    expect.stringMatching(/^moved has no Authorization header/),
  ]);
  expect(JSON.stringify(restored.report)).not.toContain('Bearer');
});

it('a link that returns to a banned host or owner is blocked, until that ban is lifted (M-I23)', async () => {
  const old = await start();
  const { run, links } = old;
  const bad = 'https://www.bad.test/';
  const ban = { kind: 'host', value: '*.bad.test' } as const;
  for (const code of ['moved', 'deleted', 'exempted']) await old.create(code, { url: bad });
  await run(links.create({ code: 'fallback', url, expiredUrl: bad }, timeout));
  await run(links.create({ code: 'transferred', url, creatorId: 'spammer' }, timeout));
  await old.create('harmless');
  await old.backUp('first');
  for (const code of ['moved', 'harmless']) await run(links.update(code, { url: `${url}new` }, timeout));
  await run(links.update('fallback', { expiredUrl: null }, timeout));
  await run(links.update('exempted', { title: 'Checked' }, timeout));
  for (const code of ['deleted', 'transferred']) await run(links.delete(code, timeout));
  for (const one of [ban, { kind: 'owner', value: 'spammer' } as const]) await run(old.bans.add(one, timeout));
  await old.settle();

  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(restored.report.withdrawn?.lists.blocks?.items).toEqual(['deleted', 'fallback', 'moved', 'transferred']);
  expect(await restored.link('moved')).toMatchObject({ url: bad, disabled: true });
  await restored.run(restored.bans.remove(ban, timeout));
  const lifted = await restored.run(restored.bans.blockMatching({ ...ban, blocked: false, dryRun: false }, timeout));
  expect(lifted.codes).toEqual(['deleted', 'fallback', 'moved']);
});

it('a domain admits only the creators of both states, and reserves the codes of either (M-I23)', async () => {
  const old = await start();
  const put = async (name: string, creators: readonly string[], reservedCodes: readonly string[] = []) =>
    old.run(old.domains.put({ name, aliases: [], creators, reservedCodes }, timeout));
  await put('narrowed.test', ['team:*', 'shop'], ['a']);
  await put('opened.test', ['shop']);
  await put('replaced.test', ['shop']);
  await old.backUp('first');
  await put('default', ['shop']);
  await put('narrowed.test', ['team:news', 'intruder'], ['b']);
  await put('opened.test', []);
  await put('replaced.test', ['intruder']);
  await old.settle();
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(restored.cluster.map.domains).toMatchObject([
    { name: 'default', creators: ['shop'] },
    { name: 'narrowed.test', creators: ['team:news'], reservedCodes: ['a', 'b'] },
    { name: 'opened.test', creators: ['shop'] },
    { name: 'replaced.test', creators: ['nobody'] },
  ]);
  expect(restored.report.withdrawn?.lists.domains?.items).toEqual(['default', 'narrowed.test', 'replaced.test']);
});

it('a later limit brings its confirmation page, which still follows the limit', async () => {
  const old = await start();
  await old.run(old.links.create({ code: 'a', url, redirectStatus: 301 }, timeout));
  await old.backUp('first');
  await old.run(old.links.update('a', { redirectStatus: null, maxVisits: 1 }, timeout));
  await old.settle();
  const restored = await restore(old, old.backups, old.cluster.chunks.bucket, { backup: 'first', takeOver: true });
  expect(await restored.link('a')).toMatchObject({ maxVisits: 1, confirmVisit: true });
  expect(await restored.link('a')).not.toHaveProperty('redirectStatus');
  const unlimited = await restored.run(restored.links.update('a', { maxVisits: null }, timeout));
  expect(unlimited).not.toHaveProperty('confirmVisit');
});

it('a mistaken restore does not delete the webhooks that it has rolled back (M-I25)', async () => {
  const old = await start();
  const objects = old.cluster.chunks.bucket;
  await putWebhooks(old, [webhook('vendor')]);
  await old.backUp('monday');
  await putWebhooks(old, [webhook('vendor'), webhook('tuesday')]);
  await old.backUp('thursday');
  const mistaken = await restore(old, old.backups, objects, { backup: 'monday', takeOver: true });
  await putWebhooks(mistaken, []);
  await mistaken.settle();
  const restored = await restore(mistaken, old.backups, objects, { backup: 'thursday', again: true });
  expect(await read(restored, 'webhook', 'webhooks')).toEqual([webhook('tuesday')]);
});
