// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { changedLinks } from '../../../core/links/changed-links.ts';
import { additionOf } from '../../../core/statemachine/commands/additions.ts';
import { encodeEntry } from '../../../core/statemachine/entry-codec.ts';
import type { CountedLink } from '../../../services/analytics/click-storage/click-series.ts';
import { dateOf, storeDailySums } from '../../../services/analytics/clicks/testing/recorded-daily-sums.ts';
import { newLinksService } from '../../../services/links/links.ts';
import { takeVisit } from '../../../services/links/visit/visit-limits.ts';
import { listRecords } from '../../../services/records/records.ts';
import { noDedup } from '../../../services/shared/idempotency-keys.ts';
import { linkSeries } from '../../../services/shared/link-series.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { adminToken, startApi } from '../../testing/api-fixture.ts';
import type { ApiFixture, ApiResponse } from '../../testing/api-fixture.ts';

const url = 'https://example.org/secret';
const options = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
let api: ApiFixture;

beforeEach(async () => void (api = await startApi()));
afterEach(async () => api.server.close());

const purge = async (code: string, token = adminToken): Promise<ApiResponse> =>
  api.request('POST', '/api/v1/links:purge', { body: { code }, token });

async function click(link: CountedLink, days: number): Promise<void> {
  const dates = Array.from({ length: days }, (_, day) => dateOf(api.shards.nowMs - day * dayMs));
  const sums = { n: 1, 'h:0': 1, 'r:referrer.example': 1 };
  await storeDailySums(api.shards, link, Object.fromEntries(dates.map((date) => [date, sums])));
}

async function recordIds(kind: Parameters<typeof listRecords>[1]): Promise<string[]> {
  const records = await listRecords(fakeDependencies(api.shards), kind, { limit: 10_000 }, options);
  return records.filter(({ value }) => value.length > 0).map(({ id }) => id);
}

it.each(['live', 'deleted', 'expired'])(
  'purging a link in the %s state erases the link, its history and its clicks, but not other links',
  async (state) => {
    const fields = { url, expiredUrl: url, maxVisits: 5, expiresAtMs: api.shards.nowMs + 1000, creatorId: 'a' };
    const link = await api.links.create({ ...fields, code: 'a' }, options);
    const other = await api.links.create({ url: 'https://example.org/', code: 'ab' }, options);
    await api.links.update('a', { title: 'secret' }, options);
    await takeVisit(fakeDependencies(api.shards), link, options);
    await click(link, 150);
    await click(other, 2);
    const bucketsBefore = await recordIds('seriesBucket');
    if (state === 'deleted') await api.links.delete('a', options);
    if (state === 'expired') api.shards.nowMs += 1000;

    const until = (days: number): string => new Date(api.shards.nowMs + days * dayMs).toISOString();
    expect((await purge('a')).body).toEqual({ objectStoreUntil: until(30), backupsUntil: until(40) });
    const bucketsAfter = bucketsBefore.filter((id) => !id.startsWith(linkSeries(link)));
    expect(bucketsBefore.length - bucketsAfter.length).toBe(150);
    expect(await recordIds('seriesBucket')).toEqual(bucketsAfter);
    expect(await recordIds('seriesHead')).not.toContain(linkSeries(link));
    expect([await recordIds('linkHistory'), await recordIds('linkVisits')]).toEqual([[], []]);
    expect(await api.shards.resolve(1, ['a'], options)).toEqual([{ kind: 'gone' }]);
    expect((await api.request('GET', '/api/v1/links:trash')).body).toEqual({ links: [] });
    expect((await api.request('POST', '/api/v1/links:restore', { body: { code: 'a' } })).status).toBe(410);
    expect((await api.request('POST', '/api/v1/links', { body: { url, code: 'a' } })).status).toBe(409);
    expect((await purge('a')).status).toBe(200);
  },
);

it("a purge discards the link's clicks that are committed later", async () => {
  const link = await api.links.create({ url, code: 'a' }, options);
  await purge('a');
  await click(link, 1);
  const ids = [...(await recordIds('seriesHead')), ...(await recordIds('seriesBucket'))];
  expect(ids).toHaveLength(4);
  expect(ids.filter((id) => id.startsWith(linkSeries(link)))).toEqual([]);
});

it('a purge requires an administrator and an existing code', async () => {
  await api.links.create({ url, code: 'a' }, options);
  expect([(await purge('a', 'api-token')).status, (await purge('b')).status]).toEqual([403, 404]);
  expect((await api.request('GET', '/api/v1/links/a')).status).toBe(200);
});

it('if a purge fails midway, the error says that the purge may be incomplete, and a retry succeeds', async () => {
  await api.links.create({ url, code: 'a' }, options);
  const write = api.shards.write.bind(api.shards);
  const failing = vi.spyOn(api.shards, 'write').mockImplementation(async (shard, commands, ...rest) => {
    if (commands[0]?.type === 'purgeLink') throw new ServiceError('unavailable', 'no quorum');
    return write(shard, commands, ...rest);
  });
  const detail = expect.stringMatching(/may be incomplete.*repeat it.*no quorum/);
  expect(await purge('a')).toMatchObject({ status: 503, body: { detail } });
  failing.mockRestore();
  expect([(await purge('a')).status, (await api.request('GET', '/api/v1/links/a')).status]).toEqual([200, 410]);
});

it('a purge needs no free disk space', async () => {
  await click(await api.links.create({ url, code: 'a' }, options), 1);
  const write = vi.spyOn(api.shards, 'write');
  expect((await purge('a')).status).toBe(200);
  expect(additionOf(write.mock.calls.flatMap(([, commands]) => commands))).toBeUndefined();
});

it('a purge invalidates cached redirects', () => {
  const commands = [{ type: 'purgeLink', dedup: noDedup, code: 'a' } as const];
  expect(changedLinks(encodeEntry({ timeMs: 1, idempotencyWindowMs: 1000, commands }))).toEqual(['a']);
});

it('names the copies of earlier clusters and of a retention hold, which its dates do not cover', async () => {
  await api.links.create({ url, code: 'a' }, options);
  const map = defined(api.shards.map(), 'map');
  const policy = { ...map.policy, rebuilt: { origin: 'c0ffee', count: 2 } };
  vi.spyOn(api.shards, 'map').mockReturnValue({ ...map, policy, clock: { recordedMs: api.shards.nowMs - 2 * dayMs } });
  const copies = ['cluster c0ffee and of the other clusters', 'replaced-TIME', 'retention hold'];
  expect((await purge('a')).body).toMatchObject({
    otherCopies: copies.map((text): unknown => expect.stringContaining(text)),
  });
});

it('a purge states no dates if the cluster has no object store', async () => {
  const destinations = { schemes: new Set(['https']), ownHosts: new Set<string>() };
  const links = newLinksService(fakeDependencies(api.shards), { destinations, codeLength: 8 });
  await links.create({ url, code: 'a' }, options);
  expect(await links.purge('a', options)).toMatchObject({ objectStoreUntilMs: undefined, backupsUntilMs: undefined });
});
