// SPDX-License-Identifier: Apache-2.0
// Recognizes the exports of other shorteners by their headings, to say what the file cannot: which restrictions it
// omits, and how the product treated a request.
import type { DateOrder } from '../fields/dates.ts';
import { isHeadingOf, normalizeHeading } from '../model/headings.ts';
import { advised, withoutField } from '../model/messages.ts';
import type { Problem } from '../model/messages.ts';
import type { ReadOptions, SourceRow } from '../model/source.ts';
import { ghostRow } from '../rules/path-matching.ts';
import { dubHeadings, dubRow, isSinkExport, sinkHeadings, sinkRow } from './cards.ts';
import { golinkRow } from './golink.ts';

export interface Product {
  readonly notices: readonly (string | Problem)[];
  readonly forwardsQuery?: boolean;
  /** The HTTP status of its redirects. */
  readonly status?: number;
  readonly dateOrder?: DateOrder;
  /** The most links in a response of an API that has no paging fields. */
  readonly pageSize?: number;
  /** Translates the product's own notation in a row. */
  readonly translate?: (row: SourceRow, options: ReadOptions) => SourceRow;
  /** The normalized headings that only `translate` reads. */
  readonly translatedHeadings?: readonly string[];
}

interface KnownProduct extends Product {
  readonly name: ReadOptions['format'] | 'Short.io' | 'Ghost';
  /** The file has all headings of one of these lists. */
  readonly signatures: readonly string[];
  /** An export with one of these headings includes the restrictions. */
  readonly complete?: RegExp;
  readonly omits?: string;
}

export const caseNotice = (source: string): string =>
  `${source} ignores letter case in paths, but this cluster matches codes exactly, except for lower-case codes on case-insensitive domains`;

const omission = (file: string, restrictions: string, remedy: string): string =>
  `${file} omits ${restrictions}, so links that have them become public; ${remedy}`;
const fromApi = 'import the JSON from its API instead';

const products: readonly KnownProduct[] = [
  {
    name: 'dub',
    signatures: ['shortlink destinationurl', 'shortlink key domain'],
    complete: /^password$/,
    omits: omission("Dub's CSV", 'passwords, expiry, disabling and targeting', fromApi),
    notices: [caseNotice('Dub')],
    translate: dubRow,
    translatedHeadings: dubHeadings,
    pageSize: 100,
    forwardsQuery: true,
  },
  {
    name: 'shlink',
    signatures: [
      'createdat shorturl longurl title tags visits',
      'createdat shortcode shorturl longurl',
      'datecreated shortcode shorturl longurl',
    ],
    complete: /maxvisits$/,
    omits: omission("Shlink's CSV", 'validity dates, visit limits and redirect rules', fromApi),
    notices: [],
    forwardsQuery: true,
  },
  {
    name: 'bitly',
    status: 301,
    signatures: ['bitlink', 'custombitlink', 'customlink'],
    omits: omission("Bitly's CSV", 'expiry and routing rules', 'remove such rows first'),
    notices: [],
    dateOrder: 'mdy',
  },
  {
    name: 'rebrandly',
    signatures: ['slashtag destination', 'id createdat shorturl destination'],
    omits: omission("Rebrandly's export", 'passwords and routing rules', 'remove such rows first'),
    notices: [],
    pageSize: 25,
  },
  {
    name: 'Short.io',
    signatures: ['originalurl secureshorturl', 'originalurl idstring'],
    notices: [],
    forwardsQuery: true,
  },
  { name: 'kutt', signatures: ['address target visitcount'], notices: [] },
  { name: 'Ghost', signatures: ['from to permanent'], notices: [], translate: ghostRow, forwardsQuery: true },
  {
    name: 'yourls',
    status: 301,
    signatures: ['keyword url timestamp ip'],
    omits: omission("YOURLS's table of links", 'the passwords and limits that plugins add', 'remove such rows first'),
    notices: [],
  },
  {
    name: 'golink',
    signatures: [],
    notices: [
      'golink ignores letter case and hyphens in codes, but this cluster ignores only case, on case-insensitive domains such as those in redirect.goLinkDomains',
      {
        text: 'golink appends the rest of a path, as in go/bugs/123, to the destination, so the links do too, except where reported',
        remedies: [withoutField('forwardPath', 'to prevent that')],
      },
    ],
    translate: golinkRow,
    forwardsQuery: true,
  },
];

const sink: Product = { notices: [], translate: sinkRow, translatedHeadings: sinkHeadings };

function knownProductOf(headings: readonly string[], format: ReadOptions['format']): KnownProduct | undefined {
  const names = headings.map(normalizeHeading);
  const matches = (signature: string): boolean => signature.split(' ').every((name) => names.includes(name));
  // Only golink capitalizes these two.
  const named = headings.includes('Short') && headings.includes('Long') ? 'golink' : undefined;
  return (
    products.find(({ name }) => name === format || name === named) ??
    products.find(({ signatures }) => signatures.some(matches))
  );
}

/** People use the same headings as some products, but only an export also has creation dates. */
export function isProductExport(headings: readonly string[], { format }: ReadOptions): boolean {
  const product = knownProductOf(headings, format);
  return product !== undefined && (product.name === format || headings.some((one) => isHeadingOf('createdAt', one)));
}

export function isFromProduct(headings: readonly string[], { format }: ReadOptions): boolean {
  return knownProductOf(headings, format) !== undefined;
}

/** `sample` has the cells of the first rows. */
export function productOf(
  headings: readonly string[],
  { format, forwardQuery }: ReadOptions,
  sample: readonly (readonly string[])[] = [],
): Product {
  const names = headings.map(normalizeHeading);
  const product = knownProductOf(headings, format);
  if (product === undefined) return isSinkExport(headings, sample) ? sink : { notices: [] };
  const { omits, complete, notices } = product;
  const isComplete = omits === undefined || names.some((name) => complete?.test(name));
  const forwards = product.forwardsQuery === true && forwardQuery === undefined && !names.includes('forwardquery');
  const forwarding = advised(
    `the file looks like an export of ${product.name}, which forwards the query, so the links do too`,
    'dropQuery',
    'to prevent that',
  );
  return { ...product, notices: [...(isComplete ? [] : [omits]), ...notices, ...(forwards ? [forwarding] : [])] };
}
