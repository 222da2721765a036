// SPDX-License-Identifier: Apache-2.0
// Implements the import and export of links.
import type { InputOf, Json } from '@shortlink/api/operation.ts';
import { importedLink, importExportOperations } from '@shortlink/api/resources/import-export.ts';
import type { exportedLink, importedVersion } from '@shortlink/api/resources/import-export.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { validate } from '@shortlink/api/validate.ts';
import { defined } from '@shortlink/common/assert.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { publicAttributesOf } from '@shortlink/common/links/link-attributes.ts';
import { originalCreationMs, originalUpdateMs } from '@shortlink/common/links/link-origin.ts';
import type { BannableLink } from '../../../core/links/reads/resolution.ts';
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
      const links = entries.map(countedLink).filter((link) => link !== undefined);
      const page = cursor === '' ? 'first' : 'next';
      const orderedPage = isAll && options.ifCreator === undefined ? page : undefined;
      const [totals, used] = await Promise.all([
        clicks.totals(links, { ...options, orderedPage }),
        importExport.usedVisits(links, options),
      ]);
      const withHashes = principal?.scope === 'admin';
      const counts = links.map((_, i): Counts => ({ clicks: totals[i], usedVisits: used[i] || undefined })).values();
      const blocklisted = entries.filter((entry) => shortUrls.isOnlyBlocklisted(bannableOf(entry)));
      return {
        // The entries that have a link are in the order of `counts`.
        links: entries.map((entry) =>
          withBan(entryJson(entry, entry.link && counts.next().value, withHashes), entry, shortUrls),
        ),
        blocklisted: blocklisted.length === 0 ? undefined : blocklisted.map(({ code }) => code),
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

/**
 * Returns the link whose visits are exported. They are exported even if only an earlier version of the link has a visit
 * limit, because restoring that version restores the limit.
 */
function countedLink({ link, versions }: ExportEntry): Link | undefined {
  const maxVisits = link?.maxVisits ?? versions?.find((one) => one.link.maxVisits !== undefined)?.link.maxVisits;
  return link === undefined || maxVisits === link.maxVisits ? link : { ...link, maxVisits };
}

/** A disabled or deleted link has nothing left to stop. */
function bannableOf({ link, removal }: ExportEntry): BannableLink {
  if (link?.disabled === true || removal?.reason === 'deleted') return {};
  return link ?? { expiredUrl: removal?.expiredUrl };
}

/**
 * An export has no bans, so a link that only a ban stops is exported as blocked, and without its fallback URL. The
 * blocklist changes no row, because an import would make its effect permanent.
 */
function withBan(json: ExportedLink, entry: ExportEntry, shortUrls: ShortUrls): ExportedLink {
  const { link, removal } = entry;
  const bannable = bannableOf(entry);
  if (!shortUrls.isBanned(bannable) || shortUrls.isOnlyBlocklisted(bannable)) return json;
  return { ...json, ...(link && { blocked: true }), ...(removal && { expiredUrl: undefined }) };
}

type Writable<T> = { -readonly [Key in keyof T]: T[Key] };
type ExportedLink = Writable<Json<typeof exportedLink>>;
type ExportedState = Pick<ExportedLink, 'url' | 'expiresAt' | 'disabled' | 'passwordHash'>;
type Counts = Record<'clicks' | 'usedVisits', number | undefined>;

/**
 * A removed link has no `url`, so that an importer cannot mistake it for a live redirect. The fields are assigned one
 * by one, because V8 adds each field that follows a spread in a literal with a slow call into its runtime.
 */
function entryJson({ code, link, removal, versions }: ExportEntry, counts: Counts | undefined, withHashes: boolean) {
  const head = { code, domain: splitCode(code).domain };
  const json: ExportedLink = link === undefined || removal !== undefined ? head : withState(head, link, withHashes);
  if (link !== undefined) {
    const isDeleted = removal?.reason === 'deleted';
    if (link.block !== undefined && !isDeleted) json.blocked = true;
    json.creatorId = link.creatorId;
    json.createdAt = formatTimestamp(originalCreationMs(link));
    if (!isDeleted) json.updatedAt = formatTimestamp(originalUpdateMs(link));
  }
  if (counts?.clicks !== undefined) json.clicks = counts.clicks;
  if (counts?.usedVisits !== undefined) json.usedVisits = counts.usedVisits;
  if (removal !== undefined) {
    json.removalReason = removal.reason;
    json.removedAt = formatTimestamp(removal.timeMs);
    json.expiredUrl = removal.expiredUrl;
  }
  if (versions !== undefined)
    json.history = versions.map(({ timeMs, action, actor, link: state }) =>
      withState({ at: formatTimestamp(timeMs), action, actor }, state, withHashes),
    );
  return json;
}

/** Adds the fields that a link and its versions share to `head`. */
function withState<Head extends object>(head: Head, link: Link, withHash: boolean): Head & ExportedState {
  const json: Head & ExportedState = head;
  json.url = link.url;
  if (link.expiresAtMs !== undefined) json.expiresAt = formatTimestamp(link.expiresAtMs);
  json.disabled = link.disabled;
  Object.assign(json, publicAttributesOf(link), optionsJson(link));
  if (withHash && link.passwordHash !== undefined) json.passwordHash = link.passwordHash;
  return json;
}
