// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { apiToken, pageEntry, pageToken, testTokens } from '../../testing/api-fixture.ts';
import { manualRechecks } from '../../testing/manual-rechecks.ts';
import { EventReader } from '../testing/event-reader.ts';
import { startLive } from '../testing/live-fixture.ts';

type Live = Awaited<ReturnType<typeof startLive>>;

const now = { deadlineMs: Infinity };
let live: Live;
beforeEach(async () => {
  live = await startLive();
});
afterEach(async () => {
  await live.server.close();
  assert(live.errors.length === 0, `the server reported an unexpected error: ${String(live.errors[0])}`);
});

async function restart(options: Parameters<typeof startLive>[0]): Promise<void> {
  await live.server.close();
  live = await startLive(options);
}

async function put(key: string, value: string | Uint8Array): Promise<void> {
  await live.kv.put({ key: utf8(key), value: typeof value === 'string' ? utf8(value) : value }, now);
}

describe('the events of a watch', () => {
  it("report links in the API's format, and report missing links as deleted", async () => {
    const link = await live.links.create({ code: 'a', url: 'https://example.com/' }, now);
    using reader = await live.watch('code=a&code=b');
    const events = await reader.untilMark();
    expect(events.map(({ type, data }) => [type, data])).toEqual([
      [
        'change',
        {
          kind: 'link',
          id: 'a',
          revision: link.revision,
          value: {
            code: 'a',
            url: 'https://example.com/',
            creatorId: 'anonymous',
            createdAt: '2030-01-01T00:00:00.000Z',
            updatedAt: '2030-01-01T00:00:00.000Z',
            expiresAt: null,
            disabled: false,
            revision: link.revision,
          },
        },
      ],
      ['change', { kind: 'link', id: 'b', deleted: true, revision: expect.any(Number) }],
      ['mark', {}],
    ]);
    await live.links.delete('a', now);
    expect((await reader.untilMark())[0]?.data).toMatchObject({ kind: 'link', id: 'a', deleted: true });
  });

  it('use Base64 for keys and values that are not UTF-8', async () => {
    await live.kv.put({ key: Uint8Array.of(0xff, 0x20, 0x2b), value: Uint8Array.of(0xfe) }, now);
    await put('é', '"\n');
    using reader = await live.watch('key=%FF+%2b&prefix=%C3%A9');
    const changes = (await reader.untilMark()).slice(0, -1).map(({ data }) => data);
    expect(changes).toEqual(
      [
        { kind: 'key', id: 'é', value: '"\n', revision: expect.any(Number) },
        { kind: 'key', idBase64: '/yAr', valueBase64: '/g==', revision: expect.any(Number) },
      ].toSorted(() => (JSON.stringify(changes[0]).includes('é') ? 0 : -1)),
    );
  });
});

it('a watch can select links by creator and streams by name pattern', async () => {
  await live.links.create({ code: 'a', url: 'https://example.com/', creatorId: 'ann b' }, now);
  const expiresAt = '2100-01-01T00:00:00.001Z';
  const create = {
    contentType: 'text/plain',
    ttlSeconds: undefined,
    expiresAtMs: Date.parse(expiresAt),
    startsClosed: false,
  };
  await live.streams.append('news.x', { messages: [{ headers: [], value: utf8('1') }], create }, now);
  using reader = await live.watch('creatorId=ann+b&stream=news.*');
  const received = (await reader.untilMark()).map(({ data }) => data);
  expect(received).toContainEqual(expect.objectContaining({ kind: 'link', id: 'a' }));
  const value = { firstNumber: expect.any(Number), nextNumber: expect.any(Number), isClosed: false, expiresAt };
  expect(received).toContainEqual({ kind: 'stream', id: 'news.x', value, revision: expect.any(Number) });
});

