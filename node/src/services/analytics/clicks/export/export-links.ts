// SPDX-License-Identifier: Apache-2.0
// Lists the links of an export in pages. An export covers the same links as the statistics of its selection, so that of
// a creator or of the cluster includes the trash. That of the cluster then continues with the remaining series, whose
// links are no longer kept.
import { textOrUndefined, utf8 } from '@shortlink/common/bytes.ts';
import { fromBase64Url, toBase64Url } from '../../../shared/base64url.ts';
import { linearizable } from '../../../shared/dependencies.ts';
import { linkOfSeries, seriesRevision, wasReset } from '../../../shared/link-series.ts';
import type { SeriesLink } from '../../../shared/link-series.ts';
import { withFormerUrls } from '../../click-storage/former-urls.ts';
import type { ClickReader } from '../query/click-reader.ts';
import { invalidCursor, coversAllClicks, isWholeCluster, listLinks } from '../query/link-selection.ts';
import type { ClickOptions, LinkSelector, SelectedLink, SelectionDependencies } from '../query/link-selection.ts';
import type { SeriesPosition } from '../read/list-link-series.ts';

export interface LinksRequest extends SelectionDependencies {
  readonly reader: ClickReader;
  readonly selector: LinkSelector;
  readonly options: ClickOptions;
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

/** @throws ServiceError */
export async function exportedLinks(
  request: LinksRequest,
  cursor: string | undefined,
  limit: number,
): Promise<ExportedPage> {
  const { selector, options } = request;
  if (cursor?.startsWith('s') === true) return remainingLinks(request, positionOf(cursor), limit);
  const deleted = coversAllClicks(selector) ? 'also' : undefined;
  const page = await listLinks(request, selector, { limit, cursor, deleted, anyOrder: true }, options);
  const next = isWholeCluster(selector, options) ? cursorOf({ partition: undefined, after: '' }) : undefined;
  return { ...page, links: page.links.map(exported), nextCursor: page.nextCursor ?? next };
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

async function remainingLinks(request: LinksRequest, position: SeriesPosition, limit: number): Promise<ExportedPage> {
  const { reader, search, selector, options } = request;
  if (!isWholeCluster(selector, options)) throw invalidCursor();
  const { series, next } = await reader.linkSeries({ ...position, limit }, { deadlineMs: options.deadlineMs });
  const ids = series.flatMap((one) => linkOfSeries(one) ?? []);
  const kept = await search.byCodes([...new Set(ids.map(({ code }) => code))], options);
  const links = ids.flatMap((id) => {
    const link = kept.get(id.code);
    if (link !== undefined && wasReset(link, id.createRevision)) return [];
    return link === undefined || seriesRevision(link) !== id.createRevision ? [{ ...id, fields: undefined }] : [];
  });
  return { links, nextCursor: next && cursorOf(next), complete: true };
}

function exported(link: SelectedLink): ExportedLink {
  return { code: link.code, createRevision: link.createRevision, resetRevision: link.resetRevision, fields: link };
}

function cursorOf({ partition, after }: SeriesPosition): string {
  return `s${partition ?? ''}.${toBase64Url(utf8(after))}`;
}

function positionOf(cursor: string): SeriesPosition {
  const [, partition, encoded] = /^s(\d{0,2})\.([\w-]{0,512})$/.exec(cursor) ?? [];
  const bytes = encoded === undefined ? undefined : fromBase64Url(encoded);
  const after = bytes && textOrUndefined(bytes);
  if (after === undefined || (after !== '' && linkOfSeries(after) === undefined)) throw invalidCursor();
  return { partition: partition ? Number(partition) : undefined, after };
}
