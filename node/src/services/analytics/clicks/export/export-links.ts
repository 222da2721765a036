// SPDX-License-Identifier: Apache-2.0
// Lists the links of an export in pages. An export covers the same links as the statistics of its selection, so that of
// a creator or of the cluster includes the trash. A cursor belongs to one of three steps:
//
// 1. If a large export of a creator or of the cluster needs only visited links, it follows the click series, and reads
//    the link of each. That is the only step, unless few of those links are selected.
// 2. The selected links are listed, except for those whose series the first step has passed.
// 3. The export of the cluster continues with the series whose links are no longer kept.
import { defined } from '@shortlink/common/assert.ts';
import { compareUtf8, textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import { ownerFilter } from '../../../links/fields/owner-filter.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base64url.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { linkOfSeries, linkSeries, seriesRevision, wasReset } from '../../../shared/link-series.ts';
import type { SeriesLink } from '../../../shared/link-series.ts';
import { withFormerUrls } from '../../click-storage/former-urls.ts';
import type { ClickReader } from '../query/click-reader.ts';
import { invalidCursor, coversAllClicks, isWholeCluster, listLinks } from '../query/link-selection.ts';
import type { ClickOptions, LinkSelector, SelectedLink, SelectionDependencies } from '../query/link-selection.ts';
import type { SeriesPosition } from '../read/list-link-series.ts';

export interface LinksRequest extends SelectionDependencies, Pick<ServiceDependencies, 'random'> {
  readonly reader: ClickReader;
  readonly selector: LinkSelector;
  readonly options: ClickOptions;
  /** If true, pages may omit the links that have never had a visit. */
  readonly omitUnvisited?: boolean | undefined;
}

export interface ExportedLink extends SeriesLink {
  /** Undefined if the link is no longer kept. */
  readonly fields: SelectedLink | undefined;
}

export interface ExportedPage {
  readonly links: readonly ExportedLink[];
  readonly nextCursor: string | undefined;
  readonly complete: boolean;
}

/** The letter with which the cursors of each step begin. In the second step, it is absent if no series was passed. */
const steps = { visited: 'v', listed: 'l', remaining: 's' } as const;
/** The first step ends if this many pages of series do not fill half a page of links. */
const seriesPagesMax = 10;
/** Listing this many links is faster than following the series of all owners. */
const smallExportLinks = 500;

/** @throws ServiceError */
export async function exportedLinks(
  request: LinksRequest,
  cursor: string | undefined,
  limit: number,
): Promise<ExportedPage> {
  const { step, position, rest } = parseCursor(request, cursor);
  if (step === steps.visited) return visitedLinks(request, position, limit);
  if (step === steps.remaining) return remainingLinks(request, position, limit);
  const { selector, options } = request;
  const deleted = coversAllClicks(selector) ? 'also' : undefined;
  const list = async (count: number) =>
    listLinks(request, selector, { limit: count, cursor: rest, deleted, anyOrder: true }, options);
  if (cursor === undefined && followsSeries(request) && (await list(smallExportLinks)).nextCursor !== undefined)
    return visitedLinks(request, position, limit);
  const page = await list(limit);
  const prefix = position.after === '' ? '' : `${cursorOf(steps.listed, position)}.`;
  const next = isWholeCluster(selector, options) ? cursorOf(steps.remaining, { after: position.after }) : undefined;
  return {
    links: page.links.filter((link) => compareUtf8(linkSeries(link), position.after) > 0).map(exported),
    nextCursor: page.nextCursor === undefined ? next : prefix + page.nextCursor,
    complete: page.complete,
  };
}

/** Returns the link that a cursor names, unless the caller's permission may not cover it. @throws ServiceError */
export async function continuedLink(request: LinksRequest, id: SeriesLink): Promise<ExportedLink> {
  const { search, selector, options } = request;
  const candidates =
    (selector.code ?? selector.codes) === undefined
      ? await withFormerUrls(
          request.shards,
          [...(await search.byCodes([id.code], options)).values()],
          linearizable(options),
        )
      : (await listLinks(request, selector, { limit: Infinity, cursor: undefined }, options)).links;
  const fields = candidates.find(
    ({ code, createRevision }) => code === id.code && createRevision === id.createRevision,
  );
  if (fields === undefined && !isWholeCluster(selector, options)) throw invalidCursor();
  return { ...id, resetRevision: fields?.resetRevision, fields };
}

function followsSeries({ selector, omitUnvisited }: LinksRequest): boolean {
  return omitUnvisited === true && coversAllClicks({ ...selector, currentLinks: false });
}

/** A cursor names only a selected link, because the caller may not be allowed to know the codes of others. */
async function visitedLinks(request: LinksRequest, start: SeriesPosition, limit: number): Promise<ExportedPage> {
  const { reader, shards, options } = request;
  if (!followsSeries(request)) throw invalidCursor();
  const isSelected = selectionTest(request);
  const found: ExportedLink[] = [];
  let step: string | undefined = steps.listed;
  for (let pages = 0, { after } = start; step === steps.listed && pages < seriesPagesMax; pages++) {
    const { series, isLast } = await reader.linkSeries({ ...start, after }, { deadlineMs: options.deadlineMs });
    found.push(...(await linksOfSeries(request, series)).filter(isSelected));
    after = series.at(-1) ?? after;
    if (isLast && found.length <= limit) step = undefined;
    else if (series.length === 0 || found.length >= limit / 2) step = steps.visited;
  }
  const taken = found.slice(0, limit);
  const kept = taken.flatMap(({ fields }) => fields ?? []);
  const withUrls = await withFormerUrls(shards, kept, linearizable(options));
  const bySeries = new Map(withUrls.map((link) => [linkSeries(link), link]));
  const links = taken.map((link) => ({ ...link, fields: bySeries.get(linkSeries(link)) }));
  const after = links.map(linkSeries).at(-1) ?? start.after;
  return { links, nextCursor: step && cursorOf(step, { ...start, after }), complete: true };
}

function selectionTest({ selector, options }: LinksRequest): (link: ExportedLink) => boolean {
  const creatorId = ownerFilter(selector.creatorId, options);
  const hasTrash = coversAllClicks(selector);
  const isWhole = isWholeCluster(selector, options);
  return ({ fields }) =>
    fields === undefined
      ? isWhole
      : (creatorId ?? fields.creatorId) === fields.creatorId && (hasTrash || fields.status !== 'deleted');
}

async function remainingLinks(request: LinksRequest, position: SeriesPosition, limit: number): Promise<ExportedPage> {
  const { reader, selector, options } = request;
  if (!isWholeCluster(selector, options)) throw invalidCursor();
  const { series, isLast } = await reader.linkSeries(position, { deadlineMs: options.deadlineMs });
  const found = (await linksOfSeries(request, series)).filter(({ fields }) => fields === undefined);
  const links = found.slice(0, limit);
  const isCut = found.length > limit;
  const after = (isCut ? links.map(linkSeries) : series).at(-1) ?? position.after;
  const nextCursor = isLast && !isCut ? undefined : cursorOf(steps.remaining, { ...position, after });
  return { links, nextCursor, complete: true };
}

/** Omits the series that a reset has replaced. A link that is hidden from the caller has no fields. */
async function linksOfSeries({ search, options }: LinksRequest, series: readonly string[]): Promise<ExportedLink[]> {
  const ids = series.map((one) => defined(linkOfSeries(one), 'the link of a series'));
  const kept = await search.byCodes([...new Set(ids.map(({ code }) => code))], options);
  return ids.flatMap((id) => {
    const link = kept.get(id.code);
    if (link !== undefined && wasReset(link, id.createRevision)) return [];
    return link !== undefined && seriesRevision(link) === id.createRevision
      ? exported(link)
      : { ...id, fields: undefined };
  });
}

function exported(link: SelectedLink): ExportedLink {
  return { code: link.code, createRevision: link.createRevision, resetRevision: link.resetRevision, fields: link };
}

function cursorOf(step: string, { listing, after }: Partial<SeriesPosition> & Pick<SeriesPosition, 'after'>): string {
  return `${step}${listing ?? ''}.${toBase64Url(utf8(after))}`;
}

/** `rest` is the cursor of the list of links. */
function parseCursor({ random }: LinksRequest, cursor: string | undefined) {
  const own = cursor !== undefined && /^[a-z]/.test(cursor) ? cursor : `${steps.listed}..${cursor ?? ''}`;
  const [, step, listing, encoded, rest] = /^([lsv])(\d{0,10})\.([\w-]{0,1024})(?:\.(.*))?$/.exec(own) ?? [];
  const bytes = encoded === undefined ? undefined : fromBase64Url(encoded);
  const after = bytes && textOrUndefined(bytes);
  if (after === undefined || (after !== '' && linkOfSeries(after) === undefined)) throw invalidCursor();
  const position = { listing: listing ? Number(listing) : random.int(2 ** 31), after };
  return { step, position, rest: rest || undefined };
}
