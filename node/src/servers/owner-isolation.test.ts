// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Calls every read of the operation table with every pair of optional parameters as Bob, and searches the responses for
// the marked values of another owner. Bob knows that owner's ID, some codes, a tag and the cursors of their lists.
import type { Operation } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { teamHeader } from '@shortlink/common/people/team-names.ts';
import { expect, onTestFinished, test } from 'vitest';
import { EventReader } from './live/testing/event-reader.ts';
import { startLive } from './live/testing/live-fixture.ts';
import { adminToken, startApi } from './testing/api-fixture.ts';
import { targetsOf } from './testing/parameter-pairs.ts';
import type { Samples } from './testing/parameter-pairs.ts';
import { signedIn } from './testing/signed-in.ts';

type Headers = Readonly<Record<string, string>>;

const options = { deadlineMs: Infinity };
/** The click count is at least 7,919,000 even as part of a sum. */
const marks = /hidden-\w+|\b7919\d{3}\b/g;
const allMarks = ['url', 'title', 'notes', 'tag', 'code', 'former', 'deleted', 'expired', 'referrer', 'report']
  .map((name) => `hidden-${name}`)
  .concat('7919000');
/** The public reads that a browser makes while it signs in return no stored data. */
const reads = Object.entries<Operation>(operations).filter(
  ([id, { method }]) =>
    method === 'GET' && !['startSignIn', 'finishSignIn', 'subscribeToRooms', 'getDescription'].includes(id),
);

async function start(owner: string) {
  const live = await startLive();
  const { server: _, errors: __, ...services } = live;
  const api = await startApi(services);
  onTestFinished(async () => void (await Promise.all([live.server.close(), api.server.close()])));
  const { links, shards } = live;
  for (const [name, member] of [
    ['hr', 'ann'],
    ['ops', 'bob'],
  ] as const)
    await live.teams.put({ name, groups: [], members: [member] }, { ...options, checkNew: async () => undefined });
  await live.presets.put('hr', { name: 'hidden-preset', source: 'hidden-source' }, options);
  const fields = { creatorId: owner, url: 'https://example.com/hidden-former', tags: ['known', 'hidden-tag'] };
  for (const code of ['known', 'hidden-code', 'known-gone']) await links.create({ ...fields, code }, options);
  await links.update(
    'known',
    { url: 'https://example.com/hidden-url', title: 'hidden-title', notes: 'hidden-notes', externalId: 'known' },
    options,
  );
  await links.update('known-gone', { title: 'hidden-deleted' }, options);
  await links.delete('known-gone', options);
  await links.create(
    { ...fields, code: 'known-over', title: 'hidden-expired', expiresAtMs: shards.nowMs + 1 },
    options,
  );
  await links.create({ url: 'https://example.com/', code: 'own', creatorId: 'bob', tags: ['known'] }, options);
  for (const selection of [{ code: 'known' }, { tag: 'known', creatorId: owner }, { tag: 'known' }])
    await live.sharedReports.create({ ...selection, issuerId: '' }, { ...options, actor: { name: 'hidden-report' } });
  shards.nowMs += 2;
  const day = new Date(shards.nowMs).toISOString().slice(0, 10);
  const visit = { at: day, userAgent: 'curl/8', referrer: 'https://hidden-referrer.example/', country: 'DE' };
  for (const [code, count] of [
    ['known', 7_919_000],
    ['own', 1],
  ] as const) {
    const body = { code, visits: [{ ...visit, count, ...(code === 'own' && { referrer: '' }) }] };
    expect(await api.request('POST', '/api/v1/clicks:import', { body, token: adminToken })).toMatchObject({
      status: 200,
    });
  }
  const cursors = await Promise.all(
    [`links?creatorId=${owner}&`, 'links:search?', 'links:trash?'].map(async (path) => {
      const { body } = await api.request('GET', `/api/v1/${path}limit=1`, { token: adminToken });
      return (body as { nextCursor?: string }).nextCursor ?? [];
    }),
  );
  expect(cursors.flat()).not.toEqual([]);
  const samples: Samples = {
    ...Object.fromEntries(unrelated.map((name) => [name, ['known']])),
    creatorId: [owner, 'bob'],
    code: ['known', 'known-gone', 'known-over'],
    codes: ['known', 'own'],
    externalId: ['known'],
    tag: ['known'],
    tags: ['known'],
    ...Object.fromEntries(['utmSource', 'utmMedium', 'utmCampaign', 'rule'].map((name) => [name, ['none']])),
    country: ['DE'],
    device: ['unknown'],
    os: ['unknown'],
    browser: ['HTTP client'],
    destination: ['https://example.com/'],
    referrer: ['direct'],
    source: ['direct'],
    q: ['example'],
    url: ['https://example.com/'],
    host: ['example.com'],
    domain: ['default'],
    cursor: cursors.flat(),
    timeZone: ['Asia/Tokyo'],
    from: [day],
    to: [day],
    unusedSince: [day],
    period: [day.slice(0, 4)],
    since: [`${day}T00:00:00Z`],
    testStart: [`${day}T00:00:00Z`],
    actor: [owner],
    user: [live.users.idOfAddress(owner)],
    email: ['ann@example.com'],
    name: [owner],
    type: ['link.created'],
  };
  const read = async (id: string, target: string, headers: Headers): Promise<string> => {
    if (id !== 'watch') return (await fetch(api.origin + target, { headers })).text();
    using reader = await EventReader.open(new URL(target, live.url).href, headers);
    return reader.response.statusCode === 200 ? JSON.stringify(await reader.untilMark()) : '';
  };
  /** Returns the first request that revealed each mark. */
  const sweep = async (headers: Headers, maxParameters = Infinity): Promise<Record<string, string>> => {
    const found: Record<string, string> = {};
    for (const [id, operation] of reads) {
      const targets = targetsOf(operation, samples).filter((target) => target.split('=').length - 1 <= maxParameters);
      for (const target of targets)
        for (const [mark] of (await read(id, target, headers)).matchAll(marks)) found[mark] ??= target;
    }
    return found;
  };
  const keyOf = async (creatorId: string): Promise<Headers> =>
    bearer((await live.apiKeys.create({ name: creatorId, role: 'member', creatorId }, options)).token);
  return { api, live, sweep, keyOf };
}

