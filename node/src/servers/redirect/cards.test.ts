// SPDX-License-Identifier: Apache-2.0
import scrape from 'open-graph-scraper';
import { expect, test } from 'vitest';
import { userAgents } from '../../../../e2e/harness/user-agents.ts';
import { browser, callOptions, outcomeOf, startRedirects } from './testing/redirect-fixture.ts';

/** Except for iMessage's, these are from Martin Monperrus's list crawler-user-agents. */
const fetchers = Object.entries({
  Slack: userAgents.slack,
  Facebook: 'facebookexternalhit/1.1 (+http://www.facebook.com/externalhit_uatext.php)',
  X: 'Twitterbot/1.0',
  LinkedIn: 'LinkedInBot/1.0 (compatible; Mozilla/5.0; Apache-HttpClient +http://www.linkedin.com)',
  Discord: 'Mozilla/5.0 (compatible; Discordbot/2.0; +https://discordapp.com)',
  Telegram: 'TelegramBot (like TwitterBot)',
  WhatsApp: 'WhatsApp/2.19.330 A',
  Skype: 'Mozilla/5.0 (Windows NT 6.1; WOW64) SkypeUriPreview Preview/0.5',
  Mastodon: 'http.rb/2.2.2 (Mastodon/1.5.1; +https://example-masto-instance.org/)',
  iMessage:
    'Mozilla/5.0 (Macintosh; Intel Mac OS X 10_11_1) AppleWebKit/601.2.4 (KHTML, like Gecko) Version/9.0.1 Safari/601.2.4 facebookexternalhit/1.1 Facebot Twitterbot/1.0',
});
const slack = [`User-Agent: ${userAgents.slack}`, 'Accept: */*'];
const card = {
  cardTitle: 'Zoë’s "menu" </title><script>&amp; 🍰',
  cardDescription: "Today's $& specials </form>",
  cardImageUrl: 'https://images.example/a.png?w=1200&h=630',
};
const parsedCard = {
  ogType: 'website',
  ogTitle: card.cardTitle,
  ogDescription: card.cardDescription,
  ogImage: [{ url: card.cardImageUrl }],
  twitterCard: 'summary_large_image',
  twitterTitle: card.cardTitle,
  twitterDescription: card.cardDescription,
  twitterImage: [{ url: card.cardImageUrl }],
};

async function parse(response: string) {
  const html = response.slice(response.indexOf('\r\n\r\n') + 4);
  return (await scrape({ html, onlyGetOpenGraphInfo: true })).result;
}

function buttonOf(response: string): string | undefined {
  return /<a class="button primary" href="([^"]*)"/.exec(response)?.[1]?.replaceAll('&#38;', '&');
}

test.each(fetchers)('the fetcher of %s gets the card, which no cache may store', async (_, userAgent) => {
  const { create, get, counted } = await startRedirects();
  await create('a', card);
  const response = await get('/a', `User-Agent: ${userAgent}`, 'Accept: */*');
  expect(outcomeOf(response)).toBe('200');
  expect(await parse(response)).toMatchObject(parsedCard);
  expect(response).toContain('\r\nCache-Control: private, no-store\r\n');
  expect(response).toContain('\r\nVary: Accept, Accept-Language, User-Agent\r\n');
  expect(response).not.toContain('<script');
  expect(counted).toEqual(['a']);
});

test.each([
  [browser],
  [[...browser, 'Purpose: prefetch']],
  [[`User-Agent: ${userAgents.iPhone} [FBAN/FBIOS;FBAV/480.0]`]],
  [[`User-Agent: ${userAgents.googlebot}`]],
  [['User-Agent: Mozilla/4.0 (compatible; ms-office; MSOffice 16)']],
  [['User-Agent: curl/8.5.0', 'X-User-Agent: Twitterbot/1.0']],
  [[]],
])('a card does not change the redirect for %j', async (fields) => {
  const { create, get } = await startRedirects();
  const url = 'https://example.org/';
  await create('plain', { url });
  await create('card', { url, ...card });
  expect(await get('/card', ...fields)).toBe(await get('/plain', ...fields));
});

