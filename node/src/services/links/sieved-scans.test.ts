// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { fakeServices } from '../../servers/testing/api-fixture.ts';
import { fakeDependencies } from '../testing/fake-shards.ts';
import { countDomainLinks, linksPointingTo } from './domains/domain-links.ts';

const call = { deadlineMs: Infinity };
const evil = 'https://evil.example/';
const url = 'https://example.org/';

test.each([
  [12, 'linkRange'],
  [13, 'sievedLinks'],
])('scans at level %i use the read %s, and find the same links', async (level, type) => {
  const { bans, domains, links, shards } = fakeServices();
  shards.level = level;
  await domains.put({ name: 'a.example', aliases: [] }, call);
  await links.create({ code: 'direct', url: evil }, call);
  await links.create({ code: 'ruled', url, rules: [{ devices: ['ios'], url: evil }] }, call);
  await links.create({ code: 'deleted', url: evil }, call);
  await links.delete('deleted', call);
  await links.create({ code: 'other', url, domain: 'a.example' }, call);
  const read = vi.spyOn(shards, 'read');

  const codes: string[] = [];
  let cursor: string | undefined;
  do {
    const scan = { kind: 'host', value: 'evil.example', blocked: true, dryRun: true, cursor } as const;
    const page = await bans.blockMatching(scan, call);
    codes.push(...page.codes);
    cursor = page.nextCursor;
  } while (cursor !== undefined);
  expect(codes).toEqual(['deleted', 'direct', 'ruled']);
  const dependencies = fakeDependencies(shards);
  expect(await countDomainLinks(dependencies, 'a.example', call)).toBe(1);
  const pointing = await linksPointingTo(dependencies, ['evil.example'], call);
  expect(pointing).toEqual({ codes: ['direct', 'ruled'], complete: true });

  const types = read.mock.calls.flatMap(([, operations]) => operations.map((one) => one.type));
  expect(new Set(types.filter((one) => one === 'linkRange' || one === 'sievedLinks'))).toEqual(new Set([type]));
});
