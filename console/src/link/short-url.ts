// SPDX-License-Identifier: Apache-2.0
// Builds short URLs from the base that the node writes into the page.
import { nodeSettings } from '../state/node-settings.ts';

const configured = nodeSettings.shortUrlBase;

/** A node that listens on all interfaces and has no `links.publicUrl` provides only `:PORT`. */
export const isBaseGuessed: boolean = configured.startsWith(':');
const base = isBaseGuessed ? `http://${location.hostname}${configured}` : configured.replace(/\/+$/, '');

export function shortUrl(code: string): string {
  return `${base}/${code}`;
}

export function withoutScheme(url: string): string {
  return url.replace(/^https?:\/\//, '');
}
