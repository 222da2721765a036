// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { describe, expect, test, vi } from 'vitest';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { newLinksService } from '../links.ts';
import { exportPage } from './export-links.ts';
import { newImportLinks } from './import-links.ts';
import type { ImportOptions } from './import-plan.ts';
import type { ImportedLink } from './imported-link.ts';

const url = 'https://example.org/';
const row = { code: 'a', url };
const options = { deadlineMs: Infinity };
const update = { onConflict: 'update' } as const;
const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };

function start() {
  const shards = new FakeShards();
  const dependencies = fakeDependencies(shards);
  const context = { ...dependencies, search: memorySearch(dependencies), policy };
  const importLinks = newImportLinks(context);
  const one = async (link: ImportedLink, more: Partial<ImportOptions> = {}) =>
    (await importLinks([link], { ...options, ...more }))[0];
  return { shards, context, one, links: newLinksService(dependencies, policy) };
}

test.each<[string, string, ImportedLink]>([
  ['invalid', 'control character', { ...row, creatorId: 'a\n' }],
  ['invalid', 'expir', { ...row, expiresAtMs: Number.MAX_SAFE_INTEGER }],
  ['invalid', 'before 1970', { ...row, expiresAtMs: -1, expiredUrl: url }],
  ['invalid', 'before 1970', { ...row, createdAtMs: -1 }],
  ['invalid', 'a removed link needs a code', { removalReason: 'deleted' }],
  ['invalid', 'the code must not be empty', { code: '', url }],
  ['invalid', 'url is required', { code: 'a' }],
  ['created', 'its newest version does not match', { ...row, history: [{ url, timeMs: 1, action: 'deleted' }] }],
  ['created', 'before 1970', { ...row, history: [{ url, timeMs: -1, action: 'created' }] }],
])('a row is %s with the message "%s"', async (status, message, link) => {
  const result = await start().one(link);
  expect([result?.status, result?.message]).toEqual([status, expect.stringContaining(message)]);
});

test('an expired code without a destination is reserved, and exported again', async () => {
  const { one, context } = start();
  expect(await one({ code: 'a', removalReason: 'expired' })).toMatchObject({ status: 'created' });
  expect((await exportPage(context, '', options)).entries).toMatchObject([
    { code: 'a', removal: { reason: 'expired' } },
  ]);
});

test('an expired row reports its unknown password once', async () => {
  const result = await start().one({ ...row, expiresAtMs: 1000, expiredUrl: url, hasPassword: true });
  expect(result?.message?.match(/the password is unknown/g)).toHaveLength(1);
});

test('a row does not start an existing link after its expiry', async () => {
  const { one, links, shards } = start();
  await links.create({ ...row, expiresAtMs: shards.nowMs + 60_000 }, options);
  expect(
    (await one({ ...row, validFromMs: shards.nowMs + 90_000 }, { ...update, keepEdits: true }))?.message,
  ).toContain('validFrom must be');
});

test('an update explains why it keeps a link that was not imported', async () => {
  const { one, links } = start();
  await links.create(row, options);
  const result = await one({ code: 'a', url: `${url}new` }, { ...update, keepEdits: true });
  expect(result?.message).toContain('is not known to come from an import');
});

test('a row with a creation time updates a link that was imported without one', async () => {
  const { one } = start();
  await one(row);
  const result = await one({ code: 'a', url: `${url}new`, createdAtMs: 1000 }, { ...update, keepEdits: true });
  expect(result?.status).toBe('updated');
});

test('a row without a creation time updates a link that was imported with one', async () => {
  const { one } = start();
  await one({ ...row, createdAtMs: 1000 });
  expect((await one({ code: 'a', url: `${url}new` }, { ...update, keepEdits: true }))?.status).toBe('updated');
});

test('a new total of clicks is not a conflict with an edit', async () => {
  const { one, links } = start();
  await one({ ...row, clicks: 1 });
  await links.update('a', { title: 'Edited' }, options);
  const result = await one({ ...row, clicks: 2 }, update);
  expect([result?.status, result?.reason]).toEqual(['updated', undefined]);
});

test('a new link of an update leaves nothing behind', async () => {
  expect(await start().one(row, update)).toEqual({ status: 'created', code: 'a' });
});

describe('the whole request fails', () => {
  test('if keepEdits is set without updates', async () => {
    await expect(start().one(row, { keepEdits: true })).rejects.toThrow('keepEdits requires onConflict update');
  });

  test('if an outage prevents checking a domain', async () => {
    const { one, shards } = start();
    vi.spyOn(shards, 'admin').mockRejectedValue(new ServiceError('unavailable', 'no quorum'));
    await expect(one({ ...row, domain: 'new.example' })).rejects.toMatchObject({ kind: 'unavailable' });
  });

  test('if the target of an alias cannot be read', async () => {
    const { one, shards } = start();
    const outage = Promise.reject(new ServiceError('unavailable', 'no chunk'));
    outage.catch(() => {});
    shards.chunks.set('target', outage);
    await expect(one({ code: 'a', url: 'alias-of:target' }, update)).rejects.toThrow('no chunk');
  });

  test('if a row loses three races', async () => {
    const { one, shards } = start();
    const write = vi.spyOn(shards, 'write');
    for (let round = 0; round < 3; round++) write.mockResolvedValueOnce([{ kind: 'notFound' }]);
    await expect(one(row)).rejects.toThrow('other clients keep changing these links');
  });

  test('if the shard rejects a write', async () => {
    const { one, shards } = start();
    vi.spyOn(shards, 'write').mockResolvedValueOnce([{ kind: 'gone', reason: 'deleted' }]);
    await expect(one(row)).rejects.toThrow(ServiceError);
  });
});
