// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { browser, callOptions, outcomeOf, startRedirects } from './testing/redirect-fixture.ts';

const base = 'https://example.org';
const forwardPath = true;

describe("path suffixes after a link's code", () => {
  it('are appended to the URL or substituted into its template, and keep the visitor’s percent-encoding', async () => {
    const { create, visit, counted } = await startRedirects();
    await create('docs', { url: `${base}/docs?v=1#top`, forwardPath, forwardQuery: true });
    await create('g', { urlTemplate: `${base}/{2}/{1}?q={path}`, forwardPath });
    await create('wiki', { forwardPath, rules: [{ devices: ['windows'], url: `${base}/windows/` }] });
    await create('plain');
    await create('call', { url: 'tel:1', forwardPath });
    const expected = {
      '/docs/a/B%2fc/?x=2': `302 ${base}/docs/a/B%2fc/?v=1&x=2#top`,
      '/docs/': `302 ${base}/docs?v=1#top`,
      '/docs/größe': `302 ${base}/docs/gr%C3%B6%C3%9Fe?v=1#top`,
      'http://go/d%6fcs/a': `302 ${base}/docs/a?v=1#top`,
      '/docs%2Fa%2Fb': `302 ${base}/docs/a/b?v=1#top`,
      '/docs/)': `302 ${base}/docs?v=1#top`,
      '/docs%22%3EDocs%3C/a%3E': `302 ${base}/docs?v=1#top`,
      '/docs](https://go/docs)': `302 ${base}/docs?v=1#top`,
      '/g': `302 ${base}/g`,
      '/g/c++/a&b=1': `302 ${base}/a&b=1/c++?q=c%2B%2B/a%26b%3D1`,
      '/g/%3Cdiv%3E': `302 ${base}//%3Cdiv%3E?q=%3Cdiv%3E`,
      '/call/2': '302 tel:1',
      '/plain/a': '404',
      '/plain/)': `301 ${base}/plain`,
      '/Docs/a': '404',
    };
    for (const [target, outcome] of Object.entries(expected)) expect.soft(await visit(target), target).toBe(outcome);
    expect(await visit('/wiki/a', ...browser)).toBe(`302 ${base}/windows/a`);
    expect(new Set(counted)).toEqual(new Set(['docs', 'g', 'call', 'plain', 'wiki']));
  });

  it('cannot escape the base path, change the origin or inject a header', async () => {
    const { create, visit } = await startRedirects();
    await create('a', { forwardPath });
    await create('b', { urlTemplate: `${base}/b/{path}` });
    await create('site', { url: base, forwardPath });
    for (const code of ['a', 'b']) {
      for (const rest of ['..', '%2e%2E', '../x', 'x/.%2e/y', 'x/../..', '..%2fx', 'x%5c..', '..\\x', '..;/x', './x'])
        expect.soft(await visit(`/${code}/${rest}`), rest).toBe('404');
      expect(await visit(`/${code}/x%0d%0aSet-Cookie:a`)).toBe(`302 ${base}/${code}/x%0d%0aSet-Cookie:a`);
      expect(await visit(`/${code}/a...b`)).toBe(`302 ${base}/${code}/a...b`);
    }
    expect(await visit('/site///other.example')).toBe(`302 ${base}/other.example`);
    expect(await visit('/site/\\other.example')).toBe(`302 ${base}/%5Cother.example`);
    expect(await visit('/site/%2Fother.example')).toBe(`302 ${base}/%2Fother.example`);
    expect(await visit('/site/@other.example')).toBe(`302 ${base}/@other.example`);
  });

  it('cannot form a "." or ".." segment together with the dots in a template', async () => {
    const { create, visit } = await startRedirects();
    await create('diff', { urlTemplate: `${base}/{1}/compare/{2}..{3}` });
    await create('file', { urlTemplate: `${base}/files/{2}.{3}/raw?from=/..` });
    expect(await visit('/diff/app/v1/v2')).toBe(`302 ${base}/app/compare/v1..v2`);
    expect(await visit('/file/x/a/b')).toBe(`302 ${base}/files/a.b/raw?from=/..`);
    expect([await visit('/diff/app'), await visit('/file/x')]).toEqual(['404', '404']);
  });

  it('do not bypass passwords, visit limits, start times or the disabled flag', async () => {
    const { create, visit, post, links, shards } = await startRedirects();
    await create('secret', { forwardPath, password: 'p' });
    expect([await visit('/secret/x'), outcomeOf(await post('/secret/x', 'password=q'))]).toEqual(['200', '403']);
    expect(outcomeOf(await post('/secret/x', 'password=p'))).toBe(`303 ${base}/secret/x`);
    await create('once', { forwardPath, maxVisits: 1, confirmVisit: false });
    expect(await visit('/once/..', ...browser)).toBe('404');
    expect(await visit('/once/x', ...browser)).toBe(`302 ${base}/once/x`);
    expect([await visit('/once/y', ...browser), await visit('/once', ...browser)]).toEqual(['410', '410']);
    await create('early', { forwardPath, validFromMs: shards.nowMs + 1000 });
    await create('off', { forwardPath });
    await links.update('off', { disabled: true }, callOptions);
    expect([await visit('/early/x'), await visit('/off/x')]).toEqual(['404', '404']);
  });

  it('do not count toward the rate limit for unknown codes', async () => {
    const { create, visit } = await startRedirects({ missesPerMinute: 2, isGoLinkDomain: true });
    await create('a', { forwardPath });
    for (const rest of ['x', 'Y', 'z.']) expect(await visit(`/A/${rest}`)).toBe(`302 ${base}/a/${rest}`);
    expect([await visit('/No/X.'), await visit('/no'), await visit('/a/x')]).toEqual(['404', '404', '429']);
  });
});

