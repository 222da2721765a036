// SPDX-License-Identifier: Apache-2.0
// Gives each QR code the logo of its own link's domain.
import type { Api } from '@shortlink/client';
import { defaultDomain } from '@shortlink/client/codes.ts';
import { useEffect, useState } from 'preact/hooks';
import { api, hasStatus } from '../state/api.ts';
import { blobOf } from '../ui/data-image.tsx';
import { logoOf } from './qr-image.ts';
import type { QrDesign } from './qr-image.ts';

/** By domain, in the form of `QrDesign.logo`. Domains without a logo are omitted. */
type Logos = ReadonlyMap<string, string>;

/** Returns the design that is drawn for a link. */
export type DesignOf = (link: Api.Link) => QrDesign;

export interface DomainLogos {
  /** Undefined until all are loaded. */
  readonly logos?: Logos;
  readonly error?: unknown;
}

export function domainOf({ domain = defaultDomain }: Api.Link): string {
  return domain;
}

export function usesDomainLogo({ logo, domainLogo }: QrDesign): boolean {
  return logo === '' && domainLogo === true;
}

export function withDomainLogos(design: QrDesign, logos: Logos | undefined): DesignOf {
  return (link) => (usesDomainLogo(design) ? { ...design, logo: logos?.get(domainOf(link)) ?? '' } : design);
}

/** Loads the logos once, because they are large. */
export function useDomainLogos(links: readonly Api.Link[]): DomainLogos {
  const domains = [...new Set(links.map(domainOf))];
  const key = domains.join();
  const [result, setResult] = useState<DomainLogos & { readonly key: string }>();
  useEffect(() => {
    Promise.all(domains.map(loadLogo)).then(
      (entries) => setResult({ key, logos: new Map(entries.flat()) }),
      (error: unknown) => setResult({ key, error }),
    );
  }, [key]);
  return result?.key === key ? result : {};
}

async function loadLogo(domain: string): Promise<readonly (readonly [domain: string, logo: string])[]> {
  const { logo } = await api.getDomainBrand({ domain }).catch((error: unknown): Api.DomainBrand => {
    // A removed domain has no brand.
    if (hasStatus(error, 404)) return {};
    throw error;
  });
  if (logo === undefined) return [];
  const blob = blobOf(logo) ?? new Blob();
  return [[domain, await logoOf(new File([blob], `logo of ${domain}`, { type: blob.type }))]];
}
