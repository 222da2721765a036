// SPDX-License-Identifier: Apache-2.0
import { hostsOf } from '@shortlink/common/links/domains.ts';
import type { Domain } from '../core/cluster/cluster-map.ts';
import { normalizeHost } from '../services/links/fields/link-codes.ts';

/**
 * The hosts for which `/domainz` lets a proxy request a certificate. The hosts of domains come from this node's copy of
 * the cluster map.
 */
export class ServedHosts {
  readonly #configured: readonly (string | undefined)[];
  #ofDomains: readonly string[] = [];

  constructor({ publicUrl, ownHosts }: { readonly publicUrl: string; readonly ownHosts: readonly string[] }) {
    const hosts = [URL.parse(publicUrl)?.host ?? '', ...ownHosts];
    this.#configured = hosts.map((host) => normalizeHost(host.replace(/:\d+$/, '')));
  }

  update(domains: readonly Domain[] = [], sharedHosts: readonly string[] = []): void {
    this.#ofDomains = [...domains.flatMap(hostsOf), ...sharedHosts];
  }

  has(text: string): boolean {
    const host = normalizeHost(text);
    return host !== undefined && (this.#configured.includes(host) || this.#ofDomains.includes(host));
  }
}
