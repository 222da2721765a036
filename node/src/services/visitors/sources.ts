// SPDX-License-Identifier: Apache-2.0
// Groups the referrer hosts and the in-app browsers of well-known services under one name.

/** A host also stands for its subdomains. Android apps send their package name as the host. */
const hostsBySource: Readonly<Record<string, readonly string[]>> = {
  Bing: ['bing.com'],
  Bluesky: ['bsky.app'],
  DuckDuckGo: ['duckduckgo.com'],
  Facebook: ['facebook.com', 'fb.com', 'fb.me', 'messenger.com', 'com.facebook.katana', 'com.facebook.orca'],
  Gmail: ['mail.google.com', 'com.google.android.gm'],
  Google: ['com.google.android.googlequicksearchbox'],
  Instagram: ['instagram.com', 'com.instagram.android'],
  LinkedIn: ['linkedin.com', 'lnkd.in', 'com.linkedin.android'],
  Outlook: ['outlook.com', 'outlook.live.com', 'outlook.office.com', 'outlook.office365.com'],
  Pinterest: ['pinterest.com', 'pin.it', 'com.pinterest'],
  Reddit: ['reddit.com', 'com.reddit.frontpage'],
  Slack: ['slack.com', 'com.slack'],
  Snapchat: ['snapchat.com'],
  Telegram: ['t.me', 'telegram.org', 'org.telegram.messenger'],
  Threads: ['threads.com', 'threads.net'],
  TikTok: ['tiktok.com'],
  WhatsApp: ['whatsapp.com', 'wa.me', 'com.whatsapp'],
  X: ['x.com', 't.co', 'twitter.com', 'com.twitter.android'],
  YouTube: ['youtube.com', 'youtu.be', 'com.google.android.youtube'],
};
const sourcesByHost = new Map(
  Object.entries(hostsBySource).flatMap(([source, hosts]) => hosts.map((host) => [host, source] as const)),
);
const googleSearch = /^google\.(?:com|(?:com?\.)?[a-z]{2})$/;

/** Instagram's user agent can also have Facebook's tokens, so it comes first. */
const apps: readonly (readonly [name: string, token: RegExp])[] = [
  ['Instagram', /\bInstagram \d/],
  ['Facebook', /\bFBA[NV]\/|\bFB_IAB\//],
  ['TikTok', /\b(?:musical_ly|trill)[_/]|\bBytedanceWebview\//],
  ['LinkedIn', /\bLinkedInApp\b/],
  ['Snapchat', /\bSnapchat\//],
  ['Pinterest', /\[Pinterest\//],
  ['X', /\bTwitter(?: for iP|Android\b)/],
  ['WeChat', /\bMicroMessenger\//],
  ['LINE', /\bLine\/\d/],
];

export const sourceNames: readonly string[] = [...Object.keys(hostsBySource), ...apps.map(([name]) => name)];

/** Returns the service that a referrer host belongs to, or the host itself. */
export function sourceOf(host: string): string {
  if (googleSearch.test(host)) return 'Google';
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
