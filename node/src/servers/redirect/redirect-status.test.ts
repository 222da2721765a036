// SPDX-License-Identifier: Apache-2.0
import { redirectStatuses } from '@shortlink/common/links/link-attributes.ts';
import { expect, it } from 'vitest';
import { callOptions, outcomeOf, startRedirects } from './testing/redirect-fixture.ts';

const url = 'https://example.org/a';

it('redirects with the status of the link and the usual caching, until the status is removed', async () => {
  const { create, links, get, visit, counted } = await startRedirects();
  await create('a');
  for (const redirectStatus of redirectStatuses) {
    await links.update('a', { redirectStatus }, callOptions);
    const response = await get('/a');
    expect(outcomeOf(response)).toBe(`${redirectStatus} ${url}`);
    expect(response).toContain('Cache-Control: private, max-age=30\r\n');
  }
  expect(counted).toHaveLength(redirectStatuses.length);
  await links.update('a', { redirectStatus: null }, callOptions);
  expect(await visit('/a')).toBe(`301 ${url}`);
});

it('does not let a redirect be cached beyond the expiry, or if it is stale', async () => {
  const { create, links, get, quorum } = await startRedirects();
  const { createdAtMs } = await create('a', { redirectStatus: 308 });
  await links.update('a', { expiresAtMs: createdAtMs + 9000 }, callOptions);
  expect(await get('/a')).toMatch(/ 308 .*max-age=\d\r/s);
  quorum.isLost = true;
  expect(await get('/a')).toMatch(/ 302 .*no-store/s);
});

it('does not forward a form that was opened before the status replaced the password', async () => {
  const { create, links, post } = await startRedirects();
  await create('a', { password: 'secret' });
  await links.update('a', { password: null, redirectStatus: 307 }, callOptions);
  expect(outcomeOf(await post('/a', 'password=secret'))).toBe('405');
});

it.each([
  ['password', { password: 'secret' }],
  ['maxVisits', { maxVisits: 1, confirmVisit: false }],
  ['confirmVisit', { confirmVisit: true }],
  ['validFrom', { validFromMs: 1 }],
  ['expiredUrl', { expiredUrl: url }],
  ['forwardPath', { forwardPath: true }],
  ['urlTemplate', { urlTemplate: `${url}/{1}` }],
  ['rules', { rules: [{ percent: 50, url }] }],
])('rejects a status together with %s, in any order', async (name, option) => {
  const { create, links } = await startRedirects();
  const status = { redirectStatus: 307 };
  const message = `redirectStatus cannot be combined with ${name}`;
  await expect(create('both', { ...status, ...option })).rejects.toThrow(message);
  await create('a', status);
  await expect(links.update('a', option, callOptions)).rejects.toThrow(message);
  await links.update('a', { ...option, redirectStatus: null }, callOptions);
  await expect(links.update('a', status, callOptions)).rejects.toThrow(message);
});

it('combines a status with query forwarding in any order', async () => {
  const { create, links, visit } = await startRedirects();
  await create('a', { redirectStatus: 308 });
  await create('b', { forwardQuery: true });
  const changes = {
    a: async () => links.update('a', { forwardQuery: true }, callOptions),
    b: async () => links.update('b', { redirectStatus: 308 }, callOptions),
    c: async () => create('c', { redirectStatus: 308, forwardQuery: true }),
  };
  for (const [code, change] of Object.entries(changes)) {
    await change();
    await links.update(code, { title: 'Edited' }, callOptions);
    expect(await visit(`/${code}?x=1`)).toBe(`308 https://example.org/${code}?x=1`);
  }
});

it.each([
  [false, 302],
  [true, 301],
])('if statusWithQuery is %s, a link that only forwards the query uses %i', async (statusWithQuery, status) => {
  const { create, visit } = await startRedirects({ statusWithQuery });
  await create('a', { forwardQuery: true });
  await create('b', { url, forwardQuery: true, rules: [{ percent: 50, url }] });
  expect([await visit('/a?x=1'), await visit('/b')]).toEqual([`${status} ${url}?x=1`, `302 ${url}`]);
});

it('accepts only one of two concurrent updates that conflict', async () => {
  const { create, links } = await startRedirects();
  await create('a');
  const updates = [{ redirectStatus: 301 }, { maxVisits: 1 }].map(async (one) => links.update('a', one, callOptions));
  const results = await Promise.allSettled(updates);
  expect(results.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
});

it('rejects a status that is not a redirect', async () => {
  const { create } = await startRedirects();
  for (const redirectStatus of [0, -1, 200, 304, 404])
    await expect(create('a', { redirectStatus })).rejects.toThrow('must be one of 301, 302, 303, 307, 308');
});
