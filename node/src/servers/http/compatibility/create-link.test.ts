// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { startCompatibleApi } from '../../testing/compatible-api-fixture.ts';

const longUrl = 'https://example.org/';

async function start() {
  const fixture = await startCompatibleApi();
  const codeOf = async (fields: object): Promise<string> => {
    const { status, body } = await fixture.shlink('POST', '/short-urls', { longUrl, findIfExists: true, ...fields });
    expect(status).toBe(200);
    return (body as { shortCode: string }).shortCode;
  };
  return { ...fixture, codeOf };
}

test('concurrent requests get one link per set of tags, although no search finds the links of the others', async () => {
  const { api, codeOf } = await start();
  vi.spyOn(api.search, 'links').mockResolvedValue({ links: [], nextCursor: undefined, complete: true });
  // There are more sets than codes in one sequence.
  const tags = Array.from({ length: 10 }, (_, i) => `tag${i}`);
  const [first, second] = await Promise.all([
    Promise.all(tags.map(async (tag) => codeOf({ tags: [tag, 'all'] }))),
    Promise.all(tags.map(async (tag) => codeOf({ tags: ['ALL', tag] }))),
  ]);
  expect(second).toEqual(first);
  expect(new Set(first).size).toBe(tags.length);
  expect(first).toContain(await codeOf({}));
});

test('a new link takes one search', async () => {
  const { api, codeOf } = await start();
  const searches = [vi.spyOn(api.search, 'links'), vi.spyOn(api.search, 'codesOfEach')];
  await codeOf({});
  expect(searches.map(({ mock }) => mock.calls.length)).toEqual([1, 0]);
});

test("the caller's own link is still found if the first search fails", async () => {
  const { api, codeOf } = await start();
  for (const tag of ['a', 'b']) await codeOf({ customSlug: tag, tags: [tag] });
  vi.spyOn(api.search, 'links').mockRejectedValue(new ServiceError('unavailable', 'no index'));
  expect(await codeOf({ tags: ['b'] })).toBe('b');
});

test.each(['POST', 'PATCH'])(
  'after a %s with a past validUntil, the link has expired, even on a slow clock',
  async (method) => {
    const { api, shlink, codeOf } = await start();
    const validUntil = '1970-01-01T00:00:00Z';
    const code = await codeOf(method === 'POST' ? { validUntil } : {});
    if (method === 'PATCH') await shlink(method, `/short-urls/${code}`, { validUntil });
    expect((await api.request('GET', `/api/v1/links/${code}`)).status).toBe(410);
    const { body } = await shlink('GET', `/short-urls/${code}`);
    expect(body).toMatchObject({ meta: { validUntil: '2030-03-10T11:59:00+00:00' } });
  },
);

test('the native API still rejects a past expiry', async () => {
  const { api } = await start();
  for (const more of [{}, { allowsPastExpiry: true }]) {
    const body = { url: longUrl, expiresAt: '2020-01-01T00:00:00Z', ...more };
    expect((await api.request('POST', '/api/v1/links', { body })).status).toBe(422);
  }
});
