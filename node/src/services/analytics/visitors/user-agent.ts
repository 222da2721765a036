// SPDX-License-Identifier: Apache-2.0
// Classifies a User-Agent header. Each field of the result has one of a fixed set of values, regardless of what the
// client sends.
import Bowser from 'bowser';
import { isbot } from 'isbot';
import { fetchesCards } from './card-fetchers.ts';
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
}

/**
 * The length at which a User-Agent header is truncated. Real user agents identify themselves in far fewer characters,
 * and parsing time grows with the header's length.
 */
export const userAgentMaxLength = 320;

/** Word, Excel and Outlook fetch a clicked link themselves, before they open the browser. */
const officeFetchers =
  /\bms-?office\b|^microsoft office|^outlook-(?:ios|android)\/|\) (?:word|excel|powerpoint)\/[\d.]+$/i;

/**
 * Command-line tools and HTTP libraries. `isbot` takes many for bots, but they act on a user's command, as in
 * `curl -L SHORT_URL | sh`.
 */
const httpClients: readonly RegExp[] = [
  /^(?:curl|wget|httpie|node|node-fetch|undici|axios|python-requests|python-urllib3?|python-httpx|go-http-client|okhttp|java|java-http-client|apache-httpclient|postmanruntime|insomnia|python\/\S+ aiohttp|guzzlehttp|ruby|faraday|libwww-perl|deno|bun|got|restsharp|shortlinkapp)(?:\/\S*| v[\w.+-]+)?(?: \((?:[\w-]*|java\/[\w.+-]+|https:\/\/github\.com\/sindresorhus\/got)\))?$/i,
  /powershell\/|^dalvik\/\S+ \(.*\)$|^dart\/\S+ \(dart:io\)$|^ktor[ -]client$/i,
  // These begin with the name of an app, in which `isbot` would match words such as `news`.
  /^[^/()]+(?:\/\S+| \(unknown version\)) cfnetwork\/\S+ darwin\/\S+(?: \(\w+\))?$/i,
  /\) alamofire\/\S+$|^[^/()]+\/\S+ \([^()]*; scale\/[\d.]+\)$/i,
];
/** Words with which a crawler announces itself in the header of an HTTP library. The URL of `got` is its default. */
const crawlerWords = /^[^(]*(?:bot\b|crawl|spider)|^(?!got\b).*https?:/i;

const mobileBrowser = /^Mozilla\/5\.0 \((?:Linux[;,][^)]*Android|iP(?:hone|ad|od))/;
/** The model follows the Android version and an optional locale. */
const androidModel = /(?<=Android [\d.]{1,10};)(?: [a-z]{2}[-_][a-z]{2};)?[^;:)/]*(?=[;)]| Build\/)/i;
/** Android's web view has `wv` or `Version/4.0 Chrome`, and that of iOS lacks the Safari token. */
const webView = /; wv\b|\bVersion\/4\.0 Chrome\/|WebView|\bMobile\/\w+ (?!.*Safari\/)/;
/** Words with which a program announces itself, even in a web view. */
const automation = /bot\b|crawl|spider|headless|preview|monitor|lighthouse|compatible|https?:/i;

/** Browsers on iOS keep a token such as `CriOS/147` when they pose as a Mac to request desktop pages. */
const iosBrowser = /\wiOS\//;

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

export function classifyUserAgent(header: string): UserAgent {
  const text = header.slice(0, userAgentMaxLength);
  if (text === '') return { kind: 'person' };
  if (fetchesCards(text)) return { kind: 'preview' };
  if (isHttpClient(text)) {
    const { system, device, app } = parse(text);
    // Apps match the rules of their system. Only those on iOS say whether they run on a phone or a tablet.
    if (system === 'ios') return { kind: 'person', browser: 'HTTP client', app, system, device };
    return { kind: 'person', browser: 'HTTP client', app, system: system === 'android' ? system : undefined };
  }
  return isbot(text) && !isMobileBrowser(text) ? { kind: 'bot' } : parse(text);
}

function isHttpClient(text: string): boolean {
  return httpClients.some((pattern) => pattern.test(text)) && !crawlerWords.test(text) && !officeFetchers.test(text);
}

/**
 * Whether a header that `isbot` has matched is better explained by the name of a device or an app. It searches the whole
 * header for words such as "news" and "discovery", but on a phone the header also contains those two arbitrary names.
 */
function isMobileBrowser(userAgent: string): boolean {
  if (!mobileBrowser.test(userAgent)) return false;
  const withoutModel = userAgent.replace(androidModel, ' K');
  return !isbot(withoutModel) || (webView.test(withoutModel) && !automation.test(withoutModel));
}

function parse(text: string): UserAgent {
  try {
    const parser = Bowser.getParser(text, true);
    const [browser, platform] = [parser.getBrowserName(), parser.getPlatformType()];
    const system = parser.getOSName(true);
    const posesAsMac = system === 'macos' && iosBrowser.test(text);
    return {
      // Keep the system and device for Office fetchers too. Office may open the redirect's destination in the browser,
      // so device rules must still apply.
      kind: officeFetchers.test(text) ? 'preview' : 'person',
      system: posesAsMac ? 'ios' : systems.find((name) => name === system),
      device: posesAsMac ? undefined : devices.find((device) => device === platform),
      browser: browsers.has(browser) ? browser : undefined,
      app: appOf(text),
    };
  } catch {
    // Ignore parser errors. An uncaught error would terminate the process, which a request header must never be able to
    // do.
    return { kind: 'person' };
  }
}
