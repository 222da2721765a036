// SPDX-License-Identifier: Apache-2.0
// Recognizes the programs that fetch a link in order to show its card. They are the entries that Martin Monperrus's list
// crawler-user-agents tags as `social-preview`, with the following exclusions and additions.
import { socialPreviewPatterns } from './card-fetchers.gen.ts';

/** The patterns of the list whose requests need the redirect. */
export const exclusions: readonly string[] = [
  // Proxies for images and other media.
  'FastmailUA',
  'github-camo',
  'GoogleImageProxy',
  'Shortwave Image Fetcher',
  'Slack-ImgProxy',
  String.raw`TwilioProxy\/`,
  'YahooMailProxy',
  // Crawlers that want the destination's content.
  'AASA-Bot',
  'bluesky-domain-status-classifier',
  'Google Web Preview',
  'Linespider',
  String.raw`meta-externalagent\/`,
  String.raw`meta-externalfetcher\/`,
  'meta-webindexer',
  'TikTokSpider',
  // Names that an app also sends when a person opens a link. The additions match only the fetchers.
  String.raw`Bluesky\/`,
  'Goodreads',
  'Lemmy',
  'Mastodon',
  'MetaIAB Facebook',
  String.raw`Notion\/`,
  'Synapse',
  String.raw`Tumblr\/`,
  'Viber',
  'WhatsApp',
];

const additions: readonly RegExp[] = [
  /^(?:bluesky|lemmy|notion|tumblr)\/(?!.*cfnetwork)|mastodon\/|^synapse|^viber$|^whatsapp(?:\/|$)/,
  // Android's SMS app has two fetchers.
  /googlemessages|google-pagerenderer|developers\.google\.com\/\+\/web\/snippet/,
  // Rocket.Chat's server appends its name to a browser's header. Its desktop app has the name in the middle.
  /rocket\.chat\/\S+$/,
  /cardyb|^networkingextension\/|^pinterest\/0\.|quora link preview|^webexteams$|zulipurlpreview/,
];

/** Samsung's SMS application fetches previews with the exact header of a desktop browser from 2013. */
const samsungMessages = 'Mozilla/5.0 (X11; Ubuntu; Linux i686; rv:24.0) Gecko/20100101 Firefox/24.0';

// A name must start a word, because `NING/` would match the browser extension `Lightning/`.
const listed = socialPreviewPatterns.filter((pattern) => !exclusions.includes(pattern));
const fetchers = new RegExp(String.raw`\b(?:${[...listed, ...additions.map(({ source }) => source)].join('|')})`, 'i');

/** Whether the header is that of an app that builds a card. Office fetches a link only in order to open it. */
export function fetchesCards(header: string): boolean {
  return fetchers.test(header) || header === samsungMessages;
}
