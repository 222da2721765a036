// SPDX-License-Identifier: Apache-2.0
import { hostsOf } from '@shortlink/common/links/domains.ts';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import type { Domain } from '../core/cluster/cluster-map.ts';
import { normalizeHost } from '../services/links/fields/link-codes.ts';

export interface HostOptions {
  readonly publicUrl: string;
  readonly ownHosts: readonly string[];
}

/** Returns the hosts that a node's options give to the default domain. */
export function configuredHosts({ publicUrl, ownHosts }: HostOptions): readonly string[] {
  return [publicUrl, ...ownHosts].map(hostNameOf);
}

/**
 * The hosts for which `/domainz` lets a proxy request a certificate. The hosts of domains come from this node's copy of
 * the cluster map.
 */
export class ServedHosts {
  readonly #configured: readonly string[];
  #ofDomains: ReadonlySet<string> = new Set();

  constructor(options: HostOptions) {
    this.#configured = configuredHosts(options);
  }

  update(domains: readonly Domain[] = [], sharedHosts: readonly string[] = []): void {
    this.#ofDomains = new Set([...domains.flatMap(hostsOf), ...sharedHosts]);
  }

  has(text: string): boolean {
    const host = normalizeHost(text);
    return host !== undefined && (this.#configured.includes(host) || this.#ofDomains.has(host));
  }
}
