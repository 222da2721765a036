// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { undoneParagraphs } from './undone-text.ts';

it('lists each undone change under the command that repeats it', () => {
  const text = undoneParagraphs({
    hosts: [
      { host: 'a.test', domain: 'x.test' },
      { host: 'b.test', domain: 'x.test', restoredDomain: 'y.test' },
    ],
    bans: [{ kind: 'host', value: 'bad.test' }],
    blocks: ['phish'],
    reports: ['r1'],
    reportLimits: ['r2 a.test'],
    pausedWebhooks: ['w1'],
  }).join('\n');
  expect(text).toMatch(/a\.test .* returns 404\n.*b\.test .* y\.test, so its URLs can open other links/);
  expect(text).toMatch(/ban add":\s+host bad\.test\n.*block":\s+phish\n.*revoke":\s+r1\n/);
  expect(text).toMatch(/--domain HOST":\s+r2 a\.test\n.*resume":\s+w1$/);
});

it('distinguishes an empty list from one that could not be determined', () => {
  const nothing = { hosts: [], bans: [], blocks: [], reports: [], pausedWebhooks: [] };
  expect(undoneParagraphs(nothing)).toEqual([]);
  expect(undoneParagraphs({ ...nothing, blocks: undefined }).join()).toMatch(/not compared.*: blocks\.$/);
});

it('does not warn of a host that still belongs to its domain', () => {
  const [text] = undoneParagraphs({
    hosts: [{ host: 'a.test', domain: 'default', restoredDomain: 'default' }],
    pausedWebhooks: [],
  });
  expect(text).toMatch(/a\.test of the domain default still opens its links$/);
});