describe.each([false, true])('when isGoLinkDomain is %s,', (isGoLinkDomain) => {
  async function withExactCodes() {
    const fixture = await startRedirects({ isGoLinkDomain });
    const { create, links, shards } = fixture;
    await create('gh', { urlTemplate: `${base}/t/{path}` });
    for (const code of ['gh/live', 'gh/off', 'gh/deleted']) await create(code);
    await create('gh/early', { validFromMs: shards.nowMs + 1000 });
    await create('gh/expired', { expiresAtMs: shards.nowMs + 1 });
    await links.update('gh/off', { disabled: true }, callOptions);
    await links.delete('gh/deleted', callOptions);
    shards.nowMs += 1;
    return fixture;
  }
  const inactive = ['/gh/off', '/gh/off.', '/gh/early', '/gh/deleted', '/gh/expired'];

  it('a link whose code matches the whole path takes precedence over a template, even if the link is inactive', async () => {
    const { visit } = await withExactCodes();
    expect(await visit('/gh/live')).toBe(`301 ${base}/gh/live`);
    expect(await Promise.all(inactive.map(async (path) => visit(path)))).toEqual(['404', '404', '404', '410', '410']);
    expect(await visit('/gh/OFF')).toBe(isGoLinkDomain ? '404' : `302 ${base}/t/OFF`);
  });

  it('without a quorum, a template is used only if the stale data has no link with the exact code', async () => {
    const { get, visit, create, quorum } = await withExactCodes();
    await create('once', { forwardPath, maxVisits: 1, confirmVisit: false });
    await create('plain');
    expect(await get('/gh/x')).not.toContain('Age:');
    quorum.isLost = true;
    expect(await get('/gh/x')).toMatch(/^HTTP\/1.1 302 .*\/t\/x\r\n.*no-store.*\r\nAge: 2\r\n/s);
    for (const path of [...inactive, '/none', '/none/x', '/plain/x', '/plain.', '/once/x'])
      expect.soft(await visit(path, ...browser), path).toBe('503');
  });
});

