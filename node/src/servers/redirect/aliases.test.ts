// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { browser, callOptions, outcomeOf, startRedirects } from './testing/redirect-fixture.ts';

const url = 'alias-of:menu';

test('an alias forwards the path, the query and a preview, and only its target counts the visit', async () => {
  const { create, visit, counted } = await startRedirects({ domain: { previewPage: true } });
  await create('menü', { forwardPath: true });
  await create('mneu', { url: 'alias-of:menü' });
  await create('a/b', { url: 'alias-of:men%C3%BC' });
  expect(await visit('/mneu?qr&q=é')).toBe('302 ./men%C3%BC?qr&q=%C3%A9');
  expect(await visit('/mneu/x/y%20z')).toBe('302 ../../men%C3%BC/x/y%20z');
  expect(await visit('/a/b')).toBe('302 ../men%C3%BC');
  expect(await visit('/mneu+')).toBe('302 ./men%C3%BC+');
  await visit('/men%C3%BC');
  expect(counted).toEqual(['menü']);
});

test("an alias's own password is checked first", async () => {
  const { create, get, post } = await startRedirects();
  await create('menu');
  await create('mneu', { url, password: 'secret' });
  expect(await get('/mneu', ...browser)).toContain('type="password"');
  expect(outcomeOf(await post('/mneu', 'password=secret'))).toBe('303 ./menu');
});

test('an alias never leads to a link with a longer code, or back to itself through a repair', async () => {
  const { create, visit, links } = await startRedirects();
  await create('menu', { forwardPath: true });
  await create('menu/other');
  await create('mneu', { url });
  await create('inc.');
  await create('inc', { url: 'alias-of:inc.' });
  await links.update('inc.', { disabled: true }, callOptions);
  for (const path of ['/mneu/other', '/mneu/%6Fther/', '/mneu/../inc', '/inc', '/inc.'])
    expect(await visit(path), path).toBe('404');
});

test('no create, update or restore makes a chain', async () => {
  const { create, links } = await startRedirects();
  await create('menu');
  await create('a', { url });
  await expect(create('b', { url: 'alias-of:a' })).rejects.toThrow('itself an alias');
  await expect(create('b', { url: 'alias-of:b' })).rejects.toThrow('does not exist');
  await expect(create('b', { url: 'alias-of:menu@other.example' })).rejects.toThrow('its own domain');
  await expect(create('b', { expiredUrl: url })).rejects.toThrow('scheme');
  await expect(links.update('menu', { url }, callOptions)).rejects.toThrow('alias of itself');
  await links.update('a', { url: 'https://example.org/' }, callOptions);
  await links.update('menu', { url: 'alias-of:a' }, callOptions);
  await expect(links.restore('a', callOptions)).rejects.toThrow('itself an alias');
});

test("a block stops an alias's own destinations, even after both links have expired", async () => {
  const { create, visit, links, shards } = await startRedirects();
  const expiresAtMs = shards.nowMs + 60_000;
  await create('menu', { expiresAtMs });
  await create('a', {
    url,
    urlTemplate: 'https://other.example/{path}',
    expiresAtMs,
    expiredUrl: 'https://other.example/',
  });
  for (const path of ['/a/x', '/a']) {
    await links.setBlocked('menu', true, callOptions);
    expect(await visit(path)).toBe('404');
    await links.setBlocked('menu', false, callOptions);
    expect(await visit(path)).toContain('302 https://other.example/');
    shards.nowMs = expiresAtMs + 1;
  }
});

test('a fallback URL takes one lookup, and one more for the target of an alias', async () => {
  const { create, visit, shards, quorum } = await startRedirects();
  const expiring = { expiresAtMs: shards.nowMs + 60_000, expiredUrl: 'https://other.example/' };
  await create('menu');
  await create('plain', expiring);
  await create('a', { url, ...expiring });
  shards.nowMs += 60_001;
  const read = vi.spyOn(shards, 'read');
  for (const path of ['/plain', '/a']) expect(await visit(path)).toBe('302 https://other.example/');
  expect(quorum.reads).toEqual([['plain'], ['a'], ['menu']]);
  expect(read).toHaveBeenCalledTimes(3);
});

test.for(['live', 'disabled', 'deleted'])(
  "without a quorum, an alias's template works if its target is %s, unless that is blocked",
  async (state) => {
    const { create, visit, links, quorum } = await startRedirects();
    await create('menu');
    await create('a', { url, urlTemplate: 'https://other.example/{path}' });
    if (state === 'disabled') await links.update('menu', { disabled: true }, callOptions);
    if (state === 'deleted') await links.delete('menu', callOptions);
    quorum.isLost = true;
    expect(await visit('/a/x')).toBe('302 https://other.example/x');
    await links.setBlocked('menu', true, callOptions);
    expect(await visit('/a/x')).toBe('503');
  },
);

test("a block stops an alias's own destinations after its target is purged", async () => {
  const { create, visit, links } = await startRedirects();
  await create('menu');
  await create('a', { url, urlTemplate: 'https://other.example/{path}' });
  await links.setBlocked('menu', true, callOptions);
  await links.purge('menu', callOptions);
  expect(await visit('/a/x')).toBe('404');
});
