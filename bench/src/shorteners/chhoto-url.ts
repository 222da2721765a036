// SPDX-License-Identifier: Apache-2.0
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { Processes } from '../machine/processes.ts';
import { batchesOf, callJson, portOffsets, startServer } from './shortener.ts';
import type { Shortener, ShortenerPlan } from './shortener.ts';

/** Uses the settings that its installation guide recommends for many links. Its writes are durable by default. */
export async function startChhotoUrl(processes: Processes, plan: ShortenerPlan, command: string): Promise<Shortener> {
  const port = String(plan.basePort + portOffsets.chhotoUrl);
  const url = `http://127.0.0.1:${port}`;
  const secret = randomBytes(48).toString('base64url');
  const env = {
    CHHOTO_LISTEN_ADDRESS: '127.0.0.1',
    CHHOTO_LISTEN_PORT: port,
    CHHOTO_DB_URL: join(plan.directory, 'chhoto-url.sqlite'),
    CHHOTO_SQLITE_USE_WAL_MODE: 'True',
    CHHOTO_SLUG_STYLE: 'UID',
    CHHOTO_SLUG_LENGTH: '16',
    CHHOTO_REDIRECT_METHOD: 'TEMPORARY',
    CHHOTO_PASSWORD: secret,
    CHHOTO_API_KEY: secret,
  };
  const program = { command, args: [], env, logFile: join(plan.directory, 'chhoto-url.log') };
  const pid = await startServer(processes, program, `${url}/api/version`);
  const headers = { 'x-api-key': secret };
  for (const batch of batchesOf(plan.links)) {
    const body = batch.map((link) => ({ shortlink: link.code, longlink: link.url }));
    await callJson(`${url}/api/new`, headers, body);
  }
  return {
    name: await (await fetch(`${url}/api/version`)).text(),
    pids: [pid],
    redirect: { url, status: 307 },
    create: { url: `${url}/api/new`, headers, field: 'longlink' },
    clicks: async () => {
      const links = (await callJson(`${url}/api/all`, headers)) as readonly { readonly hits: number }[];
      return links.reduce((sum, { hits }) => sum + hits, 0);
    },
  };
}