describe('a go-link domain', () => {
  it('tries the exact code first, and then the code in lower case', async () => {
    const { create, visit, links } = await startRedirects({ isGoLinkDomain: true });
    for (const code of ['wiki', 'WIKI', 'Wiki', 'Mixed', 'größe', 'a/b']) await create(code);
    await links.update('Wiki', { disabled: true }, callOptions);
    const paths = ['/wiKi', '/wiKi).', '/WIKI', '/Wiki', '/mixed', '/GRÖßE', '/A/B'];
    expect(await Promise.all(paths.map(async (path) => visit(path)))).toEqual(
      ['wiki', 'wiki', 'WIKI', '', '', 'gr%C3%B6%C3%9Fe', 'a/b'].map((code) => (code ? `301 ${base}/${code}` : '404')),
    );
  });

  it('uses a single quorum read to look up all candidate codes for a templated path', async () => {
    const { create, visit, quorum } = await startRedirects({ isGoLinkDomain: true });
    await create('jira', { urlTemplate: `${base}/browse/{1}` });
    expect(await visit('/Jira/ABC-1')).toBe(`302 ${base}/browse/ABC-1`);
    expect(quorum.reads).toEqual([['Jira/ABC-1', 'jira/abc-1', 'Jira', 'jira']]);
  });

  it('offers to create or search for an unknown code, and escapes HTML in the code', async () => {
    const { get } = await startRedirects({ isGoLinkDomain: true, domain: { notFoundUrl: base } });
    const page = await get('/Team/Plan', ...browser);
    expect(page).toMatch(/^HTTP\/1.1 404 /);
    expect(page).toContain('href="https://admin.example.com/s/console/#/?code=team%2Fplan&#38;domain=default"');
    expect(page).toContain('href="https://admin.example.com/s/console/#/?q=team"');
    const markup = await get('/<b>"x%E2%82%AC', ...browser);
    expect(markup).toContain('>&#60;b&#62;&#34;x&#8364;</strong>');
    expect(markup).not.toMatch(/<b>|Create/);
    expect(outcomeOf(await get('/Team/Plan'))).toBe(`302 ${base}`);
  });

  it('does not link to the console if api.publicUrl is not set', async () => {
    const { get } = await startRedirects({ isGoLinkDomain: true, apiUrl: '' });
    expect(await get('/a', ...browser)).toMatch(/There is no link named(?!.*<a )/);
  });

  it('publishes an OpenSearch description', async () => {
    const { get } = await startRedirects({ isGoLinkDomain: true });
    expect(await get('/', ...browser)).toMatch(/<link rel="search" [^>]*href="http:\/\/go\/~opensearch.xml">/);
    expect(await get('/~opensearch.xml', 'X-Forwarded-Proto: https')).toMatch(
      /^HTTP\/1.1 200 .*opensearchdescription\+xml.*template="https:\/\/go\/\{searchTerms\}"/s,
    );
    expect(await (await startRedirects()).visit('/~opensearch.xml')).toBe('404');
  });
});

it('leading slashes and the marker of a QR code do not change the destination', async () => {
  const { create, visit } = await startRedirects();
  await create('bug', { urlTemplate: 'https://example.org/browse/{path}', forwardQuery: true });
  for (const target of ['//bug/7', '///bug/7/', '/%2Fbug/7', '/bug/7?qr', '/bug/7?qr='])
    expect((await visit(target)).replace(/\/$/, '')).toBe('302 https://example.org/browse/7');
  expect(await visit('//bug?a=1&qr&qr=menu')).toBe('302 https://example.org/bug?a=1&qr=menu');
});

it.each([
  ['browse/%s', 'browse/a/b'],
  ['%s/pull/%s', 'a/pull/b'],
  ['sale?price=$5', 'sale?price=$5'],
  ['docs/:splat', 'docs/a/b'],
  ['{1}?price=$5', 'a?price=$5'],
])('the template %s leads to %s', async (template, path) => {
  const { create, visit } = await startRedirects();
  await create('go', { urlTemplate: `https://example.org/${template}` });
  expect(await visit('/go/a/b')).toBe(`302 https://example.org/${path}`);
});
