// SPDX-License-Identifier: Apache-2.0
// Codes and filters identify a domain by its original name, but people know it by its current host.
import { toUnicode } from 'punycode';
import type { Api } from '@shortlink/client';

let hosts: ReadonlyMap<string, string | undefined> = new Map();

export function setPrimaryHosts(domains: readonly Api.Domain[]): void {
  hosts = new Map(domains.map(({ name, primaryHost }) => [name, primaryHost]));
}

/** The reader of a shared report cannot list domains, so the report names their hosts. */
export function addPrimaryHosts(byName: Api.SharedStats['primaryHosts'] = {}): void {
  hosts = new Map([...hosts, ...Object.entries(byName)]);
}

export function primaryHostOf(name: string): string {
  return hosts.get(name) ?? name;
}

/** Returns a domain's host as people write it, such as `bücher.example` for `xn--bcher-kva.example`. */
export function readableHostOf(name: string): string {
  return toUnicode(primaryHostOf(name));
}
