// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, onTestFinished, test } from 'vitest';
import { adminToken } from '../../../servers/testing/api-fixture.ts';
import { captureProblem } from '../../../services/links/domains/public-url.ts';
import { FakeShards } from '../../../services/testing/fake-shards.ts';
import { startSite } from '../../testing/site.ts';

const brand = 'https://site.example/brand';
const plain = 'https://site.example/plain';

/** Creates `menu` on the default domain and on a.example. */
async function start({ publicUrl = 'https://go.example' } = {}) {
  const shards = new FakeShards();
  const site = await startSite(shards, publicUrl);
  onTestFinished(async () => void (await site.close()));
  const run = async (line: string) => site.cli(...line.split(' '));
  await run('domain add a.example --alias www.a.example');
  await run(`link create ${plain} --code menu`);
  await run(`link create ${brand} --code menu@a.example`);
  const menus = async (...hosts: string[]) => site.visit(hosts.map((host) => `https://${host}.example/menu`));
  return { shards, run, menus, request: site.api.request };
}

test('any host of a renamed domain selects it, and other writes keep its hosts', async () => {
  const { run, menus, request } = await start();
  await run('domain rename a.example https://B.example/');
  await run('domain rename b.example c.example');
  await request('PUT', '/api/v1/domains/a.example', { token: adminToken, body: { formerHosts: [] } });
  expect(await menus('a', 'b', 'c')).toEqual([brand, brand, brand]);
  const { body } = await request('POST', '/api/v1/links', { body: { url: brand, code: 'x', domain: 'c.example' } });
  expect(body).toMatchObject({ code: 'x@a.example', shortUrl: 'https://c.example/x' });
  expect((await run('link get https://b.example/menu')).out).toContain('https://c.example/menu');
  expect((await run(`link create ${brand} --code y@c.example`)).err).toContain('a code has the name of its domain');
  expect((await run('link create https://b.example/loop')).err).toContain('this service itself');
  for (const host of ['a', 'c', 'go']) expect((await run(`domain release ${host}.example`)).exitCode).toBe(4);
  expect((await run('domain release b.example')).err).toContain('2 links');
  expect(await menus('b')).toEqual([plain]);
});

test('renaming the default domain back restores the whole public URL', async () => {
  const { run } = await start({ publicUrl: 'http://go.example:8080/s' });
  await run('domain rename go.example new.example');
  expect((await run('link get menu')).out).toContain('https://new.example/menu');
  await run('domain rename new.example go.example');
  expect((await run('link get menu')).out).toContain('http://go.example:8080/s/menu');
});

test('a domain cannot be renamed to the host to which it redirects', async () => {
  const { run } = await start();
  await run('domain update a.example --not-found-url https://b.example/{path}');
  expect((await run('domain rename a.example b.example')).err).toContain('loop');
});

test('changes say how many links they strand, and adding a domain again restores its hosts', async () => {
  const { run, menus, request } = await start();
  expect((await run('domain update a.example --alias w.example')).err).toMatch(/1 link .* www\.a\.example/);
  await run('domain rename a.example b.example');
  const { headers } = await request('DELETE', '/api/v1/domains/b.example', { token: adminToken });
  expect(headers.get('x-shortlink-stranded-links')).toBe('1');
  expect((await run('domain list')).err).toContain('domain release a.example');
  expect(await menus('a', 'b', 'w')).toEqual([undefined, undefined, undefined]);
  expect((await run('domain add a.example')).err).toContain('(1 link)');
  expect(await menus('a', 'b', 'w')).toEqual([brand, brand, undefined]);
});

test('the hosts of a removed domain are retired, although no link of it can be found', async () => {
  const { run, menus } = await start();
  await run('domain add b.example --alias m.example');
  await run('domain remove b.example');
  expect(await menus('b', 'm', 'www.b')).toEqual([undefined, undefined, undefined]);
  await run('domain release b.example');
  expect(await menus('b', 'm', 'www.b')).toEqual([plain, undefined, plain]);
});

