// SPDX-License-Identifier: Apache-2.0
// Reads one line of a blocklist. Each line is recognized by itself, so a file may join feeds of different formats.
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import type { HostEntry } from './host-table.ts';

/** Comments, and the headers of Adblock lists, response policy zones and Unbound configurations. */
const withoutHosts = /^(?:$|[#!;]|\/\/|\[adblock|\$(?:ttl|origin)\s|server:$|(?:\S+\s+){0,3}(?:soa|ns)\s)/i;
/** A comment must follow white space, because `example.com##.banner` is an Adblock rule that blocks no host. */
const trailingComment = /\s[#;].*/s;
const hostsFileAddress = /^(?:\d{1,3}(?:\.\d{1,3}){3}|[\da-f]*:[\da-f:]*(?:%\w+)?)\s+/i;
/** The names that a hosts file has for the machine itself. */
const localName = /^(?:local(?:host(?:\.localdomain)?)?|broadcasthost|ip6-[a-z]+|0\.0\.0\.0)$/i;

/** The first group of each pattern is the host. */
const forms: readonly { readonly pattern: RegExp; readonly hasSubdomains: boolean }[] = [
  { pattern: /^([^\s/|]+)$/, hasSubdomains: false },
  // Adblock. Its other options restrict a rule to embedded content.
  { pattern: /^\|\|([^\s/^]+)\^(?:\$(?:(?:all|doc|document|important)(?:,|$))+)?$/, hasSubdomains: true },
  // dnsmasq, unless the line names a server to forward to.
  { pattern: /^(?:address=(?=\/[^/]+\/[^/]*$)|(?:local|server)=(?=\/[^/]+\/$))\/([^/]+)/, hasSubdomains: true },
  // Unbound.
  {
    pattern: /^local-zone:\s*"?([^\s"]+)"?\s+(?:always_(?:nxdomain|null|refuse)|deny|refuse|static)$/,
    hasSubdomains: true,
  },
  // A response policy zone.
  { pattern: /^(\S+)\s+(?:\d+\s+)?(?:in\s+)?cname\s+\*?\.$/i, hasSubdomains: false },
  // A URL with a path does not name a host: other paths of a file sharing service are harmless.
  { pattern: /^https?:\/\/([^\s/?#]+)\/?$/i, hasSubdomains: false },
];

const hostText = /^(?:[\p{L}\p{M}\p{N}_.-]+|\[[\da-f:.]+\])(?::\d+)?$/iu;
const canonicalHost = /^(?:(?:[\w-]+\.)+[a-z][a-z\d-]+|\d{1,3}(?:\.\d{1,3}){3}|\[[\da-f:]+\])$/;
const hostMaxLength = 253;

/** Returns the entries of a line, which may be none, or undefined if the line has no known format. */
export function entriesOfLine(text: string): readonly HostEntry[] | undefined {
  const line = text.replace(trailingComment, '').trim();
  if (withoutHosts.test(line)) return [];
  const address = hostsFileAddress.exec(line)?.[0];
  if (address !== undefined) {
    const names = line.slice(address.length).split(/\s+/);
    const entries = names.filter((name) => !localName.test(name)).map((name) => entryOf(name, false));
    return entries.every((entry) => entry !== undefined) ? entries : undefined;
  }
  for (const { pattern, hasSubdomains } of forms) {
    const name = pattern.exec(line)?.[1];
    if (name === undefined) continue;
    const entry = entryOf(name, hasSubdomains);
    return entry && [entry];
  }
  return undefined;
}

/** In feeds, `*.example.com` and `.example.com` stand for that host and its subdomains. */
function entryOf(text: string, hasSubdomains: boolean): HostEntry | undefined {
  const name = text.replace(/^\*?\./, '');
  const bracketed = /^[\da-f]*:[\da-f]*:[\da-f:.]*$/i.test(name) ? `[${name}]` : name;
  // The URL parser would take a number such as 404 for an IPv4 address.
  if (!hostText.test(bracketed) || /^\d+(?:\.\d+){0,2}$/.test(name)) return undefined;
  const host = hostNameOf(bracketed);
  if (host.length > hostMaxLength || !canonicalHost.test(host)) return undefined;
  return { host, hasSubdomains: hasSubdomains || name !== text };
}
