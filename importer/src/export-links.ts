// SPDX-License-Identifier: Apache-2.0
// Writes all links as CSV or JSON lines, one page at a time.
import type { CallOptions } from '@shortlink/client/api-route.ts';
import type { ExportedLink, Methods } from '@shortlink/client/api.gen.ts';
import { hasBooleanRestriction } from '@shortlink/client/boolean-options.gen.ts';
import { splitCode } from '@shortlink/client/codes.ts';
import { isAliasUrl } from '@shortlink/client/link-aliases.gen.ts';
import { exportedAttributeNames } from '@shortlink/client/link-attributes.gen.ts';
import { originalsCell, originalsHeading, textHeadings } from './fields/converted-text.ts';
import { csvLine, guarded } from './formats/csv.ts';
import { toJsonLines } from './formats/json-lines.ts';
import type { JsonLines } from './formats/json-lines.ts';
import { snakeCase } from './model/headings.ts';

export const exportFormats = ['ndjson', 'csv', 'shlink-csv'] as const;
export type ExportFormat = (typeof exportFormats)[number];

export type ExportFilter = Omit<NonNullable<Parameters<Methods['exportLinks']>[0]>, 'cursor'>;

export interface ExportPage {
  /** In UTF-8. */
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly links: number;
  /** Links that the format cannot restrict, and would turn into public or permanent redirects, or would alter. */
  readonly omitted: readonly string[];
  /** Links whose password only an administrator can export. An import disables them. */
  readonly withoutHash: number;
  /** Links whose rules, template or forwarding the format lacks. */
  readonly simplified: number;
}

type ApiPage = Awaited<ReturnType<Methods['exportLinks']>>;

interface Writer {
  readonly header: string;
  /** Returns undefined to omit and report the link. */
  line(link: ExportedLink, base: string | undefined): string | undefined;
}

/** A final comma stops an import from splitting a single tag at another separator, or reading brackets as a list. */
function tagsCell(tags: readonly string[] = []): string {
  const cell = tags.join(', ');
  const isAmbiguous = (!cell.includes(',') && /[|;]/.test(cell)) || /^[[{].*[\]}]$/s.test(cell);
  return isAmbiguous ? `${cell},` : cell;
}

type Cell = string | number | boolean | undefined;
/** `base` is the part of the link's short URL before its path. */
type Columns = Readonly<Record<string, (link: ExportedLink, base: string | undefined) => Cell>>;

/** Scripts depend on the positions of these columns, so never insert one. */
const fixedColumns: Columns = {
  code: ({ code }) => splitCode(code).path,
  domain: ({ domain }) => domain,
  url: ({ url, expiredUrl }) => url ?? expiredUrl,
  title: ({ title }) => title,
  tags: ({ tags }) => tagsCell(tags),
  notes: ({ notes }) => notes,
  creator_id: ({ creatorId }) => creatorId,
  created_at: ({ createdAt }) => createdAt,
  updated_at: ({ updatedAt }) => updatedAt,
  clicks: ({ clicks }) => clicks,
  disabled: ({ disabled }) => disabled,
  valid_from: ({ validFrom }) => validFrom,
  expires_at: ({ expiresAt, removedAt }) => expiresAt ?? removedAt,
  expired_url: ({ expiredUrl }) => expiredUrl,
  max_visits: ({ maxVisits }) => maxVisits,
  used_visits: ({ usedVisits }) => usedVisits,
  has_password: ({ hasPassword }) => hasPassword,
  password_hash: ({ passwordHash }) => passwordHash,
  forward_query: ({ forwardQuery }) => forwardQuery,
  rules: ({ rules }) => rules && JSON.stringify(rules),
  forward_path: ({ forwardPath }) => forwardPath,
  confirm_visit: ({ confirmVisit }) => confirmVisit,
  url_template: ({ urlTemplate }) => urlTemplate,
  blocked: ({ blocked }) => blocked,
  short_url: ({ code }, base) => base && `${base}${splitCode(code).path}`,
  redirect_status: ({ redirectStatus }) => redirectStatus,
  [originalsHeading]: (link, base) => originalsCell(textCells.map((cell) => String(cell(link, base) ?? ''))),
};

/** Every other attribute follows in the order of its tag, so a new one is always last. */
const csvColumns: Columns = {
  ...fixedColumns,
  ...Object.fromEntries(
    exportedAttributeNames
      .filter((name) => !(snakeCase(name) in fixedColumns))
      .map((name) => [snakeCase(name), (link: ExportedLink) => cellOf(link[name])]),
  ),
};
const csvCells = Object.values(csvColumns);
const textCells = textHeadings.flatMap((heading) => csvColumns[heading] ?? []);

function cellOf(value: Cell | readonly unknown[]): Cell {
  if (typeof value !== 'object') return value;
  return value.every((item) => typeof item === 'string') ? tagsCell(value) : JSON.stringify(value);
}

/** An expired link with `expiredUrl` still redirects. */
const isDead = ({ url, expiredUrl }: ExportedLink): boolean => (url ?? expiredUrl) === undefined;

/** The row of an expired link keeps its past expiry, so an import cannot mistake it for a live link. */
function withLastVersion(link: ExportedLink): ExportedLink {
  return link.removalReason === 'expired' ? { ...link.history?.[0], ...link } : link;
}

