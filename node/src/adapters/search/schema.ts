// SPDX-License-Identifier: Apache-2.0
// Defines the SQLite schema of the search index.
import { linkStatuses, liveStatuses } from '@shortlink/common/links/link-status.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';

/** Increase this when the schema or terms.ts changes. Existing indexes are then rebuilt. */
export const schemaVersion = 10;

/**
 * A row ID consists of the link's creation time followed by a sequence number of this many bits. FTS5 returns matches
 * in row ID order, so a query can stop after one page instead of sorting all matches by creation time.
 */
export const sequenceBits = 20;

/** A row ID has 63 bits, which last until 2248. An imported link with a later date is ordered as if it had this one. */
export const latestCreationMs: number = Date.UTC(2248, 0);

/** The sampling interval: one link in `sampleStride` is used to estimate how common a prefix is. */
export const sampleStride = 1021;

/** The size of SQLite's page cache, except during a scan. */
export const cacheBytes: number = 4 * 2 ** 20;

/** SQLite reads a negative size as KiB instead of pages. */
export function setCacheSize(bytes: number): string {
  return `PRAGMA cache_size = -${bytes / 1024}`;
}

export const settings: string = `
  PRAGMA locking_mode = EXCLUSIVE;
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA journal_size_limit = 8388608;
  ${setCacheSize(cacheBytes)};
  PRAGMA temp_store = MEMORY;
  PRAGMA cell_size_check = ON;
`;

/** FTS5 writes a segment when its pending terms reach this size. A page of a scan fits, so it becomes one segment. */
const pendingTermsBytes = 4 * 2 ** 20;

export const isRemoved = "status IN ('expired', 'deleted')";

/** Returns an SQL condition. The names come from the list of statuses, never from the request. */
export function hasStatus(wanted: readonly LinkStatus[] = liveStatuses): string {
  const names = linkStatuses.filter((status) => wanted.includes(status)).map((status) => `'${status}'`);
  return `status IN (${names.join()})`;
}

/** The file's `user_version` is 1 if removed links have been evicted. */
export const schema: string = `
  CREATE TABLE meta (
    identity TEXT NOT NULL, link_count INTEGER NOT NULL, removed_count INTEGER NOT NULL,
    plain_evicted_ms INTEGER, labelled_evicted_ms INTEGER
  );
  CREATE TABLE shards (id INTEGER PRIMARY KEY, log_index INTEGER NOT NULL, checksum INTEGER, scan_after TEXT);
  CREATE TABLE links (
    id INTEGER PRIMARY KEY,
    code TEXT NOT NULL UNIQUE,
    create_revision INTEGER NOT NULL,
    series_revision INTEGER NOT NULL,
    status TEXT NOT NULL,
    until_ms INTEGER,
    creator TEXT NOT NULL,
    imported INTEGER NOT NULL,
    is_labelled INTEGER NOT NULL,
    tags TEXT NOT NULL,
    terms TEXT NOT NULL
  );
  CREATE INDEX changing ON links (until_ms, code) WHERE until_ms IS NOT NULL;
  CREATE INDEX removed ON links (until_ms) WHERE ${isRemoved};
  CREATE INDEX sample ON links (terms, create_revision) WHERE create_revision % ${sampleStride} = 0;
  CREATE TABLE tags (
    creator TEXT, tag TEXT, status TEXT, count INTEGER NOT NULL, PRIMARY KEY (creator, tag, status)
  ) WITHOUT ROWID;
  CREATE TABLE creators (
    creator TEXT, status TEXT, count INTEGER NOT NULL, imported REAL NOT NULL, PRIMARY KEY (creator, status)
  ) WITHOUT ROWID;
  CREATE TABLE clicks (
    code TEXT PRIMARY KEY, create_revision INTEGER NOT NULL, total INTEGER NOT NULL, imported INTEGER NOT NULL,
    last_ms INTEGER NOT NULL, dated INTEGER NOT NULL
  ) WITHOUT ROWID;
  CREATE INDEX ranking ON clicks (total, code);
  CREATE INDEX recency ON clicks (last_ms, code) WHERE last_ms > 0;
  CREATE TABLE tag_clicks (
    creator TEXT, tag TEXT, status TEXT, total INTEGER NOT NULL, PRIMARY KEY (creator, tag, status)
  ) WITHOUT ROWID;
  CREATE VIRTUAL TABLE postings USING fts5(
    terms, content = links, content_rowid = id, detail = none, columnsize = 0, tokenize = "ascii tokenchars '_'"
  );
  INSERT INTO postings (postings, rank) VALUES ('hashsize', ${pendingTermsBytes});
`;
