// SPDX-License-Identifier: Apache-2.0
import type { Link } from '../../../node/src/core/links/rows/link.ts';
import type { Processes } from '../machine/processes.ts';
import { startPostgres } from '../postgres/postgres-server.ts';

/** Bytes per link in a PostgreSQL table with the two indexes that the API needs. */
export interface PostgresSizes {
  readonly version: string;
  readonly table: number;
  readonly primaryKey: number;
  readonly creatorIndex: number;
}

const schema = `
  CREATE TABLE links (
    code text COLLATE "C" NOT NULL, url text NOT NULL, creator_id text COLLATE "C" NOT NULL,
    created_at timestamptz NOT NULL, updated_at timestamptz NOT NULL, expires_at timestamptz,
    create_revision bigint NOT NULL, revision bigint NOT NULL, disabled boolean NOT NULL
  );`;
/** The indexes are created after the rows are loaded, which makes them as compact as possible. */
const indexes = `
  ALTER TABLE links ADD PRIMARY KEY (code);
  CREATE INDEX links_by_creator ON links (creator_id, create_revision);`;
const sizes = `SELECT pg_table_size('links'), pg_relation_size('links_pkey'), pg_relation_size('links_by_creator');`;

/**
 * Measures the size of the links in PostgreSQL. If PostgreSQL is not installed, or if there is no non-root user to run
 * it, prints a note and returns undefined.
 */
export async function postgresSizes(
  links: readonly Link[],
  processes: Processes,
  note: (text: string) => void,
): Promise<PostgresSizes | undefined> {
  const server = await startPostgres(processes, ['fsync=off', 'max_wal_size=4GB']);
  if (typeof server === 'string') {
    note(`${server}, so its sizes are not shown`);
    return undefined;
  }
  const { query, version } = server;
  query(schema);
  query('COPY links FROM STDIN', Buffer.concat(links.map((link) => Buffer.from(lineOf(link)))));
  query(indexes);
  query('VACUUM (FREEZE, ANALYZE) links');
  const [table = 0, primaryKey = 0, creatorIndex = 0] = query(sizes).trim().split('|').map(Number);
  const count = links.length;
  return { version, table: table / count, primaryKey: primaryKey / count, creatorIndex: creatorIndex / count };
}

/** Formats a line in the text format of COPY. */
function lineOf(link: Link): string {
  const { code, url, creatorId, createdAtMs, updatedAtMs, expiresAtMs, createRevision, revision, disabled } = link;
  const texts = [code, url, creatorId].map((text) => text.replaceAll('\\', '\\\\').replaceAll('\t', '\\t'));
  const times = [createdAtMs, updatedAtMs].map((ms) => new Date(ms).toISOString());
  const expiresAt = expiresAtMs === undefined ? '\\N' : new Date(expiresAtMs).toISOString();
  return `${[...texts, ...times, expiresAt, createRevision, revision, disabled ? 't' : 'f'].join('\t')}\n`;
}
