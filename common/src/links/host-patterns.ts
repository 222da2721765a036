// SPDX-License-Identifier: Apache-2.0
// Matches hosts against patterns: `example.com` matches only that host, and `*.example.com` its subdomains.
import { hostNameOf } from './host-names.ts';

/** The patterns and the host must be in canonical form. */
export function matchesPattern(patterns: ReadonlySet<string>, host: string): boolean {
  for (let dot = host.indexOf('.'); dot !== -1; dot = host.indexOf('.', dot + 1))
    if (patterns.has(`*${host.slice(dot)}`)) return true;
  return patterns.has(host);
}

export function canonicalPattern(pattern: string): string {
  return pattern.startsWith('*.') ? `*.${hostNameOf(pattern.slice(2))}` : hostNameOf(pattern);
}
