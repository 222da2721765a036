// SPDX-License-Identifier: Apache-2.0
// Builds short URLs from the base that the node writes into the page.
import type { Api } from '@shortlink/client';
import { hostNameOf, joinCode, percentDecoded, splitCode } from '@shortlink/client/codes.ts';
import { nodeSettings } from '../state/node-settings.ts';

const configured = nodeSettings.shortUrlBase;

/** A node that listens on all interfaces and has no `links.publicUrl` provides only `:PORT`. */
const isBaseGuessed = configured.startsWith(':');
const base = isBaseGuessed ? `http://${location.hostname}${configured}` : configured.replace(/\/+$/, '');

/** An additional domain is assumed to be served by HTTPS on the standard port. */
export function shortUrl(code: string): string {
  const { path, domain } = splitCode(code);
  return `${domain === undefined ? base : `https://${domain}`}/${path}`;
}

export const defaultHost: string = withoutScheme(base);
export const loopbackHost = /^(?:(?:.+\.)?localhost|127(?:\.\d+){3}|\[::1\])$/;
export const isLoopback: boolean = loopbackHost.test(hostNameOf(base));
export const hasPublicBase: boolean = !isLoopback && !isBaseGuessed;

/** Says why visitors may be unable to open the short URL of this code, if there is a reason. */
export function addressWarning(code: string): string | undefined {
  if (splitCode(code).domain !== undefined) return undefined;
  const advice = 'an administrator must set links.publicUrl.';
  if (isLoopback) return `This address works only on the server itself. Before you share it, ${advice}`;
  return isBaseGuessed ? `This address is a guess. If visitors use a different one, ${advice}` : undefined;
}

/** Returns the code of a short URL of a known domain, and any other text without its scheme. */
export function codeOfShortUrl(text: string, domains: readonly Api.Domain[]): string {
  const bare = withoutScheme(text);
  const [host = '', ...segments] = bare.split('/');
  const domain = domains.find(({ name, aliases }) => [name, ...aliases].includes(host));
  const code = domain && segments.length > 0 ? joinCode(segments.join('/'), domain.name) : undefined;
  return percentDecoded(code ?? bare.replace(withoutScheme(shortUrl('')), ''));
}

export function withoutScheme(url: string): string {
  return url.replace(/^https?:\/\//, '');
}
