// SPDX-License-Identifier: Apache-2.0
// Codes and filters identify a domain by its original name, but people know it by its current host.
import type { Api } from '@shortlink/client';

let hosts: ReadonlyMap<string, string | undefined> = new Map();

export function setPrimaryHosts(domains: readonly Api.Domain[]): void {
  hosts = new Map(domains.map(({ name, primaryHost }) => [name, primaryHost]));
}

export function primaryHostOf(name: string): string {
  return hosts.get(name) ?? name;
}
