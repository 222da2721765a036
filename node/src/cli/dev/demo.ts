// SPDX-License-Identifier: Apache-2.0
// Fills a development cluster with the sample data, through its HTTP API and its redirect port.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Methods } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import type { Config } from '../../config/options.ts';
import { clientOf } from '../client/api-client.ts';
import {
  demoDeadLink,
  demoDeletedCode,
  demoDomains,
  demoLinks,
  demoRequests,
  demoTag,
  demoTeams,
} from './demo-data.ts';
import type { DemoLink } from './demo-data.ts';
import { demoVisits } from './demo-visits.ts';
import { connectable } from './layout.ts';

const timeoutMs = 30_000;
const entriesPerRequest = 1000;
/** A node only estimates unknown codes above 200 requests per second. */
const requestGapMs = 6;
const domainPollMs = 100;

/**
 * Creates the sample teams, domains, links and visits. Links that already exist or were deleted are skipped, so a
 * second run adds nothing.
 * @throws CliError
 */
export async function addDemoData({ api, auth, redirect }: Config, io: Io, signal: AbortSignal): Promise<void> {
  const origin = `http://${connectable(api.address)}`;
  const token = auth.adminTokenFile === '' ? undefined : readFileSync(auth.adminTokenFile, 'utf8').trim();
  const client = clientOf({ endpoints: [origin], token, timeoutMs, signal });
  const nowMs = Date.now();
  await addTeamsAndDomains(client);
  const links = demoLinks(nowMs);
  const { results } = await client.importLinks({ body: { links: links.map(({ link }) => link) } });
  const invalid = results.find(({ status }) => status === 'invalid');
  if (invalid !== undefined) throw new CliError('failed', `a sample link was rejected: ${invalid.message}`);
  const created = links.filter((_, i) => results[i]?.status === 'created');
  const isFirstRun = created.some(({ link }) => link.code === demoDeletedCode);
  await Promise.all([
    addVisits(client, created, nowMs),
    isFirstRun && addProblems(client, `http://${connectable(redirect.address)}`, signal),
  ]);
  io.out(`sample data (links tagged ${demoTag}, with invented clicks): ${origin}/console/#/overview`);
}

async function addTeamsAndDomains(client: Methods): Promise<void> {
  const { teams } = await client.listTeams();
  for (const { name, members } of demoTeams)
    if (!teams.some((team) => team.name === name)) await client.setTeam({ name, body: { members, adopt: true } });
  const { domains } = await client.listDomains();
  for (const [domain, site] of Object.entries(demoDomains)) {
    if (domains.some(({ name }) => name === domain)) continue;
    await client.putDomain({ domain, body: { rootUrl: 'https://example.com/' } });
    await client.updateDomainSite({ domain, body: site });
  }
}

async function addVisits(client: Methods, links: readonly DemoLink[], nowMs: number): Promise<void> {
  const random = seededRandom(1);
  for (const { link, traffic } of links) {
    const visits = traffic === undefined ? [] : demoVisits(traffic, nowMs, random);
    for (let i = 0; i < visits.length; i += entriesPerRequest)
      await client.importClicks({ body: { code: link.code, visits: visits.slice(i, i + entriesPerRequest) } });
  }
}

async function addProblems(client: Methods, origin: string, signal: AbortSignal): Promise<void> {
  await client.deleteLink({ code: demoDeletedCode });
  await client.reportLinkChecks({ body: { links: [demoDeadLink] } });
  // The redirect server learns of a new domain shortly after the API has stored it.
  for (const host of Object.keys(demoDomains))
    for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += domainPollMs) {
      if ((await statusOf(origin, { host }, signal)) !== 404) break;
      await sleep(domainPollMs, undefined, { signal });
    }
  for (const [code, times, userAgent] of demoRequests) {
    const { path, domain } = splitCode(code);
    const headers = { 'user-agent': userAgent, ...(domain && { host: domain }) };
    for (let i = 0; i < times; i++)
      await Promise.all([statusOf(`${origin}/${path}`, headers, signal), sleep(requestGapMs)]);
  }
}

/** Unlike `fetch`, this can set the Host header. */
async function statusOf(
  url: string,
  headers: Record<string, string>,
  signal: AbortSignal,
): Promise<number | undefined> {
  const [response] = (await once(get(url, { headers, signal }), 'response')) as [IncomingMessage];
  return response.resume().statusCode;
}
