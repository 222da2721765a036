// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { beforeEach, expect, it } from 'vitest';
import { newChangeService } from '../../data/transactions/transactions.ts';
import type { ChangeService } from '../../data/transactions/transactions.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import type { NewLink } from '../fields/link-fields.ts';
import { newLinksService } from '../links.ts';
import type { LinksService } from '../links.ts';
import type { TrashQuery } from './trash.ts';

const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
const url = 'https://example.com/';
let shards: FakeShards;
let links: LinksService;
let changes: ChangeService;

beforeEach(() => {
  shards = new FakeShards(['h', 'q']);
  const dependencies = fakeDependencies(shards);
  links = newLinksService(dependencies, policy);
  changes = newChangeService(dependencies, policy);
});

const dayMs = 24 * 3_600_000;
const by = (name: string) => ({ ...options, actor: { name } });
const create = async (code: string, fields: Partial<NewLink> = {}) =>
  links.create({ url, code, creatorId: 'ada', ...fields }, options);
const summary = async (code: string) =>
  (await links.history(code, options)).map(({ action, actor = '-', changed }) => [action, actor, ...changed].join(' '));

async function trashed(query: TrashQuery): Promise<string[]> {
  const { removals, cursor } = await links.trash(query, options);
  return [
    ...removals.map(({ link }) => link.code),
    ...(cursor === undefined ? [] : await trashed({ ...query, cursor })),
  ];
}

it('records the actor and changed fields of each version, and restores a deleted link unchanged', async () => {
  await create('a', { title: 'A' });
  shards.nowMs++;
  const updated = await links.update('a', { url: `${url}2`, tags: ['x'] }, by('bo'));
  const revision = await links.delete('a', by('cy'));
  const restored = await links.restore('a', { ...by('di'), ifRevision: 0 });
  await expect(links.restore('a', { ...options, ifRevision: 0 })).rejects.toMatchObject({ kind: 'preconditionFailed' });
  expect(restored).toEqual({ ...updated, revision: revision + 1 });
  expect(await summary('a')).toEqual(['restored di', 'deleted cy', 'updated bo url tags', 'created -']);
  expect((await links.list({ creatorId: 'ada', limit: 9 }, options)).links).toEqual([restored]);
  expect(await trashed({ limit: 9 })).toEqual([]);
});

it('restores a chosen version or undoes the last change, and applies a retried undo only once', async () => {
  const first = await create('a');
  await expect(links.restore('a', options)).rejects.toMatchObject({ kind: 'notFound', field: 'revision' });
  await expect(links.restore('a', { ...options, revision: -1 })).rejects.toMatchObject({ kind: 'invalid' });
  for (const title of ['1', '2']) await links.update('a', { title }, options);
  for (let i = 0; i < 2; i++)
    expect(await links.restore('a', { ...options, idempotencyKey: 'k' })).toMatchObject({ title: '1' });
  await expect(links.restore('a', { ...options, ifRevision: first.revision })).rejects.toMatchObject({
    kind: 'preconditionFailed',
  });
  expect(await links.restore('a', { ...options, revision: first.revision })).not.toHaveProperty('title');
});

it('records a transaction as one version, and records no version for a failed transaction', async () => {
  await create('a');
  const parts = [{ title: 't' }, { notes: 'n' }].map(
    (fields) => ({ type: 'updateLink', code: 'a', changes: fields }) as const,
  );
  await changes.change(parts, by('bo'));
  await expect(changes.change([{ type: 'deleteLink', code: 'a' }, ...parts], options)).rejects.toMatchObject({
    kind: 'gone',
  });
  expect(await summary('a')).toEqual(['updated bo title notes', 'created -']);
  expect(await trashed({ limit: 9 })).toEqual([]);
});

it('limits the history by count, size and age', async () => {
  await create('a');
  for (let i = 0; i < 25; i++) await links.update('a', { title: `${i}` }, options);
  expect(await summary('a')).toHaveLength(20);
  for (let i = 0; i < 9; i++) await links.update('a', { url: url + `${i}`.repeat(8170) }, options);
  expect(await summary('a')).toHaveLength(7);
  shards.nowMs += 20 * dayMs;
  await links.update('a', { url }, options);
  shards.nowMs += 20 * dayMs;
  await links.delete('a', options);
  expect(await summary('a')).toHaveLength(3);
  shards.nowMs += 30 * dayMs;
  await expect(links.restore('a', options)).rejects.toMatchObject({ kind: 'gone' });
  expect(await trashed({ limit: 9 })).toEqual([]);
});

