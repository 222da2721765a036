// SPDX-License-Identifier: Apache-2.0
// The design of QR codes: the shared one, unless the user has changed it in this browser.
import { useState } from 'preact/hooks';
import { api } from '../state/api.ts';
import { recall, remember } from '../state/storage.ts';
import { Store, useStore } from '../state/store.ts';
import { refreshQueries, useQuery } from '../state/use-query.ts';
import { usesDomainLogo } from './domain-logos.ts';
import { plainDesign, sharedLogoOf } from './qr-image.ts';
import type { QrDesign } from './qr-image.ts';

export interface DesignState {
  readonly design: QrDesign;
  /** True until the shared design is known, if it is the one to use. */
  readonly isLoading: boolean;
  /** True if the shared design is the one to use, but could not be loaded. */
  readonly isUnknown: boolean;
  /** Whether this browser has a design of its own. */
  readonly isOwn: boolean;
  /** Set if a design is shared. `team` is undefined if everyone shares it. */
  readonly shared: { readonly team?: string | undefined } | undefined;
  readonly change: (changes: Partial<QrDesign>) => void;
  readonly reset: () => void;
  readonly share: () => Promise<void>;
}

const own = new Store(JSON.parse(recall('qr') || 'null') as Partial<QrDesign> | null);
own.subscribe((design) => remember('qr', JSON.stringify(design)));

export function useDesign(): DesignState {
  const changed = useStore(own);
  const { data: polled, isLoading, error } = useQuery('qr', async (options) => api.getQrDesign({}, options));
  // Sharing returns before the next poll, and a download meanwhile must not get the previous design.
  const [saved, setSaved] = useState<{ before: typeof polled; after: typeof polled }>();
  const data = saved !== undefined && saved.before === polled ? saved.after : polled;
  const design = { ...plainDesign, ...(changed ?? data?.design ?? { domainLogo: true }) };
  return {
    design,
    isLoading: isLoading && changed === null,
    isUnknown: changed === null && data === undefined && error !== undefined,
    isOwn: changed !== null,
    shared: data?.design && data,
    change: (changes) => own.set({ ...design, ...own.value, ...changes }),
    reset: () => own.set(null),
    share: async () => {
      const logo = await sharedLogoOf(design.logo);
      await api.setQrDesign({ body: { ...design, logo, domainLogo: usesDomainLogo(design) || undefined } });
      setSaved({ before: polled, after: await api.getQrDesign() });
      if (own.value === changed) own.set(null);
      refreshQueries();
    },
  };
}
