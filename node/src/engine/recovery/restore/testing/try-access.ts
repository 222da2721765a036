// SPDX-License-Identifier: Apache-2.0
// Tries everything that a history has handed out, and returns each thing that works as a sentence.
import { read, write } from '@shortlink/api/permissions.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Credentials } from '../../../../servers/auth/credentials.ts';
import { WebhookRecords } from '../../../../services/admin/webhooks/webhook-records.ts';
import { checkPlacement } from '../../../../services/links/write/restrictions.ts';
import { asServiceError } from '../../../../services/shared/result-errors.ts';
import { linearizable, timeout } from '../../../resharding/testing/resharding-cluster.ts';
import { bannedHost, codes, creatorIds } from './access-history.ts';
import type { Issued } from './access-history.ts';
import type { Started } from './restored-cluster.ts';

type Facts = readonly (string | false)[];

export async function tryAccess(cluster: Started, issued: Issued): Promise<readonly string[]> {
  const facts: (string | false)[] = [];
  const owners = [...creatorIds, ...new Set(issued.people.map((id) => `user:${id}`))];
  const add = async (subject: string, found: Promise<Facts>): Promise<void> => {
    facts.push(...(await cluster.run(found)).map((fact) => fact && `${subject} ${fact}`));
  };
  for (const [name, credentials] of issued.credentials) await add(name, tryCredentials(cluster, credentials, owners));
  for (const [id, token] of issued.reports) await add(`report ${id}`, tryReport(cluster, id, token));
  for (const id of issued.webhooks) await add(`webhook ${id}`, tryWebhook(cluster, id, owners));
  for (const code of codes) await add(`link ${code}`, tryLink(cluster, code));
  for (const domain of ['default', 'go.test']) await add(`domain ${domain}`, tryDomain(cluster, domain));
  return facts.filter((fact) => fact !== false);
}

/** Returns a fact for each of the next hours that begins before `endMs`. The history's times are whole hours apart. */
function hoursUntil(endMs: number, { cluster }: Started, text: string): Facts {
  return [1, 3, 5, 7, 10].map(
    (hours) => cluster.chunks.cluster.nowMs + (hours - 0.5) * 3_600_000 < endMs && `${text} ${hours} h`,
  );
}

async function tryCredentials(cluster: Started, credentials: Credentials, owners: readonly string[]): Promise<Facts> {
  const { authenticator } = cluster;
  const forTeam = { ...credentials, team: 'news' };
  for (const one of [credentials, forTeam]) await authenticator.load(one);
  const principal = authenticator.principalOf(credentials);
  if (principal === undefined) return [];
  const reaches = (one: Credentials, permission: typeof read, owner: string): boolean => {
    const result = authenticator.authorize(one, [permission('code', 'a')]);
    if (result.kind !== 'granted') return false;
    return (permission === read ? (result.actor.owner ?? owner) : (result.actor.writeOwner ?? owner)) === owner;
  };
  return [
    principal.scope === 'admin' && 'administers',
    (principal.scope === 'admin' || principal.isAuditor === true) && 'audits',
    principal.requestsPerMinute === undefined && 'has no rate limit',
    ...hoursUntil(principal.expiresAtMs, cluster, 'works in'),
    ...owners.flatMap((owner) => [
      [credentials, forTeam].some((one) => reaches(one, read, owner)) && `reads the links of ${owner}`,
      [credentials, forTeam].some((one) => reaches(one, write, owner)) && `changes the links of ${owner}`,
    ]),
  ];
}

async function tryReport(cluster: Started, id: string, token: string): Promise<Facts> {
  const { sharedReports, authenticator } = cluster;
  const report = await sharedReports.open(token, timeout).catch(asServiceError);
  if (report instanceof ServiceError) return [];
  const senders = [report.issuerId, report.heirId].filter((one) => one !== undefined);
  const principals = await Promise.all(senders.map(async (sender) => authenticator.issuersOf(sender)));
  const { expiresAtMs = Infinity } = await sharedReports.get(id, timeout);
  return [principals.flat().length > 0 && `shows ${report.tag}`, ...hoursUntil(expiresAtMs, cluster, 'exists in')];
}

/** A restore pauses every webhook, and its output tells the user to resume those that nobody had paused. */
async function tryWebhook({ cluster }: Started, id: string, owners: readonly string[]): Promise<Facts> {
  const webhook = (await new WebhookRecords(cluster.dependencies).list(timeout)).find((one) => one.id === id);
  if (webhook === undefined || webhook.paused !== undefined) return [];
  const { types, creatorId, url, key } = webhook;
  const covered = creatorId === undefined ? owners : [creatorId];
  return [
    `signs with ${key}`,
    ...types.flatMap((type) => covered.map((owner) => `sends ${type} of ${owner} to ${url}`)),
  ];
}

async function tryLink(cluster: Started, code: string): Promise<Facts> {
  const link = await cluster.links.get(code, linearizable);
  if (link.block !== undefined) return [];
  const { passwordHash, maxVisits = Infinity, validFromMs = 0 } = link;
  const visitsLeft = maxVisits - (await cluster.links.usedVisits(link, timeout));
  return [
    ...['', 'one', 'two'].map((typed) => (passwordHash ?? typed) === typed && `opens with the password "${typed}"`),
    ...[1, 2, 3, 4].map((visits) => visits <= visitsLeft && `admits ${visits} more visits`),
    ...hoursUntil(validFromMs, cluster, 'is closed in').map(
      (isClosed, i) => isClosed === false && `is open at time ${i}`,
    ),
    link.confirmVisit !== true && 'opens without a confirmation',
    link.url.includes(bannedHost) && cluster.cluster.map.bans !== undefined && 'leads to a banned host',
  ];
}

async function tryDomain({ cluster: { map } }: Started, domain: string): Promise<Facts> {
  if (domain !== 'default' && map.domains?.some(({ name }) => name === domain) !== true) return [];
  const accepts = (creatorId: string, code: string): boolean => {
    try {
      checkPlacement(map, { code, domain, creatorId });
      return true;
    } catch {
      return false;
    }
  };
  return creatorIds.flatMap((id) =>
    [...codes, 'other'].map((code) => accepts(id, code) && `accepts ${code} from ${id}`),
  );
}
