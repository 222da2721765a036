// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { findProgram } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';
import { startPostgres } from '../postgres/postgres-server.ts';
import { callJson, portOffsets, startServer } from './shortener.ts';
import type { Shortener, ShortenerPlan } from './shortener.ts';

/** Starts the installation in `cwd` with PostgreSQL and Redis at their defaults, as Kutt's Compose file does. */
export async function startKutt(processes: Processes, plan: ShortenerPlan, cwd: string): Promise<Shortener> {
  if (Object.values(networkInterfaces()).some((addresses = []) => addresses.some(({ internal }) => !internal)))
    throw new Error('Kutt listens on every address, so run the benchmark in a network namespace; see bench/README.md');
  const postgres = await startPostgres(processes, []);
  if (typeof postgres === 'string') throw new Error(postgres);
  const env = {
    PORT: String(plan.basePort + portOffsets.kutt),
    DEFAULT_DOMAIN: 'go.example.com',
    JWT_SECRET: randomUUID(),
    DB_CLIENT: 'pg',
    DB_HOST: postgres.host,
    DB_NAME: 'postgres',
    REDIS_ENABLED: 'true',
    REDIS_PORT: String(plan.basePort + portOffsets.redis),
  };
  const redis = processes.start({
    command: defined(findProgram('redis-server'), 'redis-server in PATH'),
    args: ['--bind', '127.0.0.1', '--port', env.REDIS_PORT, '--dir', plan.directory],
    logFile: join(plan.directory, 'redis.log'),
  });
  execFileSync('npm', ['run', 'migrate'], { cwd, env: { ...process.env, ...env } });
  const url = `http://127.0.0.1:${env.PORT}`;
  const args = ['server/server.js', '--production'];
  const program = { command: process.execPath, args, env, logFile: join(plan.directory, 'kutt.log'), options: { cwd } };
  const pid = await startServer(processes, program, `${url}/api/v2/health`);
  const headers = { 'x-api-key': await createApiKey(url) };
  // Kutt has no batch operation, and creating the links one by one would take minutes.
  const rows = plan.links.map((link) => `${link.code}\t${link.url}\t1\n`);
  postgres.query('COPY links (address, target, user_id) FROM STDIN', rows.join(''));
  postgres.query('VACUUM ANALYZE links');
  const { version } = JSON.parse(readFileSync(join(cwd, 'package.json'), 'utf8')) as { readonly version: string };
  return {
    name: `Kutt ${version}`,
    pids: [pid, postgres.pid, defined(redis.pid, 'the process ID of Redis')],
    redirect: { url, status: 302 },
    create: { url: `${url}/api/v2/links`, headers, field: 'target' },
    clicks: async () => Number(postgres.query('SELECT sum(visit_count) FROM links')),
  };
}

async function createApiKey(url: string): Promise<string> {
  const admin = { email: 'admin@example.com', password: randomUUID() };
  await callJson(`${url}/api/v2/auth/create-admin`, {}, admin);
  const { token } = (await callJson(`${url}/api/v2/auth/login`, {}, admin)) as { readonly token: string };
  const created = await callJson(`${url}/api/v2/auth/apikey`, { cookie: `token=${token}` }, {});
  return (created as { readonly apikey: string }).apikey;
}