/** The parameters that name no links. */
const unrelated = [
  'cluster',
  'key',
  'prefix',
  'start',
  'end',
  'cache',
  'stream',
  'position',
  'series',
  'topic',
  'group',
  'id',
  'room',
  'name',
];

function bearer(token: string): Headers {
  return { authorization: `Bearer ${token}` };
}

test("no read reveals another owner's data to a member, although the same reads reveal all of it to that owner", async () => {
  const { sweep, keyOf } = await start('ann');
  expect(Object.keys(await sweep(await keyOf('ann'), 1))).toEqual(expect.arrayContaining(allMarks));
  expect(await sweep(await keyOf('bob'))).toEqual({});
}, 120_000);

test.for(['ann', 'team:hr'])(
  'no read reveals the data of %s to other restricted callers',
  { tags: ['slow'] },
  async (owner) => {
    const { api, live, sweep, keyOf } = await start(owner);
    const key = await keyOf('bob');
    const terms = { issuerId: '', expiresAtMs: undefined };
    const { token } = await live.invitations.invite({ email: 'bob@example.org', name: owner, role: 'member' }, terms, {
      ...options,
      actor: { name: 'root' },
    });
    const invited = await live.invitations.accept(
      { token, retryKey: '', isAdmin: async () => true },
      undefined,
      options,
    );
    const callers = [
      { cookie: `shortlink-session=${invited.token}`, 'x-shortlink-session': '1' },
      { ...key, 'x-shortlink-consistency': 'stale' },
      { ...key, [teamHeader]: 'ops' },
      { ...key, [teamHeader]: 'hr' },
      (await signedIn(api, 'bob', ['members'])).session.headers ?? {},
      ...['read owner=bob', 'read creatorId=bob', 'read code=own'].map((grant) =>
        bearer(live.issue([grant], Date.now() + 3_600_000)),
      ),
    ];
    for (const headers of callers) expect.soft(await sweep(headers), JSON.stringify(headers)).toEqual({});
  },
);
