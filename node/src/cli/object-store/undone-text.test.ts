// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { undoneParagraphs } from './undone-text.ts';

const nothing = { hosts: [], pausedWebhooks: [] };
const compared = { comparedUntilMs: 0, lists: {} };

it('lists what stays withdrawn, and counts what is not listed', () => {
  const lists = { keys: { count: 1, items: ['k1 (ci) is revoked'] }, codes: { count: 3, items: ['menu'] } };
  const text = undoneParagraphs({ withdrawn: { ...compared, lists }, undone: nothing }).join('\n');
  expect(text).toMatch(/^Access that was withdrawn until 1970-01-01T00:00:00.000Z stays withdrawn/);
  expect(text).toMatch(/restricted:\s+k1 \(ci\) is revoked\n.*stay reserved.*:\s+menu\s+and 2 more$/);
  expect(text).not.toContain('Warning');
});

it('says what to review if no newer state was compared', () => {
  const textOf = (withdrawn?: { readonly comparedUntilMs: undefined; readonly lists: object }) =>
    undoneParagraphs({ withdrawn, undone: { ...nothing, hosts: undefined } }).join('\n');
  expect(textOf({ comparedUntilMs: undefined, lists: {} })).toMatch(/all sessions end.*review API keys.*\nA host that/);
  expect(textOf()).toMatch(/exactly, with its sessions.*review API keys/);
});

it('names the time until which withdrawals are known if the final state is not', () => {
  const withdrawn = { comparedUntilMs: undefined, knownUntilMs: 0, lists: {} };
  const [text] = undoneParagraphs({ withdrawn, undone: nothing });
  expect(text).toMatch(/all sessions end.*until 1970-01-01T00:00:00.000Z stays withdrawn.*review API keys/);
  expect(text).not.toContain('after the restored time');
});

it('names the hosts and webhooks that have to be set up again', () => {
  const hosts = [
    { host: 'a.test', domain: 'x.test' },
    { host: 'b.test', domain: 'x.test', restoredDomain: 'y.test' },
    { host: 'c.test', domain: 'default', restoredDomain: 'default' },
  ];
  const text = undoneParagraphs({ withdrawn: compared, undone: { hosts, pausedWebhooks: ['w1'] } }).join('\n');
  expect(text).toMatch(/a\.test .* returns 404\n.*b\.test .* y\.test, so its URLs can open other links/);
  expect(text).toMatch(/c\.test of the domain default still opens its links\n.*resume":\s+w1$/);
});
