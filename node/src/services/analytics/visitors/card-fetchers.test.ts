// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { socialPreviewPatterns } from './card-fetchers.gen.ts';
import { exclusions, fetchesCards } from './card-fetchers.ts';
import { classifyUserAgent } from './user-agent.ts';

const engine = 'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko)';
const chrome = `${engine} Chrome/140.0.0.0 Safari/537.36`;

test.each([
  'GoogleMessages',
  `${chrome} GoogleMessages/20.1`,
  `${chrome} Google-PageRenderer Google (+https://developers.google.com/+/web/snippet/)`,
  `${chrome} Google (+https://developers.google.com/+/web/snippet/)`,
  `${chrome} Rocket.Chat/8.5.1`,
  'Mozilla/5.0 (compatible; ZulipURLPreview/9.0; +https://chat.example)',
  'Pinterest/0.2 (+https://www.pinterest.com/)',
  'Valve/Steam HTTP Client 1.0 (SteamChatURLLookup)',
  'WebexTeams',
  'Notion/1.0',
  'slackbot',
])('%s gets the card, and counts as a preview', (header) => {
  expect([fetchesCards(header), classifyUserAgent(header).kind]).toEqual([true, 'preview']);
});

test.each([
  ['Slack-ImgProxy (+https://api.slack.com/robots)', 'bot'],
  ['meta-externalagent/1.1', 'bot'],
  [`${chrome} MetaIAB Facebook`, 'person'],
  [`${chrome} Viber/11.9`, 'person'],
  [`${chrome} Lightning/3.1`, 'person'],
  [`${engine} Rocket.Chat/4.0.0 Chrome/140.0.0.0 Electron/38.0.0 Safari/537.36`, 'person'],
  ['Tumblr/30 CFNetwork/1498 Darwin/23.6.0', 'person'],
])('%s gets the redirect, and counts as a %s', (header, kind) => {
  expect([fetchesCards(header), classifyUserAgent(header).kind]).toEqual([false, kind]);
});

test('every exclusion is a pattern of the list', () => {
  expect(exclusions.filter((pattern) => !socialPreviewPatterns.includes(pattern))).toEqual([]);
});
