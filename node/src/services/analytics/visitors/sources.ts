// SPDX-License-Identifier: Apache-2.0
// Groups the referrer hosts and the in-app browsers of well-known services under one name.

/** A host also stands for its subdomains. Android apps send their package name as the host. */
const hostsBySource: Readonly<Record<string, readonly string[]>> = {
  Bing: ['bing.com'],
  Bluesky: ['bsky.app'],
  DuckDuckGo: ['duckduckgo.com'],
  Facebook: ['facebook.com', 'fb.com', 'fb.me', 'messenger.com', 'com.facebook.katana', 'com.facebook.orca'],
  Gmail: ['mail.google.com', 'inbox.google.com', 'com.google.android.gm'],
  Google: ['encrypted.google.com', 'com.google.android.googlequicksearchbox'],
  Instagram: ['instagram.com', 'com.instagram.android'],
  LinkedIn: ['linkedin.com', 'lnkd.in', 'com.linkedin.android'],
  Outlook: [
    'outlook.com',
    'outlook.live.com',
    'outlook.office.com',
    'outlook.office365.com',
    'outlook.cloud.microsoft',
    'mail.live.com',
    'com.microsoft.office.outlook',
  ],
  Pinterest: ['pinterest.com', 'pin.it', 'com.pinterest'],
  Reddit: ['reddit.com', 'com.reddit.frontpage'],
  Slack: ['slack.com', 'com.slack'],
  Snapchat: ['snapchat.com', 'com.snapchat.android'],
  Telegram: ['t.me', 'telegram.org', 'org.telegram.messenger', 'org.telegram.messenger.web'],
  Threads: ['threads.com', 'threads.net', 'com.instagram.barcelona'],
  TikTok: ['tiktok.com', 'com.zhiliaoapp.musically'],
  WhatsApp: ['whatsapp.com', 'wa.me', 'com.whatsapp'],
  X: ['x.com', 't.co', 'twitter.com', 'com.twitter.android'],
  YouTube: ['youtube.com', 'youtu.be', 'com.google.android.youtube'],
};
const sourcesByHost = new Map(
  Object.entries(hostsBySource).flatMap(([source, hosts]) => hosts.map((host) => [host, source] as const)),
);
const googleSearch = /^google\.(?:com|cat|(?:com?\.)?[a-z]{2})$/;
const pinterestCountry = /(?:^|\.)pinterest\.(?:com?\.)?[a-z]{2}$/;

/** Meta's other apps can also send Facebook's tokens, so they come first. Some apps omit the space before their token. */
const apps: readonly (readonly [name: string, token: RegExp])[] = [
  ['Threads', /\bBarcelona \d+\.\d/],
  ['WhatsApp', /\bWA(?:4A|iOS)\//],
  ['Instagram', /\bInstagram \d|\bMetaIAB Instagram/],
  ['Facebook', /\bFBA[NV]\/|\bFB_IAB\/|\bMetaIAB\b/],
  ['TikTok', /(?<![a-z])(?:musical_ly|trill)[_/]|\bAppName\/(?:musical|ultralite)|\bBytedanceWebview\//],
  ['LinkedIn', /\bLinkedInApp\b/],
  ['Snapchat', /Snapchat[/\d]/],
  ['Pinterest', /\[Pinterest\//],
  ['Reddit', /\bReddit\/Version\b/],
  ['Telegram', /\bTelegram-Android\//],
  ['X', /\bTwitter(?: for iP|Android\b)/],
  ['WeChat', /\bMicroMessenger\//],
  ['LINE', /\bLine\/\d/],
];

/** The name of every service and app. */
export const sourceNames: readonly string[] = [
  ...new Set([...Object.keys(hostsBySource), ...apps.map(([name]) => name)]),
];

/** Returns the service that a referrer host belongs to, or the host itself. */
export function sourceOf(host: string): string {
  if (googleSearch.test(host)) return 'Google';
  if (pinterestCountry.test(host)) return 'Pinterest';
  for (let domain = host; domain.includes('.'); domain = domain.slice(domain.indexOf('.') + 1)) {
    const source = sourcesByHost.get(domain);
    if (source !== undefined) return source;
  }
  return host;
}

/** Returns the app whose built-in browser sent the User-Agent header. */
export function appOf(userAgent: string): string | undefined {
  return apps.find(([, token]) => token.test(userAgent))?.[0];
}
