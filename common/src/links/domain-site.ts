// SPDX-License-Identifier: Apache-2.0
// A domain's site is what it serves besides redirects: its visitor pages, and the files that associate it with apps.

export const siteFields = [
  'organization',
  'logo',
  'accentColor',
  'contactUrl',
  'texts',
  'appleAppSiteAssociation',
  'assetLinks',
] as const;
export type SiteField = (typeof siteFields)[number];

/** In a change, an empty string removes a setting. A stored site has no empty strings. */
export type DomainSite = { readonly [Field in SiteField]?: string | undefined };

export const siteLimits = {
  logoMaxLength: 65_536,
  textsMaxLength: 32_768,
  languages: 100,
  /** Apple's limit of 128 KB. */
  associationMaxBytes: 128_000,
  /** The sites of all domains together, as JSON. They are in the cluster map, which is always written whole. */
  totalMaxBytes: 1024 * 1024,
} as const;

/** Returns undefined if no setting remains. */
export function changedSite(site: DomainSite | undefined, changes: DomainSite): DomainSite | undefined {
  const entries = siteFields
    .map((field) => [field, changes[field] ?? site?.[field]] as const)
    .filter(([, value]) => value);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Each function returns what is wrong with a value. The `redirect` options of the same names share these rules. */
export const brandChecks = {
  organization: (text: string): string | undefined =>
    /^\P{Cc}{0,100}$/u.test(text) ? undefined : 'not one line of at most 100 characters',
  contactUrl: (text: string): string | undefined =>
    /^(?:(?:https?:\/\/|mailto:)[!-~]{1,2000})?$/.test(text)
      ? undefined
      : 'not an ASCII http, https or mailto URL, such as mailto:help@example.com',
  logo: (text: string): string | undefined =>
    /^(?:data:image\/(?:png|jpeg|gif|webp|svg\+xml);base64,[\sA-Za-z\d+/=]+)?$/.test(text)
      ? undefined
      : 'not a PNG, JPEG, GIF, WebP or SVG image as a data URL, such as data:image/png;base64,iVBOR…',
  accentColor: (text: string): string | undefined =>
    /^(?:#?(?:[\da-f]{3}){1,2})?$/i.test(text) ? undefined : 'not a hexadecimal color such as "#1d5fd1"',
};
