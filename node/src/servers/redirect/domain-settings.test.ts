// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { browser, callOptions, outcomeOf, startRedirects } from './testing/redirect-fixture.ts';

it.each([
  ['https://example.com/{path}', '/a/b%20c/?x=1', 'https://example.com/a/b%20c/'],
  ['https://example.com/{path}', '/', 'https://example.com/'],
  ['https://example.com/{path}', '//other.example/ü', 'https://example.com/other.example/%C3%BC'],
  ['https://example.com/old/{path}', '/%2e%2e/admin', 'https://example.com/old/'],
  ['https://example.com/{2}?q={1}&f={x}', '/a&b=c/d', 'https://example.com/d?q=a%26b%3Dc&f={x}'],
  ['https://{path}.example.com/', '/other.example/', 'https://{path}.example.com/'],
])('the notFoundUrl %s sends %s to %s', async (notFoundUrl, path, destination) => {
  const { visit } = await startRedirects({ domain: { notFoundUrl } });
  expect(await visit(path)).toBe(`302 ${destination}`);
});

describe('a case-insensitive domain', () => {
  it('matches lower-case codes in any case, after the exact code', async () => {
    const { create, visit, counted } = await startRedirects({ domain: { caseInsensitive: true } });
    for (const code of ['sale', 'Sale', 'Mixed', 'größe']) await create(code);
    await create('docs', { forwardPath: true });
    for (const path of ['/SALE', '/SALE).', '/Sale', '/GRÖßE']) await visit(path);
    expect(counted).toEqual(['sale', 'sale', 'Sale', 'größe']);
    expect(await visit('/DOCS/Api')).toBe('302 https://example.org/docs/Api');
    expect(await visit('/mixed')).toBe('404');
  });

  it('does not serve the pages of a go-link domain', async () => {
    const { get, visit } = await startRedirects({ domain: { caseInsensitive: true } });
    expect(await get('/unknown', ...browser)).not.toContain('admin.example.com');
    expect(await visit('/~opensearch.xml')).toBe('404');
  });
});

describe('the preview page', () => {
  const domain = { previewPage: true };

  it('is off by default', async () => {
    const { create, visit } = await startRedirects();
    await create('a');
    expect(await visit('/a+', ...browser)).toBe('404');
  });

  it('shows every destination as text, without the title, and counts no click', async () => {
    const { create, get, post, counted } = await startRedirects({ domain });
    const rules = [{ devices: ['ios'], url: 'tel:<b>1' }];
    await create('a', { url: 'https://bücher.example/?a&copy', title: 'Internal', rules });
    const page = await get('/a+?"><i>');
    expect(page).toMatch(/^HTTP\/1.1 200 .*no-store/s);
    expect(page).toContain('https://<strong>xn--bcher-kva.example</strong>/?a&#38;copy');
    expect(page).toContain('tel:&#60;b&#62;1');
    expect(page).not.toMatch(/Internal|<i>/);
    expect(outcomeOf(await post('/a+', 'a=b'))).toBe('405');
    expect(counted).toEqual([]);
  });

  it('links to the short URL for every spelling, also behind a path prefix', async () => {
    const { create, get } = await startRedirects({ domain: { ...domain, caseInsensitive: true } });
    await create('a/ü');
    for (const path of ['/a/ü+', '/A/%C3%9C%2B', '/a/ü+/', '//a/ü+', '/a%2Fü+']) {
      const [, href = ''] = /href="([^"]*)"/.exec(await get(`${path}?qr`)) ?? [];
      expect(new URL(href, `https://s.example/go${path}`).href).toBe('https://s.example/go/a/%C3%BC?qr');
    }
  });

  it('leaves a forwarded path or template the paths that belong to no other link', async () => {
    const { create, visit } = await startRedirects({ domain });
    await create('docs', { forwardPath: true });
    await create('find', { urlTemplate: 'https://example.org/?q={path}' });
    expect(await visit('/docs/c+')).toBe('302 https://example.org/docs/c+');
    expect(await visit('/find/c++')).toContain('302 https://example.org/?q=c');
    expect(await visit('/docs+')).toBe('200');
  });

  it('is not captured by a later template, even if the link has no preview', async () => {
    const { create, visit } = await startRedirects({ domain: { ...domain, caseInsensitive: true } });
    await create('hr/pay');
    await create('hr/secret', { confirmVisit: true });
    await create('hr', { forwardPath: true });
    for (const path of ['/hr/pay+', '/HR/Pay%2B', '/hr/pay+/']) expect(await visit(path), path).toBe('200');
    expect(await visit('/hr/secret+')).toBe('404');
  });

  it('shows the host of a template', async () => {
    const { create, get } = await startRedirects({ domain });
    await create('find', { urlTemplate: 'https://other.example/?q={path}' });
    expect(await get('/find+')).toContain('<strong>other.example</strong>/?q={path}');
  });

  it('treats restricted and removed links exactly like unknown codes', async () => {
    const { create, links, get, visit } = await startRedirects({ domain });
    const restricted = {
      password: { password: 'secret' },
      limited: { maxVisits: 1, confirmVisit: false },
      confirmed: { confirmVisit: true },
      scheduled: { validFromMs: 4e12 },
      disabled: {},
      blocked: {},
      deleted: {},
    };
    for (const [code, options] of Object.entries(restricted)) await create(code, options);
    await links.update('disabled', { disabled: true }, callOptions);
    await links.setBlocked('blocked', true, callOptions);
    await links.delete('deleted', callOptions);
    const preview = async (code: string) => (await get(`/${code}+`, ...browser)).replace(/Date: .*/, '');
    for (const code of Object.keys(restricted)) expect(await preview(code), code).toBe(await preview('unknown'));
    expect(await visit('/limited')).toBe('302 https://example.org/limited');
  });

  it('cannot be used to avoid the limit on unknown codes', async () => {
    const { create, visit } = await startRedirects({ domain, missesPerMinute: 2 });
    await create('a');
    expect([await visit('/x+'), await visit('/y+'), await visit('/a+')]).toEqual(['404', '404', '429']);
  });

  it('is available without a quorum exactly if the redirect is', async () => {
    const { create, visit, quorum } = await startRedirects({ domain });
    await create('a');
    quorum.isLost = true;
    expect([await visit('/a+'), await visit('/unknown+')]).toEqual(['200', '503']);
  });
});
