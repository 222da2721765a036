// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { linearizable, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { restore, start } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

function webhook(id: string, fields: object = {}): object {
  return { id, url: 'https://a.test/', types: ['link.created', 'link.deleted'], key: 'old', ...fields };
}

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
  await run(records('sharedReport').put('r', '{"tag":"spring"}', timeout));
  await run(records('sharedReport').put('short', '{}', timeout));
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
  await run(records('sharedReport').put('r', '{"tag":"spring-acme"}', timeout));
  const expiresAtMs = Math.floor(old.cluster.chunks.cluster.nowMs) + 3_600_000;
  await run(records('sharedReport').put('short', '{}', { ...timeout, expiresAtMs }));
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
  expect(await read(restored, 'sharedReport', 'r')).toEqual({ tag: 'spring-acme' });
  for (const code of Object.keys(limits)) expect(await restored.visit(code), code).toBe('expired');
  expect(restored.report.undone.pausedWebhooks).toEqual(['rotated', 'narrowed', 'widened']);
  expect(restored.report.withdrawn?.lists).toMatchObject({
    webhooks: {
      items: [expect.stringMatching(/^deleted is deleted; rotated keeps its later secret; moved is paused/)],
    },
    reports: { items: ['r is limited to spring-acme', 'short keeps its earlier expiry'] },
  });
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
