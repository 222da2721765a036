// SPDX-License-Identifier: Apache-2.0
// Implements the import and export of links.
import type { InputOf, Json } from '@shortlink/api/operation.ts';
import { importedLink, importExportOperations } from '@shortlink/api/resources/import-export.ts';
import type { importedVersion } from '@shortlink/api/resources/import-export.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { validate } from '@shortlink/api/validate.ts';
import { defined } from '@shortlink/common/assert.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { publicAttributesOf } from '@shortlink/common/links/link-attributes.ts';
import { originalCreationMs, originalUpdateMs } from '@shortlink/common/links/link-origin.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { ClickService } from '../../../services/analytics/clicks/clicks.ts';
import type { ShortUrls } from '../../../services/links/domains/short-urls.ts';
import type { ExportEntry } from '../../../services/links/import-export/export-links.ts';
import type { ImportExportService } from '../../../services/links/import-export/import-export.ts';
import type { ImportedLink, ImportedVersion } from '../../../services/links/import-export/imported-link.ts';
import type { SearchService } from '../../../services/links/search/search.ts';
import type { Handlers } from '../request/handler.ts';
import { optionsJson } from './options-json.ts';
import { filterOf } from './search-handlers.ts';

export function importExportHandlers(
  importExport: ImportExportService,
  clicks: ClickService,
  search: SearchService,
  shortUrls: ShortUrls,
): Handlers<typeof importExportOperations> {
  return {
    importLinks: async ({ body: { links, ...settings } }, { options, principal }) => {
      const isAdmin = principal?.scope === 'admin';
      return { results: await importExport.import(links.map(importedLinkOf), { ...options, ...settings, isAdmin }) };
    },
    exportLinks: async ({ cursor = '', ...given }, { options, principal }) => {
      const filter = filterOf(given);
      const isAll = Object.values(filter).every((value) => value === undefined);
      const { entries, next } = isAll
        ? await importExport.export(cursor, options)
        : await importExport.exportMatches(search, { ...filter, cursor: cursor || undefined }, options);
      // Export the visit count even if only an earlier version of the link has a visit limit, because restoring that
      // version restores the limit.
      const links = entries.flatMap(({ link, versions }) => {
        const maxVisits = link?.maxVisits ?? versions?.find((one) => one.link.maxVisits !== undefined)?.link.maxVisits;
        return link === undefined ? [] : [maxVisits === link.maxVisits ? link : { ...link, maxVisits }];
      });
      const page = cursor === '' ? 'first' : 'next';
      const orderedPage = isAll && options.ifCreator === undefined ? page : undefined;
      const [totals, used] = await Promise.all([
        clicks.totals(links, { ...options, orderedPage }),
        importExport.usedVisits(links, options),
      ]);
      const counts = new Map(
        links.map(({ code }, i) => [code, { clicks: totals[i], usedVisits: used[i] || undefined }]),
      );
      const withHashes = principal?.scope === 'admin';
      return {
        links: entries.map((entry) => entryJson(entry, counts.get(entry.code), withHashes)),
        shortUrlBase: shortUrls.base.startsWith('http') ? shortUrls.base : undefined,
        primaryHosts: shortUrls.primaryHosts.size === 0 ? undefined : Object.fromEntries(shortUrls.primaryHosts),
        nextCursor: next,
      };
    },
  };
}

type ImportBody = InputOf<typeof importExportOperations.importLinks>['body'];

type FieldName = keyof typeof importedLink.shape;

/**
 * Returns a function that validates the links of an import that did not arrive over HTTP. A schema spends as much time
 * on an absent field as on a present one, so the function first tries one with only the fields that it has seen.
 * @throws ServiceError invalid
 */
export function newImportParser(): (links: readonly object[]) => readonly ImportedLink[] {
  const seen: Partial<Record<FieldName, true>> = {};
  let narrow = importedLink.pick({}).array();
  return (links) => {
    const parsed = narrow.safeParse(links);
    if (parsed.success) return parsed.data.map(importedLinkOf);
    const body = validate(defined(importExportOperations.importLinks.body, 'schema'), { links });
    for (const link of links) for (const name of Object.keys(link)) seen[name as FieldName] = true;
    narrow = importedLink.pick(seen).array();
    return body.links.map(importedLinkOf);
  };
}

function importedLinkOf(row: ImportBody['links'][number]): ImportedLink {
  return {
    ...row,
    createdAtMs: row.createdAt,
    updatedAtMs: row.updatedAt,
    expiresAtMs: row.expiresAt,
    validFromMs: row.validFrom,
    removedAtMs: row.removedAt,
    importedVisits: row.usedVisits,
    history: row.history?.map(versionOf),
  };
}

function versionOf(version: Json<typeof importedVersion>): ImportedVersion {
  return { ...version, timeMs: version.at, expiresAtMs: version.expiresAt, validFromMs: version.validFrom };
}

/** A removed link has no `url`, so that an importer cannot mistake it for a live redirect. */
function entryJson(
  { code, link, removal, versions }: ExportEntry,
  counts: Record<'clicks' | 'usedVisits', number | undefined> | undefined,
  withHashes: boolean,
) {
  const live = removal === undefined ? link : undefined;
  return {
    code,
    domain: splitCode(code).domain,
    ...(live && stateJson(live, withHashes)),
    blocked: link?.block === undefined || removal?.reason === 'deleted' ? undefined : true,
    creatorId: link?.creatorId,
    createdAt: link && formatTimestamp(originalCreationMs(link)),
    updatedAt: link && removal?.reason !== 'deleted' ? formatTimestamp(originalUpdateMs(link)) : undefined,
    clicks: counts?.clicks,
    usedVisits: counts?.usedVisits,
    ...(removal && {
      removalReason: removal.reason,
      removedAt: formatTimestamp(removal.timeMs),
      expiredUrl: removal.expiredUrl,
    }),
    history: versions?.map(({ timeMs, action, actor, link: state }) => ({
      at: formatTimestamp(timeMs),
      action,
      actor,
      ...stateJson(state, withHashes),
    })),
  };
}

function stateJson(link: Link, withHash: boolean) {
  return {
    url: link.url,
    expiresAt: link.expiresAtMs === undefined ? undefined : formatTimestamp(link.expiresAtMs),
    disabled: link.disabled,
    ...publicAttributesOf(link),
    ...optionsJson(link),
    passwordHash: withHash ? link.passwordHash : undefined,
  };
}
