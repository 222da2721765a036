// SPDX-License-Identifier: Apache-2.0
// Finds the domain of a request by its host.
import { defaultDomain, hostsOf } from '@shortlink/common/links/domains.ts';
import type { Domain, RetiredHost } from '../../core/cluster/cluster-map.ts';

/** The domain of all retired hosts, which has no links. */
export const removedDomain: Domain = { name: '', aliases: [] };

export class DomainTable {
  #byHost: ReadonlyMap<string, Domain> = new Map();
  #default: Domain | undefined;

  update(domains: readonly Domain[] = [], retiredHosts: readonly RetiredHost[] = []): void {
    const others = domains.filter(({ name }) => name !== defaultDomain);
    this.#byHost = new Map([
      ...others.flatMap((domain) => hostsOf(domain).map((host) => [host, domain] as const)),
      ...retiredHosts.map(({ host }) => [host, removedDomain] as const),
    ]);
    this.#default = domains.find(({ name }) => name === defaultDomain);
  }

  /**
   * Returns the domain of the host name in the given byte range, ignoring the port. Other hosts belong to the default
   * domain; the result for them is undefined if the default domain has no settings.
   */
  find(bytes: Buffer, start: number, end: number): Domain | undefined {
    if (this.#byHost.size === 0) return this.#default;
    const text = bytes.toString('latin1', start, end).trim().toLowerCase();
    return this.#byHost.get(text) ?? this.#byHost.get(text.replace(/\.?(?::\d*)?$/, '')) ?? this.#default;
  }

  /** Finds the domain of a request that the parser has rejected. */
  findInHead(head: string): Domain | undefined {
    const host = Buffer.from(/\r\nhost:([^\r]{0,256})/i.exec(head)?.[1] ?? '', 'latin1');
    return this.find(host, 0, host.length);
  }
}
