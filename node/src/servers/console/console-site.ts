// SPDX-License-Identifier: Apache-2.0
// Serves the static files of the web console at /console/.
import { hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { extname } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { checkedHostPort, isWildcard } from '@shortlink/common/config/host-port.ts';
import type { ConsoleBundle } from './console-bundle.ts';

export interface ConsoleResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly bytes?: Uint8Array;
}

/** These settings are embedded in the HTML page, which is served without authentication. */
interface ConsoleSettings {
  readonly shortUrlBase: string;
  readonly historyDays: number;
  readonly redirectMaxAgeSeconds: number;
  readonly fetchesTitles: boolean;
  readonly hasCountryDatabase: boolean;
  readonly goLinkDomains: readonly string[];
}

interface Asset {
  readonly etag: string;
  readonly plain: Uint8Array;
  readonly gzipped: Uint8Array;
}

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
  '.webmanifest': 'application/manifest+json',
};

/** The bundle has these files in Base64. */
const binaryTypes: Readonly<Record<string, string>> = { '.woff2': 'font/woff2', '.png': 'image/png' };

const assetHeaders = {
  'content-security-policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "font-src 'self'",
    "manifest-src 'self'",
    // An SVG logo for a QR code can be decoded only as an image, in which it runs no script and loads nothing.
    "img-src 'self' blob:",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    // No Trusted Types policy is allowed, so the browser throws on every attempt to parse a string as markup.
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join('; '),
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  // Browsers must revalidate the files, because the file names contain no content hash. With hashed names, nodes on
  // another release would respond 404 during a rolling upgrade.
  'cache-control': 'private, no-cache',
  vary: 'accept-encoding',
};

export function isConsolePath(path: string): boolean {
  return path === '/console' || path.startsWith('/console/');
}

/** Whether a browser has opened the bare host. Other clients get the API's 404 there. */
export function isRootVisit(path: string, { method, headers }: Pick<IncomingMessage, 'method' | 'headers'>): boolean {
  return path === '/' && method === 'GET' && headers.accept?.includes('text/html') === true;
}

/** For a wildcard address, returns only `:PORT`; the page adds the host that the browser used. */
export function shortUrlBase(publicUrl: string, redirectAddress: string): string {
  if (publicUrl !== '') return publicUrl;
  const { host, port } = checkedHostPort(redirectAddress);
  return isWildcard(host) ? `:${port}` : `http://${redirectAddress}`;
}

/** Loads the files on the first request, so the console adds nothing to node startup, and again if a setting changes. */
export class ConsoleSite {
  readonly #loadBundle: () => Promise<ConsoleBundle>;
  readonly #settings: () => ConsoleSettings;
  #loadedSettings = '';
  #assets: Promise<ReadonlyMap<string, Asset>> | undefined;

  constructor(loadBundle: () => Promise<ConsoleBundle>, settings: () => ConsoleSettings) {
    this.#loadBundle = loadBundle;
    this.#settings = settings;
  }

  /** Returns undefined if there is no such file. */
  async respond(
    path: string,
    request: Pick<IncomingMessage, 'method' | 'headers'>,
  ): Promise<ConsoleResponse | undefined> {
    if (request.method !== 'GET' && request.method !== 'HEAD') return { status: 405, headers: { allow: 'GET, HEAD' } };
    // Use a relative location, so that the redirect preserves any path prefix added by a proxy.
    if (path === '/console') return { status: 308, headers: { location: 'console/' } };
    const settings = JSON.stringify(this.#settings());
    if (settings !== this.#loadedSettings) this.#assets = undefined;
    this.#loadedSettings = settings;
    this.#assets ??= this.#load(settings).catch((error: unknown) => {
      this.#assets = undefined;
      throw error;
    });
    const name = path.slice('/console/'.length) || 'index.html';
    const asset = (await this.#assets).get(name);
    if (asset === undefined) return undefined;
    const type = binaryTypes[extname(name)] ?? `${contentTypes[extname(name)] ?? 'text/plain'}; charset=utf-8`;
    const headers = { ...assetHeaders, etag: `W/${asset.etag}`, 'content-type': type };
    if (request.headers['if-none-match']?.includes(asset.etag) === true) return { status: 304, headers };
    return /\bgzip\b(?!\s*;\s*q=0(?![.\d]*[1-9]))/i.test(request.headers['accept-encoding'] ?? '')
      ? { status: 200, headers: { ...headers, 'content-encoding': 'gzip' }, bytes: asset.gzipped }
      : { status: 200, headers, bytes: asset.plain };
  }

  async #load(settings: string): Promise<ReadonlyMap<string, Asset>> {
    const assets = new Map<string, Asset>();
    for (const [name, text] of Object.entries(await this.#loadBundle())) {
      const plain =
        extname(name) in binaryTypes
          ? Buffer.from(text, 'base64')
          : Buffer.from(text.replace('%SETTINGS%', encodeURIComponent(settings)));
      assets.set(name, {
        plain,
        gzipped: await promisify(gzip)(plain),
        etag: `"${hash('sha256', plain, 'base64url')}"`,
      });
    }
    return assets;
  }
}
