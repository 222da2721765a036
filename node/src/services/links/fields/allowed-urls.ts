// SPDX-License-Identifier: Apache-2.0
// Validates and normalizes destination URLs (`links.schemes`, `links.ownHosts` and the host lists).
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import { aliasUrl, parseLinkUrl } from '@shortlink/common/links/link-aliases.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { describeCharacter } from './describe-character.ts';
import type { HostLists } from './host-lists.ts';
import { isCodePath, normalizeCode } from './link-codes.ts';
import { isUnder } from './own-path.ts';
import type { DoubtfulDestinations } from './own-path.ts';

export interface DestinationPolicy extends DoubtfulDestinations {
  /** Schemes without the colon, in lower case. */
  readonly schemes: ReadonlySet<string>;
  /** This service's hosts, as `host` or `host:port`. A link to one of them could cause a redirect loop. */
  readonly ownHosts: ReadonlySet<string>;
  /**
   * The hosts of the configured domains. Like `ownHosts`, they are rejected as destinations because they could cause a
   * redirect loop.
   */
  readonly domainHosts?: ReadonlySet<string> | undefined;
  readonly hostLists?: HostLists | undefined;
}

export type Destination =
  | { readonly ok: true; readonly url: string }
  /** `reason` completes the sentence "the URL …". */
  | { readonly ok: false; readonly reason: string; readonly isOwnHost?: true };

/**
 * Matches control characters (C0, DEL and C1). URL parsers silently drop or encode them, so the destination would
 * differ from the visible URL.
 */
const controlCharacter = /\p{Cc}/u;
const tooLong = `must be at most ${limits.urlMaxBytes} bytes`;

/** Like `checkUrl` for the field `url` of a link, which can also make it an alias. @throws ServiceError invalid */
export function checkLinkUrl(url: string, policy: DestinationPolicy): string {
  const parsed = parseLinkUrl(url.trimEnd());
  if (parsed.kind === 'alias') {
    const path = normalizeCode(parsed.path);
    if (isCodePath(path)) return aliasUrl(path);
    throw new ServiceError('invalid', 'an alias must name a code on its own domain, as in alias-of:menu', {
      field: 'url',
    });
  }
  try {
    return checkUrl(url, policy);
  } catch (error) {
    const { message, field, reason } = asServiceError(error);
    if (reason !== 'ownHost') throw error;
    const advice = 'to give a link another code, create an alias with the URL alias-of:CODE';
    throw new ServiceError('invalid', `${message}; ${advice}`, { field, reason });
  }
}

/** Returns the normalized URL. @throws ServiceError invalid if it is not an allowed destination */
export function checkUrl(url: string, policy: DestinationPolicy, field = 'url'): string {
  const destination = parseDestination(url, policy);
  const subject = field === 'url' ? 'the URL' : field;
  if (!destination.ok)
    throw new ServiceError('invalid', `${subject} ${destination.reason}`, {
      field,
      reason: destination.isOwnHost && 'ownHost',
    });
  return destination.url;
}

/**
 * Validates and normalizes a destination URL. The WHATWG parser interprets the URL as browsers do. The parser's ASCII
 * output (Punycode host, percent-encoded path) is stored, so that every client reaches the same destination.
 */
export function parseDestination(input: string, policy: DestinationPolicy): Destination {
  if (!fitsUtf8(input, limits.urlMaxBytes)) return rejected(tooLong);
  // A line from a file may come with a byte order mark and a line ending.
  const trimmed = input.trim() === input ? input : input.trimStart().replace(/(?<![ \t\r\n])[ \t\r\n]+$/, '');
  const control = controlCharacter.exec(trimmed)?.[0];
  if (control !== undefined)
    return rejected(`must not contain a control character, but contains ${describeCharacter(control)}`);
  const parsed = URL.parse(trimmed);
  if (parsed === null) return rejected('must be an absolute URL, such as https://example.com/page');
  const scheme = parsed.protocol.slice(0, -1);
  if (!policy.schemes.has(scheme))
    return rejected(
      `has the scheme ${scheme}, which is not allowed; use one of the schemes in links.schemes: ${[...policy.schemes].join(', ')}`,
    );
  if (parsed.username !== '' || parsed.password !== '') return rejected('must not contain a user name or password');
  // The URL parser accepts these typing errors, but no name server does.
  if (scheme.startsWith('http') && /^https?$|[,;]/.test(parsed.hostname))
    return rejected(`has the host "${parsed.hostname}", which cannot exist; check the start of the URL`);
  if (isOwnHost(parsed, policy))
    return { ok: false, reason: `must not point to this service itself (${parsed.host})`, isOwnHost: true };
  if (policy.ownPath?.isRejected === true && isUnder(policy.ownPath, parsed.href))
    return { ok: false, reason: `must not point to this service itself (${policy.ownPath.prefix})`, isOwnHost: true };
  const listed = policy.hostLists?.rejection(parsed.hostname);
  if (listed !== undefined) return rejected(`points to ${listed}`);
  const url = parsed.href;
  return fitsUtf8(encodeSpaces(url), limits.urlMaxBytes)
    ? { ok: true, url }
    : rejected(`${tooLong} after percent-encoding`);
}

/**
 * Encodes a URL for a redirect. The URL parser keeps spaces in URLs without a host, such as `tel:+1 555 0100`, but the
 * `Location` header must not contain any.
 */
export function encodeSpaces(url: string): string {
  return url.includes(' ') ? url.replaceAll(' ', '%20') : url;
}

/** `go.example.com.` is the same host as `go.example.com`. */
function isOwnHost(url: URL, { ownHosts, domainHosts }: DestinationPolicy): boolean {
  if (ownHosts.size === 0 && (domainHosts?.size ?? 0) === 0) return false;
  const hostname = hostNameOf(url.hostname);
  if (domainHosts?.has(hostname) === true) return true;
  const port = url.port === '' ? defaultPort(url.protocol) : url.port;
  return ownHosts.has(hostname) || (port !== undefined && ownHosts.has(`${hostname}:${port}`));
}

function defaultPort(protocol: string): string | undefined {
  if (protocol === 'http:') return '80';
  return protocol === 'https:' ? '443' : undefined;
}

/** Normalizes configured hosts, and keeps their ports. */
export function ownHostSet(hosts: readonly string[]): ReadonlySet<string> {
  return new Set(hosts.map((host) => hostNameOf(host) + (/:\d+$/.exec(host)?.[0] ?? '')));
}

/**
 * Returns the host of `links.publicUrl`. Returns an empty list if the URL has a path, because the host then also serves
 * other content.
 */
export function publicHosts(publicUrl: string): readonly string[] {
  return /^https?:\/\/([^/]+)\/*$/.exec(publicUrl)?.slice(1) ?? [];
}

function rejected(reason: string): Destination {
  return { ok: false, reason };
}