it('does not restore a URL that the policy no longer allows', async () => {
  await create('a');
  await links.delete('a', options);
  const destinations = { ...policy.destinations, ownHosts: new Set(['example.com']) };
  const strict = newLinksService(fakeDependencies(shards), { ...policy, destinations });
  await expect(strict.restore('a', options)).rejects.toMatchObject({ kind: 'invalid', field: 'url' });
});

it.each([1, 7, 1000])(
  'with page size %i, lists the trash of all shards, most recently removed first',
  async (limit) => {
    const codes = Array.from({ length: limit === 1 ? 9 : 170 }, (_, i) => `${'aaaajz'[i % 6]}${i}`);
    for (const [i, code] of codes.entries()) {
      const expires = i % 5 === 0;
      await create(code, {
        creatorId: i % 2 === 0 ? 'ada' : 'bo',
        expiresAtMs: expires ? shards.nowMs + 1 : undefined,
      });
      shards.nowMs++;
      if (!expires) await links.delete(code, options);
    }
    expect(await trashed({ limit })).toEqual(codes.toReversed());
    expect(await trashed({ limit, creatorId: 'ada' })).toEqual(codes.filter((_, i) => i % 2 === 0).toReversed());
    await expect(trashed({ limit, cursor: 'not-a-cursor' })).rejects.toMatchObject({ field: 'cursor' });
  },
);

it('restores an expired link even if ifRevision was read before the link was garbage collected', async () => {
  const expiresAtMs = shards.nowMs + 1;
  await create('a', { expiresAtMs });
  shards.nowMs++;
  const { revision } = defined((await links.history('a', options))[0], 'the history entry of the expiration');
  await shards.write(1, [{ type: 'collectExpired', code: 'a', revision, expiresAtMs }], options);
  expect((await links.history('a', options))[0]?.revision).toBeGreaterThan(revision);
  await links.restore('a', { ...options, ifRevision: revision });
  await expect(links.restore('a', { ...options, ifRevision: revision })).rejects.toMatchObject({
    kind: 'preconditionFailed',
  });
});

it('a trash cursor does not reveal the codes of other creators', async () => {
  await create('mine');
  await links.delete('mine', options);
  await links.createBatch(
    Array.from({ length: 900 }, (_, i) => ({ url, code: `secret${i}`, expiresAtMs: shards.nowMs + 1 + i })),
    options,
  );
  shards.nowMs += 1000;
  const query = { limit: 1, creatorId: 'ada' };
  const { cursor } = await links.trash(query, options);
  expect(Buffer.from(defined(cursor, 'cursor'), 'base64url').toString()).not.toContain('secret');
  expect(await trashed({ ...query, cursor })).toEqual(['mine']);
});

it.each(['live', 'deleted', 'expired'])("reports another creator's %s link as not found", async (state) => {
  await create('a', { expiresAtMs: shards.nowMs + 1 });
  if (state === 'deleted') await links.delete('a', options);
  if (state === 'expired') shards.nowMs++;
  const outcomes = async (ifCreator: string) => {
    const restricted = { ...options, ifCreator, ifRevision: 99 };
    const calls = [
      links.get('a', restricted),
      links.history('a', restricted),
      links.restore('a', restricted),
      links.update('a', { url, ifRevision: 99 }, restricted),
      links.delete('a', restricted),
      changes.change([{ type: 'deleteLink', code: 'a', ifRevision: 99 }], restricted),
      changes.change([{ type: 'updateLink', code: 'a', changes: { url, ifRevision: 99 } }], restricted),
    ];
    return (await Promise.allSettled(calls)).map((one) =>
      one.status === 'rejected' ? asServiceError(one.reason).kind : 'ok',
    );
  };
  expect(new Set(await outcomes('bo'))).toEqual(new Set(['notFound']));
  const asBo = { ...options, ifCreator: 'bo' };
  expect(await links.trash({ limit: 9 }, asBo)).toEqual({ removals: [] });
  await expect(links.trash({ limit: 9, creatorId: 'ann' }, asBo)).rejects.toMatchObject({ kind: 'forbidden' });
  expect(await outcomes('ada')).not.toContain('notFound');
});
