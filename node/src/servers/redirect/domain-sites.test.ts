// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { servedDomains } from '../../services/links/bans/domain-destinations.ts';
import { sampleSite as site } from '../../services/links/domains/site/testing/sample-site.ts';
import { browser, startRedirects } from './testing/redirect-fixture.ts';

const branding = { organization: 'First', logo: 'data:image/png;base64,AAAA', contactUrl: 'mailto:a@first.example' };
const android = '/.well-known/assetlinks.json';

it('shows the brand of a domain on its former host, also for a malformed request and without a quorum', async () => {
  const { create, get, domains, quorum } = await startRedirects({ branding, domain: { previewPage: true, site } });
  await create('a');
  const pages = [await get('/a+', ...browser)];
  domains.update({ domains: [{ name: 'second.example', aliases: [], formerHosts: ['go'], site }] });
  pages.push(await get('/b', ...browser), await get('/100%', ...browser));
  quorum.isLost = true;
  pages.push(await get('/b', ...browser));
  expect(pages.map((page) => page.slice(9, 12))).toEqual(['200', '404', '400', '503']);
  for (const page of pages)
    for (const part of ['>Second<', site.logo, site.accentColor, site.contactUrl]) expect(page).toContain(part);
  expect(await get('http://other.example/b', ...browser)).toContain('>First<');
});

it('inherits the brand of the node options unless the domain has its own name', async () => {
  const { get, domains } = await startRedirects({ branding, domain: { site: { accentColor: '#7711aa' } } });
  expect(await get('/a', ...browser)).toMatch(/#7711aa.*<img.*First.*first\.example/);
  domains.update({ domains: [{ name: 'default', aliases: [], site: { organization: 'Second' } }] });
  expect(await get('/a', ...browser)).not.toMatch(/#7711aa|<img|first/i);
});

it('omits a contact link to a banned host', async () => {
  const { get, domains } = await startRedirects();
  const stored = [{ name: 'default', aliases: [], site: { ...site, contactUrl: 'https://bad.example/' } }];
  domains.update({ domains: servedDomains({ domains: stored, bans: [{ kind: 'host', value: 'bad.example' }] }) });
  expect(await get('/a', ...browser)).toMatch(/Second.*<\/main><\/html>/);
});

it.each([
  ['pl, it-CH;q=0.9, en;q=0.8', 'lang="it"'],
  ['pt-BR', 'lang="pt-BR"'],
  ['pt-PT', 'lang="pt"'],
  ['zh-HK', 'lang="zh-TW"'],
  ['zh-CN', 'lang="zh"'],
  ['nb-NO', 'lang="no"'],
  ['fil', 'lang="fil"'],
  ['fi', 'lang="en"'],
  ['ar-EG', 'lang="ar" dir="rtl"'],
  ['iw', 'lang="he" dir="rtl"'],
  ['dv', 'lang="dv" dir="rtl"'],
])('responds to Accept-Language %j with %s', async (accepted, attributes) => {
  const texts = 'it pt-BR zh zh-TW no fil ar he dv '.replaceAll(' ', '.notFoundTitle: x\n');
  const { get } = await startRedirects({ domain: { site: { texts } } });
  expect(await get('/a', ...browser, `Accept-Language: ${accepted}`)).toContain(`<html ${attributes}>`);
});

it('takes a missing text from the node options, the base language or English, and escapes texts', async () => {
  const { get } = await startRedirects({
    branding: { texts: 'it.notFoundTitle: Node\nit.notFound: Controlla\nen.notFound: Check.' },
    domain: { site: { texts: 'it.notFoundTitle: <b>\npt-BR.notFound: Confira\nar.retry: x' } },
  });
  const page = async (language: string) => get('/a', ...browser, `Accept-Language: ${language}`);
  expect(await page('it')).toContain('<h1>&#60;b&#62;</h1><p>Controlla</p>');
  expect(await page('pt-BR')).toContain('encontrado</h1><p>Confira</p>');
  expect(await page('ar')).toMatch(/<title>Link not found<.*<p><span lang="en" dir="ltr">Check\.</);
});

it.each([
  ['/.well-known/apple-app-site-association', site.appleAppSiteAssociation],
  [android, site.assetLinks],
])('serves %s despite a link, a not-found URL, the miss limit and a lost quorum', async (path, file) => {
  const domain = { site, notFoundUrl: 'https://example.org/' };
  const { create, get, visit, quorum, counted } = await startRedirects({ domain, missesPerMinute: 1 });
  await create(path.slice(1));
  expect([await visit('/a'), await visit('/a')]).toEqual(['302 https://example.org/', '429']);
  quorum.isLost = true;
  const [head, body] = (await get(`${path}?a`)).split('\r\n\r\n');
  expect(head).toContain(`200 OK\r\nContent-Type: application/json\r\nContent-Length: ${Buffer.byteLength(file)}\r\n`);
  expect(body).toBe(file);
  expect(counted).toEqual([]);
});

it('serves a file only on the hosts of its domain, and treats the path as a code elsewhere', async () => {
  const { create, visit, domains } = await startRedirects();
  await create(android.slice(1));
  domains.update({ domains: [{ name: 'a', aliases: ['b'], primaryHost: 'c', formerHosts: ['d'], site }] });
  for (const host of 'abcd') expect(await visit(`http://${host}${android}`)).toBe('200');
  expect(await visit(android)).toBe(`301 https://example.org${android}`);
  domains.update({
    domains: [
      { name: 'default', aliases: [], site },
      { name: 'a', aliases: [] },
    ],
    retiredHosts: [{ host: 'b', domain: 'b' }],
  });
  for (const host of 'ab') expect(await visit(`http://${host}${android}`)).toBe('404');
});
