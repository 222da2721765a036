// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { setPrimaryHosts } from '../text/primary-hosts.ts';
import { api } from './api.ts';
import { Store, useStore } from './store.ts';
import { useQuery } from './use-query.ts';
import { canReadAll } from './workspace.ts';

export const domainList = new Store<Api.DomainList>({ domains: [] });
domainList.subscribe(({ domains }) => setPrimaryHosts(domains));

/** Keeps `domainList` up to date, and also reloads it when `key` changes. */
export function useDomainUpdates(key: string): void {
  useStore(domainList);
  useQuery(key, async (options) => domainList.set(await api.listDomains({}, options)));
}

/** Returns the domains that the user may see, starting with the default one; none until they are loaded. */
export function useDomains(): readonly Api.Domain[] {
  return useStore(domainList).domains;
}

/** The links of a removed domain are kept, but no host serves them. A member's list omits domains that still exist. */
export function isDomainRemoved({ domain }: Api.Link, domains: readonly Api.Domain[]): boolean {
  return domain !== undefined && canReadAll() && domains.length > 0 && !domains.some(({ name }) => name === domain);
}
