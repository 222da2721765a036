// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test } from 'vitest';
import { fakeServices } from '../../../servers/testing/api-fixture.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { fakeDependencies } from '../../testing/fake-shards.ts';
import { memorySearch } from '../../testing/memory-search.ts';
import { countDomainLinks } from './domain-links.ts';

const call = { deadlineMs: Infinity };
const url = 'https://example.org/';

test('the hosts of a domain stay retired if its links cannot be counted', async () => {
  const { domains, shards } = fakeServices();
  await domains.put({ name: 'a.example', aliases: [] }, call);
  for (const { id } of currentMap(shards).shards) shards.failures.set(id, new ServiceError('unavailable', 'no quorum'));
  expect(await domains.remove('a.example', call)).toBeUndefined();
  expect(currentMap(shards).retiredHosts).toMatchObject([{ host: 'a.example' }]);
});

test('a large cluster is counted only with a complete search index', { tags: ['slow'] }, async () => {
  const { domains, links, shards } = fakeServices();
  await domains.put({ name: 'a.example', aliases: [] }, call);
  await links.create({ url, domain: 'a.example' }, call);
  const batch = Array.from({ length: 1000 }, () => ({ url }));
  for (let i = 0; i < 27; i++) await links.createBatch(batch, call);
  const dependencies = fakeDependencies(shards);
  expect(await countDomainLinks(dependencies, 'a.example', call)).toBe(1);
  // Without sieves, a scan covers fewer codes.
  shards.level = 12;
  for (const search of [undefined, memorySearch(dependencies, 100)])
    expect(await countDomainLinks({ ...dependencies, search }, 'b.example', call)).toBeUndefined();
  const indexed = { ...dependencies, search: memorySearch(dependencies, 100_000) };
  expect(await countDomainLinks(indexed, 'a.example', call)).toBe(1);
  expect(await countDomainLinks(indexed, 'b.example', call)).toBe(0);
});
