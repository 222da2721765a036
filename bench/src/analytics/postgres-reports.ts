// SPDX-License-Identifier: Apache-2.0
// The baseline for reports: one row per visit in PostgreSQL, and one query for all breakdowns.
import { Pool } from 'pg';
import type { Processes } from '../machine/processes.ts';
import { startPostgres } from '../postgres/postgres-server.ts';
import { linkOf, visitsOf } from './year-of-clicks.ts';
import type { Year } from './year-of-clicks.ts';

export const dimensions = ['link', 'day', 'country', 'browser', 'referrer', 'tag', 'campaign'] as const;
export type Dimension = (typeof dimensions)[number];

/** Only one dimension is not null. */
export type GroupRow = Readonly<Record<Dimension, string | number | null>> & { readonly clicks: number };

export interface Baseline extends AsyncDisposable {
  readonly version: string;
  /** `condition` is SQL. */
  report(fromMs: number, condition: string): Promise<readonly GroupRow[]>;
}

const settings = ['work_mem=256MB', 'max_parallel_workers_per_gather=0', 'jit=off', 'timezone=UTC'];
const rowsPerCopy = 500_000;

/** Returns the reason instead if PostgreSQL cannot run on this machine. */
export async function startBaseline(processes: Processes, year: Year): Promise<Baseline | string> {
  const server = await startPostgres(processes, settings);
  if (typeof server === 'string') return server;
  const copy = (table: string, rows: number, rowAt: (number: number) => object): void => {
    for (let first = 0; first < rows; first += rowsPerCopy) {
      const length = Math.min(rowsPerCopy, rows - first);
      const lines = Array.from({ length }, (_, i) => Object.values(rowAt(first + i)).join('\t'));
      server.query(`COPY ${table} (${Object.keys(rowAt(0)).join()}) FROM STDIN`, lines.join('\n'));
    }
  };
  server.query(`
    CREATE TABLE links (link int PRIMARY KEY, code text, team text, tag text, campaign text);
    CREATE TABLE visits (at timestamptz, link int, country text, browser int, referrer text)`);
  copy('links', year.links, (link) => ({ link, ...linkOf(link) }));
  copy('visits', year.visits, visitsOf(year));
  server.query('CREATE INDEX ON visits (at); CREATE INDEX ON visits (link, at)');
  server.query('VACUUM ANALYZE');
  const pool = new Pool({ host: server.host, user: 'postgres', database: 'postgres', idleTimeoutMillis: 0 });
  return {
    version: server.version,
    [Symbol.asyncDispose]: async () => pool.end(),
    async report(fromMs, condition) {
      const sql = `
        SELECT ${dimensions.join()}, count(*)::int AS clicks
        FROM (SELECT *, at::date - date '1970-01-01' AS day FROM visits) AS visits JOIN links USING (link)
        WHERE at >= $1 AND ${condition} GROUP BY GROUPING SETS (${dimensions.join()})`;
      return (await pool.query<GroupRow>(sql, [new Date(fromMs)])).rows;
    },
  };
}
