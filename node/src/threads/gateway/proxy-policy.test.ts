// SPDX-License-Identifier: Apache-2.0
// How the options for proxies and CDNs affect the links that people save.
import { expect, test } from 'vitest';
import { newLinksService } from '../../services/links/links.ts';
import { FakeShards, fakeDependencies } from '../../services/testing/fake-shards.ts';
import { configWith } from '../testing/config.ts';
import { linkPolicy } from './link-policy.ts';

const url = 'https://example.com/';
const call = { deadlineMs: Infinity };
const header = { 'redirect.countryHeader': 'CF-IPCountry' };

function linksWith(options: Parameters<typeof configWith>[0], shards = new FakeShards()) {
  return newLinksService(
    fakeDependencies(shards),
    linkPolicy(configWith(options), shards, () => undefined),
  );
}

test.each([{}, header])('with %j, creating or updating a country rule warns that it never matches', async (options) => {
  const links = linksWith(options);
  const rules = [{ countries: ['DE'], url }];
  const warnings = [expect.stringContaining('never match until')];
  expect(await links.create({ url, rules }, call)).toMatchObject({ warnings });
  expect(await links.create({ url, code: 'a', rules: [{ languages: ['de'], url }] }, call)).not.toHaveProperty(
    'warnings',
  );
  expect(await links.update('a', { rules }, call)).toMatchObject({ warnings });
});

test.each([
  [[{ countries: ['de', 'UK', 'XK'] }], []],
  [[{ countries: ['DE', 'EN'] }, { countries: ['EU'] }], ['rule 1: EN is not']],
  [[{ countries: ['CZ', 'CS'] }], ['rule 1: CS is not']],
  [[{ countries: ['DE', 'AT'] }, { countries: ['AT'], devices: ['ios'] }], ['rule 2 never matches, because rule 1']],
  [[{ countries: ['AT'], devices: ['ios'] }, { countries: ['AT'] }, { countries: ['AT', 'DE'] }], []],
  [[{ countries: ['AT'], percent: 50 }, { countries: ['AT'] }], []],
])('behind a CDN, the rules %j are rejected with %j', async (conditions, expected) => {
  const links = linksWith({ ...header, 'redirect.trustedProxies': '10.0.0.0/8' });
  const rules = conditions.map((rule) => ({ ...rule, url }));
  await links.create({ url, code: 'a' }, call);
  for (const request of [() => links.create({ url, rules }, call), () => links.update('a', { rules }, call)]) {
    const problems = await request().then(
      () => [],
      (error: unknown) => [String(error)],
    );
    expect(problems).toEqual(expected.map((text): unknown => expect.stringContaining(`ServiceError: ${text}`)));
  }
});

const rejecting = { 'links.publicUrl': 'https://example.org/go/' };
const underPath = { ...rejecting, 'links.rejectOwnPath': 'false' };

test.each([
  { url: 'https://example.org/go/a' },
  { url: 'http://Example.org./go?a' },
  { url: 'https://example.org:443//%67o/a' },
  { url, expiredUrl: 'https://example.org/shop/../go/a' },
  { url, urlTemplate: 'https://example.org/go/{path}' },
  { url, rules: [{ languages: ['de'], url: 'https://example.org/go/a' }] },
])('%j is rejected under the path /go, or causes a warning without links.rejectOwnPath', async (link) => {
  expect((await linksWith(underPath).create(link, call)).warnings).toContainEqual(
    expect.stringContaining('redirect loop'),
  );
  await expect(linksWith(rejecting).create(link, call)).rejects.toThrow('this service itself (example.org/go/)');
});

test('a stored link under the path /go can be enabled again', async () => {
  const shards = new FakeShards();
  await linksWith(underPath, shards).create(
    { url: 'https://example.org/go/new', code: 'old' },
    { ...call, idempotencyKey: 'old' },
  );
  const links = linksWith(rejecting, shards);
  await links.update('old', { disabled: true }, call);
  expect(await links.update('old', { disabled: false }, call)).toMatchObject({ disabled: false });
});

test.each(['example.org/', 'example.org/golf', 'example.org/a/go/', 'example.org:8443/go/a', 'example.com/go/a'])(
  '%s is not under the path of the links',
  async (address) => {
    expect(await linksWith(rejecting).create({ url: `https://${address}` }, call)).not.toHaveProperty('warnings');
  },
);
