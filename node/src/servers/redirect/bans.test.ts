// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import type { Ban } from '../../core/cluster/cluster-map.ts';
import { resolutionAt } from '../../core/links/reads/resolution.ts';
import { Blocklist } from '../../services/links/blocklist/blocklist.ts';
import { blocklistWith, tableOf } from '../../services/links/blocklist/testing/blocklists.ts';
import { blocklistEntryOf } from '../../services/links/fields/banned-links.ts';
import { hostMatcher } from '../../services/links/fields/host-lists.ts';
import { newRedirectService } from '../../services/links/visit/redirect.ts';
import { FakeShards, fakeDependencies } from '../../services/testing/fake-shards.ts';
import { browser, callOptions, startRedirects } from './testing/redirect-fixture.ts';

const bad = 'https://login.bad.example/';
const good = 'https://example.org/other';
const host: Ban = { kind: 'host', value: '*.bad.example', stopsLinks: true };
const owner: Ban = { kind: 'owner', value: 'eve', stopsLinks: true };

async function setBan(shards: FakeShards, ban: Ban, isBanned = true): Promise<void> {
  const response = await shards.admin({ type: 'changeBans', command: { type: 'setBan', ban, isBanned } }, callOptions);
  expect(response.type).toBe('accepted');
}

type Stop = (cluster: { readonly shards: FakeShards; readonly blocklist: Blocklist }, isOn?: boolean) => Promise<void>;

const matching = { url: bad, creatorId: 'eve' };
const banHost: Stop = async ({ shards }, isOn) => setBan(shards, host, isOn);
const banOwner: Stop = async ({ shards }, isOn) => setBan(shards, owner, isOn);
const listHost: Stop = async ({ blocklist }, isOn = true) => {
  blocklist.table = tableOf(isOn ? '||bad.example^' : 'other.example');
};

test.each([host, owner])('the ban of the $kind stops nothing without stopsLinks', async ({ kind, value }) => {
  const { shards, create, visit } = await startRedirects();
  await create('phish', matching);
  await setBan(shards, { kind, value });
  expect(await visit('/phish')).toBe(`301 ${bad}`);
});

describe.each([
  ['the ban of a host', banHost],
  ['the ban of an owner', banOwner],
  ['an entry of the blocklist', listHost],
])('%s', (_name, stop) => {
  test('stops a link, its preview, its card and its aliases until it is lifted', async () => {
    const { shards, blocklist, create, visit, get, counted } = await startRedirects({ domain: { previewPage: true } });
    await create('phish', { ...matching, cardTitle: 'Your bank' });
    await create('alias', { url: 'alias-of:phish', cardTitle: 'Your bank' });
    await create('ruled', { url: 'alias-of:phish', rules: [{ devices: ['desktop'], url: good }] });
    await create('other');
    const chatApp = 'User-Agent: Slackbot-LinkExpanding 1.0';
    const outcomes = async () =>
      Promise.all([
        visit('/phish'),
        visit('/phish.'),
        visit('/phish+'),
        visit('/phish', chatApp),
        visit('/alias', chatApp),
        visit('/ruled', ...browser),
      ]);
    const before = await outcomes();
    expect(before.map((outcome) => outcome.slice(0, 3))).not.toContain('404');
    await stop({ shards, blocklist });
    counted.length = 0;
    // An alias loses its card, and forwards to its target, where the visit ends.
    expect(await outcomes()).toEqual(['404', '404', '404', '404', expect.stringMatching(/^30\d \S*phish$/), '404']);
    expect(await get('/phish', ...browser)).toContain('An administrator has taken it down');
    expect(await visit('/other')).toBe('301 https://example.org/other');
    expect(counted).toEqual(['other']);
    await stop({ shards, blocklist }, false);
    expect(await outcomes()).toEqual(before);
  });

  test('stops a link without a quorum', async () => {
    const { shards, blocklist, create, visit, quorum } = await startRedirects();
    await create('phish', matching);
    quorum.isLost = true;
    expect(await visit('/phish')).toContain(bad);
    await stop({ shards, blocklist });
    expect(await visit('/phish')).toBe('503');
  });

  test('stops the fallback URL of an expired link', async () => {
    const { shards, blocklist, create, visit } = await startRedirects();
    await create('phish', { ...matching, expiredUrl: good, expiresAtMs: shards.nowMs + 1000 });
    shards.nowMs += 2000;
    expect(await visit('/phish')).toContain(good);
    await stop({ shards, blocklist });
    expect(await visit('/phish')).toBe('410');
  });

  test('stops a link that is cached, that expires in the cache, or that is read from a chunk', async () => {
    const shards = new FakeShards();
    const link = { ...matching, createRevision: 1, expiresAtMs: 5 };
    const found = { kind: 'found', ...link } as const;
    const expired = resolutionAt({ kind: 'conditional', ...link, options: { expiredUrl: good }, isEarly: false }, 5);
    const blocklist = new Blocklist();
    const policy = {
      consistency: 'linearizable',
      blocklist,
      clock: fakeDependencies(shards).clock,
      timeoutMs: 1000,
    } as const;
    const resolver = newRedirectService(shards, policy, { find: (_, code) => (code === 'live' ? found : expired) });
    shards.resolve = async () => [Promise.resolve(found)];
    const results = async () => [
      resolver.now?.('live'),
      resolver.now?.('over'),
      await (await resolver.resolve(['cold']))[0],
    ];
    expect(await results()).toEqual([found, expired, found]);
    await stop({ shards, blocklist });
    const blocked = { kind: 'notFound', reason: 'blocked' };
    expect(await results()).toEqual([blocked, { kind: 'gone', reason: 'expired', isBlocked: true }, blocked]);
  });
});

test.each([
  { rules: [{ devices: ['ios' as const], url: bad }] },
  { urlTemplate: `${bad}{1}` },
  { expiredUrl: bad, maxVisits: 9, confirmVisit: false },
])('a link with %j is stopped for every visitor', async (options) => {
  for (const stop of [banHost, listHost]) {
    const { shards, blocklist, create, visit } = await startRedirects();
    await create('mixed', options);
    expect(await visit('/mixed', ...browser)).toContain('example.org');
    await stop({ shards, blocklist });
    expect([await visit('/mixed', ...browser), await visit('/mixed/more', ...browser)]).toEqual(['404', '404']);
  }
});

test.each([
  ['https://bad.example/', true],
  ['https://bad.example:8443/', true],
  ['https://BAD.example./a', true],
  ['https://good.example@bad.example/', true],
  ['https://bad.example@good.example/', false],
  ['https://bad.example.org/', false],
  ['https://good.example/https://bad.example/', false],
  ['mailto:a@bad.example', false],
])('whether %s is on a banned host: %s', (url, isBanned) => {
  expect(hostMatcher(['bad.example'])(url)).toBe(isBanned);
  expect(blocklistEntryOf({ url }, blocklistWith('bad.example')) !== undefined).toBe(isBanned);
});