describe("an event's ID", () => {
  it('lets a client resume after a change event without missing any change', async () => {
    using reader = await live.watch('prefix=');
    const first = (await reader.untilMark()).at(-1);
    await put('k1', 'one');
    const [change, mark] = await reader.untilMark();
    expect(change).toMatchObject({ type: 'change', lastEventId: first?.lastEventId });
    expect(mark?.lastEventId).not.toBe(first?.lastEventId);
    using again = await live.watch('prefix=', { 'last-event-id': change?.lastEventId ?? '' });
    expect((await again.untilMark())[0]).toMatchObject({ type: 'change', data: { id: 'k1' } });
  });

  it('lets a client resume partway through the initial listing', async () => {
    for (const key of ['a', 'b', 'j', 'k']) await put(key, key);
    using reader = await live.watch('prefix=');
    const [a, b] = [await reader.next(), await reader.next()];
    expect([a, b]).toMatchObject([{ data: { id: 'a' } }, { data: { id: 'b' } }]);
    using second = await live.watch('prefix=', { 'last-event-id': b?.lastEventId ?? '' });
    expect((await second.untilMark()).map(({ data }) => data)).toMatchObject([{ id: 'j' }, { id: 'k' }, {}]);
    // A key may be deleted while the client is disconnected. If the listing had to start again, it would not report the
    // deletion, so the watch must send a reset.
    await live.kv.delete(utf8('a'), now);
    using third = await live.watch('prefix=', { 'last-event-id': a?.lastEventId ?? '' });
    const [reset, ...received] = await third.untilMark();
    expect(reset?.type).toBe('reset');
    expect(received).toMatchObject(
      expect.arrayContaining(
        ['b', 'j', 'k'].map((id) => expect.objectContaining({ data: expect.objectContaining({ id }) })),
      ),
    );
  });

  it('in the Last-Event-ID header overrides the "from" parameter; an unusable ID causes a reset', async () => {
    using first = await live.watch('key=k');
    const token = (await first.untilMark()).at(-1)?.lastEventId ?? '';
    const types = async (query: string, headers = {}): Promise<unknown> => {
      using reader = await live.watch(`key=k${query}`, headers);
      return (await reader.untilMark()).map(({ type }) => type);
    };
    expect(await types(`&from=${token}`)).toEqual(['mark']);
    expect(await types(`&from=${token}`, { 'last-event-id': 'x' })).toEqual(['reset', 'change', 'mark']);
    expect(await types('&from=x', { 'last-event-id': token })).toEqual(['mark']);
    expect(await types('&key=other', { 'last-event-id': token })).toEqual(['reset', 'change', 'change', 'mark']);
  });
});

describe('a non-retryable error', () => {
  it.each([
    ['', 422, /specify at least one/],
    ['code=a%20b', 422, /not a link code/],
    ['key=', 422, /key must be 1 to/],
    ['stream=', 422, /stream/],
    ['keys=a', 422, /unknown query parameter "keys"/],
    ['key=%f', 400, /invalid percent escape/],
    ['code=%ff', 400, /must be percent-encoded UTF-8/],
  ])('is returned for the query %j, with status %d', async (query, status, detail) => {
    const response = await live.request(query);
    expect(response.status).toBe(status);
    expect(response.headers.get('content-type')).toBe('application/problem+json');
    expect(await response.json()).toMatchObject({ status, detail: expect.stringMatching(detail), retryable: false });
  });
});

describe('the event stream of a watch', () => {
  const expectTransient = async (): Promise<void> => {
    const response = await live.request('key=k');
    expect([response.status, response.headers.get('content-type')]).toEqual([200, 'text/event-stream']);
    expect(await response.text()).toMatch(/^: .+\nretry: \d+\n\n$/);
  };

  it('ends with a retry hint if the cluster has not formed or if there are too many watches', async () => {
    live.shards.formed = false;
    await expectTransient();
    await restart({ maxWatches: 1 });
    using _ = await live.watch('key=k');
    await expectTransient();
    expect(live.errorCounts).toContain('request_errors_total live overloaded');
    expect(live.metrics.report()).toContainEqual(
      expect.objectContaining({ name: 'shortlink_node_watches_dropped_total' }),
    );
  });

  it('ends with a retry hint when the node shuts down, even if the watch is already open', async () => {
    using reader = await live.watch('key=k');
    await reader.untilMark();
    live.route.drain();
    expect(await reader.next()).toBeUndefined();
    expect(reader.text).toMatch(/: the node is shutting down\nretry: \d+\n\n$/);
    await expectTransient();
    expect(live.watches.count).toBe(0);
    await live.server.drain(0);
  });

  it('ends with a retry hint after an unexpected exception, and onError receives the exception', async () => {
    vi.spyOn(live.shards, 'read').mockRejectedValue(new TypeError('defect'));
    using reader = await live.watch('key=k');
    expect(await reader.next()).toBeUndefined();
    expect(reader.text).toMatch(/: internal error; see the node log\nretry: \d+\n\n$/);
    expect(live.errors.splice(0)).toEqual([new TypeError('defect')]);
  });
});

