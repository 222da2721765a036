// SPDX-License-Identifier: Apache-2.0
import { join } from 'node:path';
import type { Processes } from '../machine/processes.ts';
import { startPostgres } from '../postgres/postgres-server.ts';
import { numberedCsv, urlOf } from '../shortlink/numbered-links.ts';
import { portOffsets, startServer } from './shortener.ts';
import type { Redirector } from './shortener.ts';

interface BaselinePlan {
  readonly directory: string;
  readonly basePort: number;
  readonly links: number;
}

/** Loads the numbered links into PostgreSQL, and starts postgres-redirect-server.ts in front of it. */
export async function startPostgresBaseline(processes: Processes, plan: BaselinePlan): Promise<Redirector> {
  const postgres = await startPostgres(processes, []);
  if (typeof postgres === 'string') throw new Error(postgres);
  postgres.query('CREATE TABLE links (code text, url text NOT NULL, creator_id text NOT NULL)');
  postgres.query('COPY links FROM STDIN (FORMAT csv, HEADER)', [...numberedCsv(plan.links, urlOf)].join(''));
  postgres.query('ALTER TABLE links ADD PRIMARY KEY (code)');
  // No maintenance is left for the measured rounds.
  postgres.query('VACUUM (FREEZE, ANALYZE) links');
  postgres.query('CHECKPOINT');
  const port = plan.basePort + portOffsets.postgres;
  const url = `http://127.0.0.1:${port}`;
  const program = {
    command: process.execPath,
    args: [join(import.meta.dirname, 'postgres-redirect-server.ts'), String(port), postgres.host],
    logFile: join(plan.directory, 'postgres-redirect-server.log'),
  };
  const pid = await startServer(processes, program, url);
  return { name: `PostgreSQL ${postgres.version}`, pids: [pid, postgres.pid], redirect: { url, status: 302 } };
}
