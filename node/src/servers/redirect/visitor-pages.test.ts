// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import { expect, it } from 'vitest';
import { parseTexts } from '../../services/links/domains/site/page-texts.ts';
import { escapeMarkup } from './page-template.ts';
import { browser, callOptions, startRedirects } from './testing/redirect-fixture.ts';

const summaryOf = (response: string): string => `${response.slice(9, 12)} ${/<h1>(.*?)</.exec(response)?.[1]}`;

it('shows browsers why a link does not redirect, and sends a minimal error page to other clients', async () => {
  const { create, get, links, shards, quorum } = await startRedirects();
  await create('expired', { expiresAtMs: shards.nowMs + 1 });
  await create('used', { maxVisits: 1, confirmVisit: false });
  await create('secret', { password: 'p' });
  await create('confirm', { confirmVisit: true });
  await create('deleted');
  await links.delete('deleted', callOptions);
  await create('blocked');
  await links.setBlocked('blocked', true, callOptions);
  await get('/used', ...browser);
  shards.nowMs += 1;
  const both = async (path: string) => [await get(path, ...browser), await get(path, 'Accept: */*')].map(summaryOf);
  expect(await both('/none')).toEqual(['404 Link not found', '404 404 Not Found']);
  expect(await both('/expired')).toEqual(['410 This link has expired', '410 410 Gone']);
  expect(await both('/used')).toEqual(['410 This link is used up', '410 410 Gone']);
  expect(await both('/deleted')).toEqual(['410 This link has been removed', '410 410 Gone']);
  expect(await both('/blocked')).toEqual(['404 This link has been blocked', '404 404 Not Found']);
  expect(await both('/secret')).toEqual(['200 Password required', '200 Password required']);
  expect(await both('/confirm')).toEqual(['200 Open this link?', '200 Open this link?']);
  expect(await both('/100%')).toEqual(['400 This address cannot be opened', '400 400 Bad Request']);
  quorum.isLost = true;
  expect(await both('/none')).toEqual(['503 Temporarily unavailable', '503 503 Service Unavailable']);
});

it('sends the Retry-After header with the rate limit page', async () => {
  const { get } = await startRedirects({ missesPerMinute: 1 });
  await get('/a');
  expect(await get('/a', ...browser)).toMatch(/^HTTP\/1.1 429 .*Retry-After: 60\r\n.*<h1>Too many requests/s);
});

it('does not reveal that a disabled link exists', async () => {
  const { create, get, links } = await startRedirects({ isGoLinkDomain: true });
  const unknown = await get('/a', ...browser);
  await create('a');
  await links.update('a', { disabled: true }, callOptions);
  expect(await get('/a', ...browser)).toBe(unknown);
});

it('HTML-escapes the organization and the contact URL, and sends the correct Content-Length', async () => {
  const branding = { organization: 'Müller & <Söhne> 🦊', contactUrl: 'mailto:a@example.org?subject="x"' };
  const [head, body = ''] = (await (await startRedirects({ branding })).get('/a', ...browser)).split('\r\n\r\n');
  expect(body).toContain('<header dir="auto">M&#252;ller &#38; &#60;S&#246;hne&#62; &#129418;</header>');
  expect(body).toContain('href="mailto:a@example.org?subject=&#34;x&#34;"');
  expect(head).toContain(`Content-Length: ${Buffer.byteLength(body)}\r\n`);
  expect(await (await startRedirects()).get('/a', ...browser)).not.toMatch(/<header|<footer/);
});

it('if "scam." is blocked, shows the blocked-link page instead of falling back to the code "scam"', async () => {
  const { create, get, links } = await startRedirects();
  for (const code of ['scam', 'scam.']) await create(code);
  await links.setBlocked('scam.', true, callOptions);
  for (const path of ['/scam.', '/scam.)'])
    expect(summaryOf(await get(path, ...browser)), path).toBe('404 This link has been blocked');
});

