// SPDX-License-Identifier: Apache-2.0
// Names the pictures of breakdown rows. The bundle serves each as a file, so a screen loads only those that it shows.

const grey = '#4b5450';

/** The Bootstrap icon and its color, by the name of a source, browser, operating system or device. */
export const rowIcons: ReadonlyMap<string, readonly [icon: string, color: string]> = new Map(
  Object.entries({
    Bing: ['bing', '#258ffa'],
    Bluesky: ['bluesky', '#1185fe'],
    DuckDuckGo: ['search', '#de5833'],
    Facebook: ['facebook', '#0866ff'],
    Gmail: ['envelope-fill', '#ea4335'],
    Google: ['google', '#4285f4'],
    Instagram: ['instagram', '#e1306c'],
    LINE: ['line', '#06c755'],
    LinkedIn: ['linkedin', '#0a66c2'],
    Outlook: ['envelope-at-fill', '#0f6cbd'],
    Pinterest: ['pinterest', '#e60023'],
    Reddit: ['reddit', '#ff4500'],
    Slack: ['slack', '#611f69'],
    Snapchat: ['snapchat', '#000'],
    Telegram: ['telegram', '#26a5e4'],
    Threads: ['threads', '#000'],
    TikTok: ['tiktok', '#000'],
    WeChat: ['wechat', '#07c160'],
    WhatsApp: ['whatsapp', '#1daa61'],
    X: ['twitter-x', '#000'],
    YouTube: ['youtube', '#f03'],
    Chrome: ['browser-chrome', '#1a73e8'],
    Firefox: ['browser-firefox', '#ff7139'],
    'HTTP client': ['terminal', grey],
    'Microsoft Edge': ['browser-edge', '#0c88a8'],
    Safari: ['browser-safari', '#0a84ff'],
    android: ['android2', '#34a853'],
    ios: ['apple', '#000'],
    linux: ['tux', '#000'],
    macos: ['apple', '#000'],
    windows: ['windows', '#0078d4'],
    desktop: ['display', grey],
    mobile: ['phone', grey],
    tablet: ['tablet-landscape', grey],
    tv: ['tv', grey],
    direct: ['cursor', grey],
    other: ['globe2', grey],
    unknown: ['question-lg', grey],
  } as const),
);

export function iconFile(name: string): string {
  return `icon-${(rowIcons.get(name) ?? rowIcons.get('other'))?.[0]}.svg`;
}

export function flagFile(country: string): string {
  return `flag-${country.toLowerCase()}.svg`;
}
