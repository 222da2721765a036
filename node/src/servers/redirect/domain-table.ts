// SPDX-License-Identifier: Apache-2.0
// Finds the domain of a request by its host.
import { defaultDomain, hostsOf } from '@shortlink/common/links/domains.ts';
import type { ClusterMap, Domain } from '../../core/cluster/cluster-map.ts';

/** The domain of the hosts that serve no links. */
export const noDomain: Domain = { name: '', aliases: [] };

export class DomainTable {
  readonly #configuredHosts: readonly string[];
  #byHost: ReadonlyMap<string, Domain> = new Map();
  #default: Domain | undefined;

  /** @param configuredHosts the hosts that the node's options give to the default domain */
  constructor(configuredHosts: readonly string[] = []) {
    this.#configuredHosts = configuredHosts;
  }

  update({
    domains = [],
    retiredHosts = [],
    sharedHosts = [],
  }: Pick<ClusterMap, 'domains' | 'retiredHosts' | 'sharedHosts'>): void {
    const others = domains.filter(({ name }) => name !== defaultDomain);
    const assigned = [
      ...others.flatMap((domain) => hostsOf(domain).map((host) => [host, domain] as const)),
      ...retiredHosts.map(({ host }) => [host, noDomain] as const),
    ];
    this.#default = domains.find(({ name }) => name === defaultDomain);
    const inUse = new Set([...domains.flatMap(hostsOf), ...sharedHosts, ...this.#configuredHosts]);
    // Visitors add `www.` out of habit, and would then open the default domain's link with the same code.
    const unassigned = assigned.map(([host]) => `www.${host}`).filter((host) => !inUse.has(host));
    this.#byHost = new Map([...unassigned.map((host) => [host, noDomain] as const), ...assigned]);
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