it.each([
  ['de-AT,en;q=0.8', 'de', 'Weiter'],
  ['it, en;q=0.5, FR-ca;q=0.9', 'fr', 'Continuer'],
  ['es-419', 'es', 'Contraseña'],
  ['pt_BR', 'pt', 'Senha'],
  ['ja', 'ja', 'パスワード'],
  ['de;q=0, nl, *', 'en', 'Continue'],
  ['', 'en', 'Continue'],
])('responds to Accept-Language %j in %s', async (accepted, language, text) => {
  const { create, get } = await startRedirects();
  await create('a', { password: 'p', maxVisits: 1 });
  const [head, body = ''] = (await get('/a', ...browser, `Accept-Language: ${accepted}`)).split('\r\n\r\n');
  expect(head).toContain(`Content-Language: ${language}\r\nVary: Accept, Accept-Language\r\n`);
  expect(head).toContain(`Content-Length: ${Buffer.byteLength(body)}\r\n`);
  for (const part of [`<html lang="${language}">`, escapeMarkup(text), 'name="form"']) expect(body).toContain(part);
});

it('overrides texts of one language as plain text, and reports the lines that it ignores', async () => {
  const texts =
    '\r\n DE.unknownGoLink = "<b>{name}</b> fehlt"\r\nde.nothing: a\nitalian.continue: b\nde.constructor: c';
  const { get } = await startRedirects({ isGoLinkDomain: true, branding: { texts } });
  expect(await get('/$&', ...browser, 'Accept-Language: de')).toMatch(
    /<h1>Link nicht gefunden<\/h1><p>&#60;b&#62;<strong dir="auto">\$&#38;<\/strong>&#60;\/b&#62; fehlt</,
  );
  expect(await get('/a', ...browser)).toContain('There is no link named');
  expect(parseTexts(texts).invalid).toEqual(['de.nothing: a', 'italian.continue: b', 'de.constructor: c']);
});

it('embeds the logo, and its policy allows the logo and the style of the accent color', async () => {
  const logo = 'data:image/png;base64,AAAA';
  const page = await (await startRedirects({ branding: { logo, accentColor: '#FC0' } })).get('/a', ...browser);
  const [, style = ''] = /<style>(.*)<\/style>/.exec(page) ?? [];
  expect(page).toContain(`<img src="${logo}" alt="">`);
  expect(page).toContain(`default-src 'none'; img-src data:; style-src 'sha256-${hash('sha256', style, 'base64')}'`);
  // Black is legible on yellow, and yellow itself only in the dark theme.
  expect(style).toMatch(/--accent:#8[\da-f]{5};[^}]*--fill:#ffcc00;--ink:#000000}@media.*--accent:#ffcc00/);
});

it('says that a scheduled link is not available yet, with status 404 and nothing about the link', async () => {
  const { create, get, links, shards } = await startRedirects({ isGoLinkDomain: true });
  await create('a', { validFromMs: shards.nowMs + 1 });
  await create('b', { validFromMs: shards.nowMs + 1e9, password: 'p', title: 'Launch' });
  await create('pending', { validFromMs: Date.UTC(10_000, 0) - 1 });
  expect(summaryOf(await get('/a', ...browser))).toBe('404 Not available yet');
  expect(await get('/b', ...browser)).toBe(await get('/a', ...browser));
  expect(await get('/a')).toBe(await get('/unknown'));
  await links.update('a', { disabled: true }, callOptions);
  for (const path of ['/a', '/pending']) expect(summaryOf(await get(path, ...browser))).toBe('404 Link not found');
});

it.each([
  { branding: { hideScheduledLinks: true } },
  { branding: { hideScheduledLinks: true }, isGoLinkDomain: true },
  { domain: { notFoundUrl: 'https://example.org/404' } },
])('a scheduled link looks like an unknown code with %j', async (settings) => {
  const { create, get, shards } = await startRedirects(settings);
  const unknown = await get('/a', ...browser);
  await create('a', { validFromMs: shards.nowMs + 1 });
  expect(await get('/a', ...browser)).toBe(unknown);
});