it('revoking a token closes the watch, and the client gets 401 when it reconnects', async () => {
  const recheck = manualRechecks();
  let tokens = testTokens;
  await restart({ tokens: () => tokens });
  using reader = await live.watch('key=k');
  await reader.untilMark();
  tokens = [];
  recheck();
  await put('k', '1');
  while ((await reader.next()) !== undefined);
  expect((await live.request('key=k')).status).toBe(401);
});

it('revoking a permission closes only the watch that needs it', async () => {
  const recheck = manualRechecks();
  const entries = (grants: string) => [pageEntry(grants), ...testTokens.slice(0, 2)];
  let tokens = entries('watch key=k');
  await restart({ tokens: () => tokens });
  using page = await live.watch('key=k', { authorization: `Bearer ${pageToken}` });
  using other = await live.watch('key=k');
  await Promise.all([page.untilMark(), other.untilMark()]);
  tokens = entries('watch key=l');
  recheck();
  while ((await page.next()) !== undefined);
  expect(page.text).toMatch(/: the token has expired or was revoked\nretry: \d+\n\n$/);
  await put('k', '1');
  await other.untilMark();
  expect(other.text).toContain('"value":"1"');
});

it('a client that stops reading is disconnected, and the others continue', { tags: ['slow'] }, async () => {
  await restart({ stuckAfterMs: 300 });
  using stuck = await live.watch('prefix=');
  using other = await live.watch('key=small');
  await other.untilMark();
  const value = new Uint8Array(1_000_000).fill(97);
  for (let i = 0; i < 24; i++) await put(`k${i}`, value);
  await vi.waitFor(() => expect(live.watches.count).toBe(1), { timeout: 20_000 });
  await put('small', 'x');
  // Bookmarks may arrive before the change.
  while ((await other.next())?.type !== 'change');
  while ((await stuck.next()) !== undefined);
  expect(live.dropped).toEqual(['timeout']);
});

it('the token may be passed in the query, because an EventSource cannot set headers', async () => {
  using reader = await EventReader.open(`${live.url}?key=k&access_token=${apiToken}`);
  expect((await reader.untilMark()).at(-1)?.type).toBe('mark');
  expect((await fetch(`${live.url}?key=k&access_token=x`)).status).toBe(401);
  expect((await fetch(`${live.url}?key=k`)).status).toBe(401);
});

it('a watch with from=now starts with a bookmark, and misses no change when the client reconnects', async () => {
  const query = 'prefix=k&from=now';
  const receivedBy = async (reader: EventReader) => (await reader.untilMark()).map(({ type, data }) => [type, data]);
  await put('k1', 'before');
  using first = await live.watch(query);
  expect(await receivedBy(first)).toEqual([['mark', {}]]);
  const { lastEventId } = first;
  await put('k2', 'after');
  const news = [
    ['change', { kind: 'key', id: 'k2', value: 'after', revision: expect.any(Number) }],
    ['mark', {}],
  ];
  expect(await receivedBy(first)).toEqual(news);
  using second = await live.watch(query, { 'last-event-id': lastEventId });
  expect(await receivedBy(second)).toEqual(news);
});

it('accepts a literal asterisk in a stream name, and sends a warning as an SSE comment', async () => {
  const { status, body } = await live.request('stream=news/*');
  expect(status).toBe(200);
  let text = '';
  for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? [])
    if ((text += part).includes('event: mark')) break;
  expect(text).toMatch(/^: warning: .*whole dot-separated segment/m);
});
