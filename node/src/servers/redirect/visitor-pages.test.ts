// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { browser, callOptions, startRedirects } from './testing/redirect-fixture.ts';

const summaryOf = (response: string): string => `${response.slice(9, 12)} ${/<h1>(.*?)</.exec(response)?.[1]}`;

it('shows browsers why a link does not redirect, and sends a minimal error page to other clients', async () => {
  const { create, get, links, shards, quorum } = await startRedirects();
  await create('expired', { expiresAtMs: shards.nowMs + 1 });
  await create('used', { maxVisits: 1 });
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
