// SPDX-License-Identifier: Apache-2.0
// Writes all links as text, one page at a time.
import type { ExportedLink, Methods } from '../api.gen.ts';
import { csvLine } from './csv.ts';

export const exportFormats = ['ndjson', 'csv', 'shlink-csv'] as const;
export type ExportFormat = (typeof exportFormats)[number];

export interface ExportPage {
  readonly text: string;
  readonly links: number;
  /** Links that the format cannot restrict, and would turn into public or permanent redirects. */
  readonly omitted: readonly string[];
}

interface Writer {
  readonly header: string;
  /** Returns undefined to omit the link. */
  line(link: ExportedLink): string | undefined;
}

/** A single tag with another separator in it needs a comma, or an import would split it. */
const tagsCell = (tags: readonly string[] = []): string =>
  tags.join(', ') + (/^[^,]*[|;][^,]*$/.test(tags.join(',')) ? ',' : '');

const writers: Readonly<Record<ExportFormat, Writer>> = {
  ndjson: { header: '', line: (link) => `${JSON.stringify(link)}\n` },
  csv: {
    // The byte order mark makes Excel read the file as UTF-8.
    header: `\uFEFF${csvLine(['code', 'url', 'title', 'tags', 'notes', 'creator_id', 'created_at', 'expires_at', 'disabled', 'clicks'])}`,
    line: ({ code, url, title, tags, notes, creatorId, createdAt, expiresAt, disabled, clicks }) =>
      csvLine([code, url, title, tagsCell(tags), notes, creatorId, createdAt, expiresAt, disabled, clicks]),
  },
  'shlink-csv': {
    header: csvLine(['Long URL', 'Short code', 'Domain', 'Title', 'Tags']),
    line: ({ code, url, title, tags = [], expiresAt, disabled }) =>
      disabled || expiresAt !== undefined ? undefined : csvLine([url, code, '', title, tags.join('|')]),
  },
};

export async function* exportLinks(
  api: Pick<Methods, 'exportLinks'>,
  format: ExportFormat,
): AsyncGenerator<ExportPage> {
  const writer = writers[format];
  let cursor: string | undefined;
  do {
    const { links, nextCursor } = await api.exportLinks({ cursor });
    const lines = links.map((link) => writer.line(link));
    const omitted = links.flatMap(({ code }, i) => (lines[i] === undefined ? [code] : []));
    yield {
      text: (cursor === undefined ? writer.header : '') + lines.join(''),
      links: links.length - omitted.length,
      omitted,
    };
    cursor = nextCursor;
  } while (cursor !== undefined);
}
