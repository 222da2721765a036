// SPDX-License-Identifier: Apache-2.0
// Classifies a User-Agent header. Each field of the result has one of a fixed set of values, regardless of what the
// client sends.
import Bowser from 'bowser';
import { isbot } from 'isbot';
import { isMobileBrowser } from './mobile-browsers.ts';
import { appOf } from './sources.ts';

export type Device = 'desktop' | 'mobile' | 'tablet' | 'tv';

export interface UserAgent {
  /** `preview`: an application that fetches the link in order to render a card, or before opening it in a browser. */
  readonly kind: 'person' | 'bot' | 'preview';
  readonly device?: Device | undefined;
  readonly browser?: string | undefined;
  /** The app whose built-in browser made the request. */
  readonly app?: string | undefined;
  /** The operating system, as redirect rules name it. */
  readonly system?: string | undefined;
  /** True for a tool that both scanners and people use, and for a mobile browser or app whose header resembles a bot's. */
  readonly isAmbiguous?: boolean | undefined;
}

/**
 * The length at which a User-Agent header is truncated. Real user agents identify themselves in far fewer characters,
 * and parsing time grows with the header's length.
 */
export const userAgentMaxLength = 320;

/**
 * Matches link preview fetchers. Some applications use the same name for their fetcher and their in-app browser. For
 * those applications, the pattern matches only the fetcher's User-Agent header.
 */
const previewFetchers =
  /facebookexternalhit|facebot|twitterbot|slackbot|slack-imgproxy|discordbot|telegrambot|linkedinbot|pinterestbot|redditbot|skypeuripreview|microsoftpreview|bingpreview|snap url preview|mattermost-bot|embedly|iframely|vkshare|cardyb|mastodon\/|^whatsapp\/|^viber$|^synapse|^networkingextension\//i;

/** Samsung's SMS application fetches previews with the exact header of a desktop browser from 2013. */
const samsungMessages = 'Mozilla/5.0 (X11; Ubuntu; Linux i686; rv:24.0) Gecko/20100101 Firefox/24.0';

/** Word, Excel and Outlook fetch a clicked link themselves, before they open the browser. */
const officeFetchers =
  /\bms-?office\b|^microsoft office|^outlook-(?:ios|android)\/|\) (?:word|excel|powerpoint)\/[\d.]+$/i;

/**
 * Command-line tools and HTTP libraries. The `isbot` package classifies them as bots, but they act on a user's command,
 * as in `curl -L SHORT_URL | sh`. The manual advises apps to send `ShortlinkApp`.
 */
const httpClients =
  /^(?:curl|wget|httpie|node|node-fetch|undici|axios|python-requests|python-urllib|python-httpx|go-http-client|shortlinkapp)(?:\/\S*)?(?: \([\w-]*\))?$|powershell\//i;

/**
 * Other general-purpose clients. Their requests count as clicks too, but they must confirm each visit to a link with a
 * visit limit.
 */
const ambiguousClients =
  /^(?:okhttp|java|java-http-client|apache-httpclient|postmanruntime|insomnia|python\/\S+ aiohttp|python-urllib3|guzzlehttp|ruby|faraday|libwww-perl|deno|bun|got|restsharp)(?:(?:\/| v)[\w.+-]+)?(?: \((?:java\/[\w.+-]+|https:\/\/github\.com\/sindresorhus\/got)\))?$/i;

/**
 * The default headers of mobile apps' HTTP libraries. Most begin with the name of the app, in which `isbot` would match
 * words such as `news`.
 */
const appClients =
  /^[^/()]+(?:\/\S+| \(unknown version\)) cfnetwork\/\S+ darwin\/\S+(?: \(\w+\))?$|\) alamofire\/\S+$|^[^/()]+\/\S+ \([^()]*; scale\/[\d.]+\)$|^dalvik\/\S+ \(.*\)$|^dart\/\S+ \(dart:io\)$|^ktor[ -]client$/i;
const crawlerWords = /^[^(]*(?:bot\b|crawl|spider)|https?:/i;

/**
 * The known browser names. Bowser's result is checked against this set, because Bowser returns part of the header as
 * the name of an unknown browser.
 */
const browsers: ReadonlySet<string> = new Set(
  Object.keys(Bowser.BROWSER_MAP).map((id) => Bowser.BROWSER_MAP[id] ?? id),
);
/** Every value of `browser`. */
export const browserNames: readonly string[] = [...browsers, 'HTTP client'];
const devices: readonly Device[] = ['desktop', 'mobile', 'tablet', 'tv'];
const systems = ['ios', 'android', 'windows', 'macos', 'linux'];

/** Whether the request may be automated, in which case it must not consume one of a link's limited visits. */
export function mayBeAutomatic({ kind, isAmbiguous }: UserAgent): boolean {
  return kind !== 'person' || isAmbiguous === true;
}

export function classifyUserAgent(header: string): UserAgent {
  const text = header.slice(0, userAgentMaxLength);
  if (text === '') return { kind: 'person' };
  if (previewFetchers.test(text) || text === samsungMessages) return { kind: 'preview' };
  if (httpClients.test(text)) return { kind: 'person', browser: 'HTTP client' };
  if (ambiguousClients.test(text)) return { kind: 'person', browser: 'HTTP client', isAmbiguous: true };
  const resemblesBot = isbot(text);
  const parsed: UserAgent = resemblesBot && !isMobileBrowser(text) ? { kind: 'bot' } : parse(text, resemblesBot);
  const isApp = appClients.test(text) && !crawlerWords.test(text) && !officeFetchers.test(text);
  return isApp ? { ...parsed, kind: 'person', browser: 'HTTP client', isAmbiguous: resemblesBot } : parsed;
}

function parse(text: string, resemblesBot: boolean): UserAgent {
  try {
    const parser = Bowser.getParser(text, true);
    const [browser, platform] = [parser.getBrowserName(), parser.getPlatformType()];
    const system = parser.getOSName(true);
    return {
      // Keep the system and device for Office fetchers too. Office may open the redirect's destination in the browser,
      // so device rules must still apply.
      kind: officeFetchers.test(text) ? 'preview' : 'person',
      system: systems.find((name) => name === system),
      device: devices.find((device) => device === platform),
      browser: browsers.has(browser) ? browser : undefined,
      app: appOf(text),
      isAmbiguous: resemblesBot,
    };
  } catch {
    // Ignore parser errors. An uncaught error would terminate the process, which a request header must never be able to
    // do.
    return { kind: 'person', isAmbiguous: resemblesBot };
  }
}
