// SPDX-License-Identifier: Apache-2.0
// Builds short URLs from the list of domains, or until that is loaded, from the base that the node writes into the page.
import { toUnicode } from 'punycode';
import type { Api } from '@shortlink/client';
import { codeOfShortUrl, defaultDomain, hostNameOf, splitCode } from '@shortlink/client/codes.ts';
import { domainList } from '../state/domains.ts';
import { nodeSettings } from '../state/node-settings.ts';
import { primaryHostOf } from '../text/primary-hosts.ts';

export const loopbackHost = /^(?:(?:.+\.)?localhost|127(?:\.\d+){3}|\[::1\])$/;

function reportedBase(): string {
  return domainList.value.defaultUrl ?? nodeSettings.shortUrlBase;
}

/** A node that listens on all interfaces and has no `links.publicUrl` provides only `:PORT`. */
function isBaseGuessed(): boolean {
  return reportedBase().startsWith(':');
}

/** An additional domain is assumed to be served by HTTPS on the standard port. */
function baseOf(domain = defaultDomain): string {
  if (domain !== defaultDomain) return `https://${primaryHostOf(domain)}`;
  return isBaseGuessed() ? `http://${location.hostname}${reportedBase()}` : reportedBase().replace(/\/+$/, '');
}

export function shortUrl(code: string): string {
  const { path, domain } = splitCode(code);
  return `${baseOf(domain)}/${path}`;
}

/** Returns what precedes the codes in a domain's short URLs, without the scheme. */
export function asciiHost(domain: string = defaultDomain): string {
  return withoutScheme(baseOf(domain));
}

/** Returns the same as people write it. */
export function shownHost(domain: string = defaultDomain): string {
  return toUnicode(asciiHost(domain));
}

export function isLoopback(): boolean {
  return loopbackHost.test(hostNameOf(baseOf()));
}

export function hasPublicBase(): boolean {
  return !isLoopback() && !isBaseGuessed();
}

/** Says why visitors may be unable to open the short URL of this code, if there is a reason. */
export function addressWarning(code: string): string | undefined {
  if (splitCode(code).domain !== undefined) return undefined;
  const advice = 'an administrator must set links.publicUrl.';
  if (isLoopback()) return `This address works only on the server itself. Before you share it, ${advice}`;
  return isBaseGuessed() ? `This address is a guess. If visitors use a different one, ${advice}` : undefined;
}

/** Returns the code of a pasted short URL. Unlike the node, the page also knows a guessed base. */
export function pastedCode(text: string, domains: readonly Api.Domain[]): string | undefined {
  return codeOfShortUrl(text, { ...domainList.value, domains, publicUrl: baseOf() });
}

export function withoutScheme(url: string): string {
  return url.replace(/^https?:\/\//, '');
}

/** `?qr` makes a visit count as a scan. Scanners disagree about the encoding of bytes beyond ASCII. */
export function scannedUrl(code: string): string {
  return `${shortUrl(code).replaceAll(/\P{ASCII}+/gu, encodeURIComponent)}?qr`;
}
