// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Processes } from '../machine/processes.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { batchesOf, callJson } from './shortener.ts';
import type { Shortener, ShortenerPlan } from './shortener.ts';

/** Starts one node of this checkout, whose creates need an API key. */
export async function startSingleNode(processes: Processes, plan: ShortenerPlan): Promise<Shortener> {
  const adminToken = randomUUID();
  const tokenFile = join(plan.directory, 'admin-token');
  writeFileSync(tokenFile, adminToken, { mode: 0o600 });
  const cluster = await startCluster(processes, {
    directory: join(plan.directory, 'shortlink'),
    nodes: 1,
    basePort: plan.basePort,
    settings: [`auth.adminTokenFile=${tokenFile}`],
  });
  const api = `${cluster.node(0).api}/api/v1`;
  const admin = { authorization: `Bearer ${adminToken}` };
  const key = (await callJson(`${api}/api-keys`, admin, { name: 'bench', role: 'editor' })) as {
    readonly token: string;
  };
  const headers = { authorization: `Bearer ${key.token}` };
  for (const links of batchesOf(plan.links)) await callJson(`${api}/links:batch`, headers, { links });
  return {
    name: 'shortlink',
    pids: cluster.pids(),
    redirect: { url: cluster.node(0).redirect, status: 302 },
    create: { url: `${api}/links`, headers, field: 'url' },
    clicks: async () =>
      ((await callJson(`${api}/clicks`, admin)) as { readonly period: { readonly clicks: number } }).period.clicks,
  };
}
