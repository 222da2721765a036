// SPDX-License-Identifier: Apache-2.0
// Decides whether a table is a campaign sheet or the export of a shortener, before any column is read. The two give the
// same headings different meanings: "Source" and "Keyword" name the link in an export, but describe its visitors in a
// campaign sheet, and a second URL is the short URL in one and the tagged destination in the other.
import { partsOf } from '@shortlink/client/url-parameters.ts';
import { hasUtm, isVagueName, utmFieldOf, utmFields } from '../fields/campaigns.ts';
import { isAddress, isName, isPath } from '../model/cells.ts';
import { fields, isHeadingOf } from '../model/headings.ts';
import type { Field } from '../model/headings.ts';
import { columnsOf } from './columns.ts';
import type { Choices, Mapping } from './columns.ts';
import type { Sample } from './sample.ts';

/** Two columns with the same pages, of which one has further parameters. */
export interface TaggedPair {
  readonly plain: number;
  readonly tagged: number;
}

export interface TableKind {
  readonly isCampaign: boolean;
  readonly pair?: TaggedPair | undefined;
}

const urlColumnsMax = 10;

/** A table with all of these lists existing links, whose source and campaign need not be part of their destinations. */
const exportFields = ['shortUrl', 'createdAt', 'clicks'] as const;

export function kindOf(sample: Sample, { chosen, ignored, isProductExport = false }: Choices): TableKind {
  const names = sample.names.map((name, i) => (ignored.includes(i) ? '' : name));
  if (isRedirectList(sample, names, chosen) || (isProductExport && !names.includes('medium')))
    return { isCampaign: false };
  const explicit = [...names.keys()].filter((i) => utmFields.some((field) => isHeadingOf(field, names[i] ?? '')));
  const words = new Set(names.filter((name) => /^(?:source|medium|campaign(?:name)?)$/.test(name)).map(utmFieldOf));
  const hasOtherSign =
    explicit.length > 0 || names.includes('keyword') || utmFields.some((field) => (chosen[field] ?? -1) >= 0);
  const has = (field: Field): boolean => names.some((name) => isHeadingOf(field, name) && !isVagueName(name));
  const listsExistingLinks = exportFields.every(has) && !names.includes('medium');
  const hasUtmWords = hasOtherSign ? words.size > 0 : words.size > 1 && !listsExistingLinks;
  const hasUtmColumns = hasUtmWords || explicit.some((i) => sample.values(i).length > 0);
  const pair = taggedPairIn(sample);
  const isTagged =
    pair !== undefined && (sample.most(pair.tagged, hasUtm) || !names.some((name) => isHeadingOf('code', name)));
  return hasUtmColumns || isTagged ? { isCampaign: true, pair } : { isCampaign: false };
}

const trafficSource =
  /^(?:google|bing|facebook|fb|instagram|ig|linkedin|twitter|x|tiktok|youtube|reddit|newsletter|e?-?mail|ads|print|flyer|poster|qr)(?:$|[_.-])/i;

/**
 * Returns the column of codes if the table has the form of a list of links: distinct codes precede their destinations,
 * and no column is certain to hold UTM values. A campaign sheet repeats its pages, or names well-known sources.
 */
export function leadingCodesOf(sample: Sample, choices: Choices): number | undefined {
  const { mapping } = columnsOf(sample.headings, choices);
  const { code, url } = mapping;
  if (code === undefined || url === undefined || code > url) return undefined;
  if (sample.names.includes('medium') || utmFields.some((field) => field in mapping)) return undefined;
  const codes = sample.values(code);
  // A few bad or repeated rows are reported individually.
  const areCodes = new Set(codes.filter((text) => isName(text) && !isAddress(text))).size > codes.length * 0.8;
  const hasOwnPages = new Set(sample.values(url)).size * 2 > codes.length;
  const namesSources = sample.name(code) === 'source' && sample.most(code, (text) => trafficSource.test(text));
  return areCodes && hasOwnPages && !namesSources ? code : undefined;
}

function isRedirectList(sample: Sample, names: readonly string[], chosen: Mapping): boolean {
  const source = names.indexOf('source');
  const has = (field: Field): boolean => names.some((name) => isHeadingOf(field, name));
  // Beside a medium, an address such as reddit.com/r/tea says where the visitors come from.
  const hasMedium = names.includes('medium') || has('utmMedium');
  const isReferrer = chosen.utmSource === source || (hasMedium && !has('utmSource') && !sample.most(source, isPath));
  if (source !== -1 && isReferrer) return false;
  const isOldAddress = (text: string): boolean => isPath(text) || (isAddress(text) && text.includes('/'));
  return [source, names.indexOf('from')].some((index) => sample.most(index, isOldAddress));
}

function taggedPairIn(sample: Sample): TaggedPair | undefined {
  // A title or the destination for a device can also repeat the page.
  const isOther = (name = ''): boolean => !isHeadingOf('url', name) && fields.some((field) => isHeadingOf(field, name));
  const columns = [...sample.names.keys()]
    .filter((i) => sample.most(i, isAddress) && !isOther(sample.names[i]))
    .slice(0, urlColumnsMax);
  const pageOf = (url: string): string =>
    `${partsOf(url).path.replaceAll(/^(?:https?:\/\/)?(?:www\.)?|\/$/gi, '')}/`.toLowerCase();
  const extendsUrl = (tagged: string, plain: string): boolean =>
    pageOf(tagged).startsWith(pageOf(plain)) && partsOf(tagged).pairs.length > partsOf(plain).pairs.length;
  const isPair = ({ plain, tagged }: TaggedPair): boolean => {
    const filled = sample.rows.filter((cells) => cells[plain] && cells[tagged]);
    return filled.filter((cells) => extendsUrl(cells[tagged] ?? '', cells[plain] ?? '')).length * 2 > filled.length;
  };
  return columns.flatMap((plain) => columns.map((tagged) => ({ plain, tagged }))).find(isPair);
}
