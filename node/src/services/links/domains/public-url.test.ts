// SPDX-License-Identifier: Apache-2.0
import { domainLimits } from '@shortlink/common/links/domains.ts';
import { expect, test, vi } from 'vitest';
import { fakeServices } from '../../../servers/testing/api-fixture.ts';
import { captorOf, recordPublicHost, takeDroppedHost } from './public-url.ts';

const call = { deadlineMs: Infinity };

test('a public host is recorded only once, and not while another domain has it', async () => {
  const { domains, shards } = fakeServices();
  await domains.put({ name: 'a.example', aliases: [] }, call);
  expect(await recordPublicHost(shards, 'https://go.example', call)).toBe('go.example');
  const admin = vi.spyOn(shards, 'admin');
  for (const host of ['go.example', 'a.example'])
    expect(await recordPublicHost(shards, `https://${host}`, call)).toBeUndefined();
  expect(admin).not.toHaveBeenCalled();
});

test('the public URL takes a host that a domain has dropped, but not one of a removed domain', async () => {
  const { domains, links, shards } = fakeServices();
  await domains.put({ name: 'a.example', aliases: ['b.example'] }, call);
  await links.create({ url: 'https://example.com/', code: 'menu', domain: 'a.example', creatorId: 'ann' }, call);
  const take = async (url: string) => takeDroppedHost(shards, url, call);
  expect(await take('https://b.example')).toBeUndefined();
  await domains.put({ name: 'a.example', aliases: [] }, call);
  expect(await take('https://b.example/s')).toBeUndefined();
  expect(await take('https://b.example')).toContain('a.example can now lead to other links on b.example');
  expect(await recordPublicHost(shards, 'https://b.example', call)).toBe('b.example');
  await domains.remove('a.example', call);
  expect(await take('https://a.example')).toBeUndefined();
  expect(captorOf('https://a.example', await domains.list(call))).toBe('a.example');
});

test('the number of recorded hosts is limited', async () => {
  const { shards } = fakeServices();
  for (let i = 0; i <= domainLimits.formerHosts; i++) await recordPublicHost(shards, `https://h${i}.example/s`, call);
  expect(shards.map()?.sharedHosts).toHaveLength(domainLimits.formerHosts);
});
