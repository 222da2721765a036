// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { api } from './api.ts';
import { useQuery } from './use-query.ts';

/** Returns the domains, starting with the default one; none until they are loaded. */
export function useDomains(): readonly Api.Domain[] {
  return useQuery('domains', async (options) => api.listDomains({}, options)).data?.domains ?? [];
}
