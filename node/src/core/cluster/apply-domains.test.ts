// SPDX-License-Identifier: Apache-2.0
import { minimumLevel, newestLevel } from '@shortlink/common/levels.ts';
import { domainLimits } from '@shortlink/common/links/domains.ts';
import { expect, it } from 'vitest';
import { applyDomainCommand } from './apply-domains.ts';
import type { DomainCommand } from './meta-commands.ts';
import { formed, mapOf } from './testing/maps.ts';

const state = formed({ nodes: 1, shards: 1 });

it.each<[DomainCommand, number]>([
  [{ type: 'putDomain', domain: { name: 'a.test', aliases: [] } }, 1],
  [{ type: 'deleteDomain', name: 'a.test' }, 2],
])('%j is rejected if its hosts would exceed the limit of retired hosts', (command, retires) => {
  const resultWith = (length: number) => {
    const retiredHosts = Array.from({ length }, (_, i) => ({ host: `${i}.test`, domain: 'old.test' }));
    const domains = [{ name: 'a.test', aliases: ['b.test'] }];
    return applyDomainCommand(state, { ...mapOf(state), level: newestLevel, domains, retiredHosts }, command).result;
  };
  const mostThatFit = domainLimits.retiredHosts - retires;
  expect(resultWith(mostThatFit).ok).toBe(true);
  expect(resultWith(mostThatFit + 1)).toMatchObject({ ok: false, message: expect.stringContaining('retired hosts') });
});

function addTo(count: number, level: number, rootUrl?: string) {
  const domains = [{ name: 'default', aliases: [] }];
  for (let i = 0; i < count; i++) domains.push({ name: `${i}.test`, aliases: [], ...(rootUrl && { rootUrl }) });
  const command = { type: 'putDomain', domain: { name: 'new.test', aliases: [] } } as const;
  return applyDomainCommand(state, { ...mapOf(state), level, domains }, command).result;
}

it.each([
  [minimumLevel, 100],
  [newestLevel, 1000],
])('a cluster at feature level %i can have %i domains besides the default one', (level, limit) => {
  expect(addTo(limit - 1, level).ok).toBe(true);
  expect(addTo(limit, level)).toMatchObject({
    ok: false,
    message: expect.stringContaining(`limit of ${limit} domains`),
  });
});

it('the settings of many domains share a size limit', () => {
  const longUrl = 'https://example.org/'.padEnd(domainLimits.urlMaxBytes, 'a');
  expect(addTo(400, newestLevel, longUrl).ok).toBe(true);
  expect(addTo(600, newestLevel, longUrl)).toMatchObject({ ok: false, message: expect.stringContaining('bytes') });
});