test('a public URL is captured until its host is released', async () => {
  const { run, shards } = await start();
  const problem = () => captureProblem('https://A.example', shards.map());
  expect(problem()).toContain('the domain a.example');
  await run('domain remove a.example');
  expect(problem()).toContain('the removed domain a.example');
  await run('domain release a.example');
  expect(problem()).toBeUndefined();
});

test('a domain can share the host of a public URL with a path, with a warning but no health problem', async () => {
  const publicUrl = 'https://go.example/s';
  const { run, shards } = await start({ publicUrl });
  expect((await run('link create https://go.example/about')).exitCode).toBe(0);
  expect((await run('domain add go.example')).err).toMatch(/2 links .* replaces the Host header/);
  expect(captureProblem(publicUrl, shards.map())).toBeUndefined();
  expect(captureProblem('https://go.example:8443', shards.map())).toContain('the domain go.example');
  expect((await run('link get menu')).out).toContain(`${publicUrl}/menu`);
});

test.each(['https://go.example/s', 'https://go.example:8443'])(
  'the host of the former public URL %s keeps its certificate until it is released',
  async (publicUrl) => {
    const { run, shards } = await start({ publicUrl });
    expect((await run('domain release go.example')).err).toContain('change that option first');
    const { cli, hasCertificate, close } = await startSite(shards, 'https://new.example');
    onTestFinished(async () => void (await close()));
    expect(hasCertificate('https://go.example')).toBe(true);
    expect((await cli('link', 'create', 'https://go.example/about')).exitCode).toBe(0);
    expect((await cli('domain', 'release', 'go.example')).err).toContain('2 links');
    expect(hasCertificate('https://go.example')).toBe(false);
    expect((await cli('domain', 'add', 'go.example')).exitCode).toBe(0);
  },
);

test('a short URL on a retired host selects the link of the removed domain', async () => {
  const { run } = await start();
  await run('domain remove a.example');
  expect((await run('link get https://www.a.example/menu')).out).toContain(brand);
});

test('adding a domain again names the aliases that remain retired', async () => {
  const { run, menus } = await start();
  await run('domain remove a.example');
  expect((await run('domain add a.example')).err).toMatch(/remain retired.*www\.a\.example/);
  expect((await run('domain update a.example --alias www.a.example')).err).toBe('');
  expect(await menus('www.a')).toEqual([brand]);
});

test('the settings in a response with warnings can be sent back', async () => {
  const { request } = await start();
  const put = async (body: object) => request('PUT', '/api/v1/domains/a.example', { token: adminToken, body });
  const { name: _name, ...settings } = (await put({ aliases: [] })).body as Record<string, unknown>;
  expect(settings).toHaveProperty('warnings');
  expect((await put(settings)).status).toBe(200);
});

test('a dropped host is retired, unless its links keep working', async () => {
  const { run, menus } = await start();
  await run('domain add b.example --alias www.b.example');
  await run('domain update default --alias www.go.example');
  expect((await run('domain update a.example --alias m.a.example')).err).toMatch(/1 link .* retired/);
  expect((await run('domain update b.example --alias=')).err).toMatch(/any links .* retired/);
  expect((await run('domain update default --alias=')).err).toContain('which this change released');
  expect(await menus('www.a', 'm.a', 'www.b', 'www.go')).toEqual([undefined, brand, undefined, plain]);
  await run('domain update a.example --alias www.a.example');
  await run('domain release m.a.example');
  expect((await run('domain add www.go.example')).exitCode).toBe(0);
  expect(await menus('www.a', 'm.a')).toEqual([brand, plain]);
});

test('the default domain can change its additional host any number of times', async () => {
  const { run, menus, shards } = await start();
  await run('domain update default --alias pr-0.example');
  for (let i = 1; i <= 25; i++)
    expect(await run(`domain update default --alias pr-${i}.example`)).toMatchObject({
      exitCode: 0,
      err: expect.stringContaining(`certificate on pr-${i - 1}.example, which this change released`),
    });
  expect(await menus('pr-0')).toEqual([plain]);
  expect(shards.map()?.domains?.find(({ name }) => name === 'default')?.formerHosts).toEqual(['go.example']);
});