const isRouted = ({ rules, forwardQuery, forwardPath, urlTemplate }: ExportedLink): boolean =>
  (rules ?? forwardQuery ?? forwardPath ?? urlTemplate) !== undefined;

const lacksHash = (link: ExportedLink): boolean => link.hasPassword === true && link.passwordHash === undefined;

function isRestricted(link: ExportedLink): boolean {
  const { disabled, blocked, hasPassword, expiresAt, removedAt, validFrom, maxVisits } = link;
  const isEarly = validFrom !== undefined && Date.parse(validFrom) > Date.now();
  return (
    [disabled, blocked, hasPassword, hasBooleanRestriction(link), isEarly].includes(true) ||
    (expiresAt ?? removedAt ?? maxVisits) !== undefined
  );
}

const writers: Readonly<Record<Exclude<ExportFormat, 'ndjson'>, Writer>> = {
  csv: {
    // The byte order mark makes Excel read the file as UTF-8.
    header: `\uFEFF${csvLine(Object.keys(csvColumns))}`,
    line: (link, base) => csvLine(csvCells.map((cell) => cell(link, base))),
  },
  'shlink-csv': {
    header: csvLine(['Long URL', 'Short code', 'Domain', 'Title', 'Tags']),
    line: (link) =>
      // Shlink would keep the apostrophe that guards a formula.
      isRestricted(link) || isAliasUrl(link.url) || [link.code, link.url ?? ''].some((text) => guarded(text) !== text)
        ? undefined
        : csvLine([link.url, splitCode(link.code).path, link.domain, link.title, link.tags?.join('|')]),
  },
};

/** Yields the links one page at a time, while the next page loads. */
export async function* exportPages(
  api: Pick<Methods, 'exportLinks'>,
  filter: ExportFilter,
  options?: CallOptions,
): AsyncGenerator<ApiPage> {
  const load = (cursor?: string): ReturnType<Methods['exportLinks']> => {
    const page = api.exportLinks({ ...filter, cursor }, options);
    // The page is awaited later, or not at all if the caller stops.
    page.catch(() => {});
    return page;
  };
  for (let next: ReturnType<typeof load> | undefined = load(); next !== undefined;) {
    const page: ApiPage = await next;
    next = page.nextCursor === undefined ? undefined : load(page.nextCursor);
    yield page;
  }
}

/** Returns the links of a page for a use without the blocklist. Those that it stops look as if a ban stopped them. */
export function servedLinks({ links, blocklisted }: ApiPage): readonly ExportedLink[] {
  const codes = new Set(blocklisted);
  return links.map((link) => {
    if (!codes.has(link.code)) return link;
    const { expiredUrl: _, ...stopped } = link;
    return link.url === undefined ? stopped : { ...stopped, blocked: true };
  });
}

/** The lines are the API's own JSON of the links, so only those with a password are parsed. */
async function* exportJsonLines(api: Pick<Methods, 'exportLinks'>, filter: ExportFilter): AsyncGenerator<ExportPage> {
  const parse: CallOptions['parse'] = (body) => {
    const { rest, lines, count } = toJsonLines(body, 'links', 'hasPassword' satisfies keyof ExportedLink);
    return { ...rest, lines, count };
  };
  for await (const page of exportPages(api, filter, { parse })) {
    const { lines, count, links } = page as ApiPage & Omit<JsonLines, 'rest'>;
    yield { bytes: lines, links: count, omitted: [], withoutHash: links.filter(lacksHash).length, simplified: 0 };
  }
}

/** `fallbackBase` is the base of short URLs if the node does not know its public address. */
export async function* exportLinks(
  api: Pick<Methods, 'exportLinks'>,
  format: ExportFormat,
  { omitExpired = false, ...filter }: ExportFilter & { readonly omitExpired?: boolean } = {},
  fallbackBase?: string,
): AsyncGenerator<ExportPage> {
  if (format === 'ndjson') return yield* exportJsonLines(api, filter);
  const writer = writers[format];
  let { header } = writer;
  const isReserved = ({ removalReason }: ExportedLink): boolean =>
    format === 'csv' && !omitExpired && removalReason === 'expired';
  const isShlink = format === 'shlink-csv';
  for await (const page of exportPages(api, filter)) {
    const { shortUrlBase = fallbackBase, primaryHosts = {} } = page;
    const given = isShlink ? servedLinks(page) : page.links;
    const rows = omitExpired ? given : given.map(withLastVersion);
    const links = rows.filter((link) => !isDead(link) || isReserved(link));
    const hosts = new Map(Object.entries(primaryHosts));
    const defaultBase = shortUrlBase && `${shortUrlBase.replace(/\/+$/, '')}/`;
    const lines = links.map((link) => {
      const { domain } = splitCode(link.code);
      return writer.line(link, domain === undefined ? defaultBase : `https://${hosts.get(domain) ?? domain}/`);
    });
    const omitted = links.filter((_, i) => lines[i] === undefined).map(({ code }) => code);
    yield {
      bytes: new TextEncoder().encode(header + lines.join('')),
      links: links.length - omitted.length,
      omitted,
      withoutHash: isShlink ? 0 : links.filter(lacksHash).length,
      simplified: isShlink ? links.filter((link, i) => lines[i] !== undefined && isRouted(link)).length : 0,
    };
    header = '';
  }
}