test('a fetcher gets the redirect of a link without a card', async () => {
  const { create, links, visit } = await startRedirects();
  await create('a', { title: 'For colleagues', cardTitle: 'Menu' });
  await links.update('a', { cardTitle: null }, callOptions);
  expect(await visit('/a', ...slack)).toBe('301 https://example.org/a');
});

test('the button leads a person who is mistaken for a fetcher to their own destination', async () => {
  const { create, get } = await startRedirects();
  const rules = [{ languages: ['de'], url: 'https://example.org/de' }];
  await create('plain', card);
  await create('docs', { ...card, rules, forwardPath: true, forwardQuery: true });
  expect(buttonOf(await get('/plain', ...slack))).toBe('https://example.org/plain');
  const response = await get('/docs/x?a=1&b=2', ...slack, 'Accept-Language: de');
  expect(buttonOf(response)).toBe('https://example.org/de/x?a=1&b=2');
});

test("a card without a title has the destination's host, and never the link's own title", async () => {
  const { create, get } = await startRedirects();
  await create('a', { title: 'For colleagues', cardDescription: 'Specials' });
  const response = await get('/a', ...slack);
  expect(await parse(response)).toMatchObject({ ogTitle: 'example.org', twitterCard: 'summary' });
  expect(response).not.toMatch(/colleagues|og:image/);
});

test.each([
  [{ password: 'p' }, 'password=p'],
  [{ maxVisits: 1 }, ''],
  [{ maxVisits: 1, confirmVisit: false }, ''],
])('the form of a link with %j has the card, and does not reveal the destination', async (options, form) => {
  const { create, get, post, counted } = await startRedirects();
  await create('a', { ...card, ...options, url: 'https://secret.example/' });
  await create('untitled', { cardDescription: 'Specials', ...options, url: 'https://secret.example/' });
  const response = await get('/a', ...slack);
  expect(await parse(response)).toMatchObject(parsedCard);
  expect(response).toContain('<form method="post">');
  expect(response + (await get('/untitled', ...slack))).not.toContain('secret');
  expect(counted).toEqual([]);
  expect(outcomeOf(await post('/a', form, ...slack))).toBe('303 https://secret.example/');
});

test('a link that does not redirect shows no card', async () => {
  const { create, links, shards, get, post } = await startRedirects();
  await create('early', { ...card, validFromMs: shards.nowMs + 60_000 });
  await create('used', { ...card, maxVisits: 1 });
  await post('/used', '');
  for (const code of ['disabled', 'deleted']) await create(code, card);
  await links.update('disabled', { disabled: true }, callOptions);
  await links.delete('deleted', callOptions);
  for (const code of ['early', 'used', 'disabled', 'deleted'])
    expect(await get(`/${code}`, ...slack)).not.toContain('og:');
});

test("an alias shows its own card while its target is live, and otherwise leads to the target's", async () => {
  const { create, links, get, visit, counted } = await startRedirects();
  await create('target', { password: 'p', url: 'https://secret.example/' });
  await create('bare', { url: 'alias-of:target' });
  await create('own', { url: 'alias-of:target', ...card });
  expect(await visit('/bare', ...slack)).toBe('302 ./target');
  const response = await get('/own', ...slack);
  expect([(await parse(response)).ogTitle, buttonOf(response), counted]).toEqual([card.cardTitle, './target', []]);
  await links.update('target', { disabled: true }, callOptions);
  expect(await visit('/own', ...slack)).toBe('302 ./target');
});

test('a node without a quorum still serves the card', async () => {
  const { create, get, quorum } = await startRedirects();
  await create('a', card);
  quorum.isLost = true;
  expect(await parse(await get('/a', ...slack))).toMatchObject(parsedCard);
});