test.each(['add n.example --alias', 'update default --alias', 'rename default'])(
  'domain %s takes a retired or former host with a warning, but not one in use',
  async (change) => {
    for (const [host, setup] of [
      ['a', 'remove a.example'],
      ['b', 'rename a.example c.example'],
    ]) {
      const { run, menus, shards } = await start();
      await run('domain rename a.example b.example');
      expect((await run(`domain ${change} ${host}.example`)).exitCode).toBe(4);
      await run(`domain ${setup}`);
      const { exitCode, err } = await run(`domain ${change} ${host}.example`);
      expect(exitCode).toBe(0);
      expect(err).toMatch(/1 link of the domain a.example .* released/);
      await run(`link create ${plain} --code menu@n.example`);
      expect(await menus(`${host}`)).toEqual([plain]);
      expect(shards.map()?.retiredHosts ?? []).not.toContainEqual(expect.objectContaining({ host: `${host}.example` }));
    }
  },
);

test.each(['add', 'update a.example --alias', 'rename default'])(
  'domain %s names the links that point to the host',
  async (change) => {
    const { run } = await start();
    await run('link create https://b.example/offer --code promo');
    await run(`link create ${plain} --code late --expired-url https://b.example/`);
    await run('link create https://sub.b.example/ --code other');
    expect((await run(`domain ${change} b.example`)).err).toMatch(/point to b.example .*: late, promo$/m);
  },
);

test('the www host of each host of an added domain serves no links until it is assigned', async () => {
  const { run, menus } = await start();
  await run('domain update a.example --alias www.a.example,m.example');
  await run('domain rename a.example b.example');
  expect(await menus('www.a', 'www.b', 'www.m', 'WWW.M')).toEqual([brand, undefined, undefined, undefined]);
  expect(await menus('www.go', 'www.other', 'shop.b')).toEqual([plain, plain, plain]);
  expect((await run('link get https://www.b.example/menu')).exitCode).not.toBe(0);
  expect((await run('export --format nginx --domain www.b.example')).err).toContain('no domain "www.b.example"');
  await run('domain update default --alias www.b.example');
  expect(await menus('www.b')).toEqual([plain]);
});

test.each(['', ':8443', '/s'])(
  'a www host serves the default domain if it is in links.ownHosts, or is or was the public URL with the suffix %j',
  async (suffix) => {
    const { run, menus, shards } = await start({ publicUrl: `https://www.b.example${suffix}` });
    for (const host of ['b', 'c']) await run(`domain add ${host}.example`);
    expect(await menus('www.b', 'www.c')).toEqual([plain, undefined]);
    const { visit, close } = await startSite(shards, 'https://new.example', 'WWW.c.example:8443');
    onTestFinished(async () => void (await close()));
    expect(await visit(['https://www.b.example/menu', 'https://www.c.example/menu'])).toEqual([plain, plain]);
  },
);

test.each(['https://go.example', 'https://go.example/s'])(
  'links and domains can use the host of the earlier public URL %s',
  async (publicUrl) => {
    const { shards } = await start({ publicUrl });
    const { cli, close } = await startSite(shards, 'https://new.example');
    onTestFinished(async () => void (await close()));
    const { exitCode, err } = await cli('link', 'create', 'https://go.example/about');
    expect([exitCode, err.includes('former host')]).toEqual([0, !publicUrl.endsWith('/s')]);
    expect((await cli('link', 'create', 'https://new.example/about')).exitCode).toBe(2);
    expect((await cli('domain', 'add', 'go.example')).err).toMatch(/2 links of the domain default .* released/);
    expect(shards.map()?.sharedHosts).toBeUndefined();
  },
);
