// SPDX-License-Identifier: Apache-2.0
// Writes the kinds of data that feature level 10 introduced.
import type { Api } from '@shortlink/client';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { userAgents } from '../../e2e/harness/user-agents.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { createLink, get, periodAroundToday, post, put } from './api-requests.ts';
import { send, visit } from './questions.ts';
import type { Query } from './questions.ts';

/** These have more visitors than any entry that the recorded queries cause, so they stay at the top of the list. */
const failedVisits = { 'xq-dismissed': 90, 'xq-unknown': 80, 'q1-disabled': 70 };
const deadLinkClicks = 60;

/** Writes an unknown code, a dismissed one, a link that turns visitors away, and a dead destination. */
export async function writeAttention(node: TestNode): Promise<Query[]> {
  const url = 'https://example.com/dead';
  await createLink(node, 'q1-dead', { url });
  await post(node, 'clicks:import', {
    code: 'q1-dead',
    visits: [{ at: new Date().toISOString(), count: deadLinkClicks }],
  });
  await post(node, 'attention:report', { links: [{ code: 'q1-dead', deadUrls: [url] }] });
  await createLink(node, 'q1-disabled', {});
  await send(node, { method: 'PATCH', path: '/api/v1/links/q1-disabled', body: { disabled: true } });
  for (const [code, count] of Object.entries(failedVisits))
    for (let i = 0; i < count; i++) await visit(node, { visit: code, headers: { 'user-agent': userAgents.iPhone } });
  const isCounted = async (): Promise<boolean> => {
    const { entries } = (await send(node, get('attention?limit=4&view=all'))) as Api.AttentionList;
    return entries.map(({ visitors }) => visitors).join() === [...Object.values(failedVisits), deadLinkClicks].join();
  };
  await eventually('the failed visits to be stored', isCounted, 60_000);
  await post(node, 'attention:dismiss', { kind: 'unknownCode', code: 'xq-dismissed' });
  return [get('attention?limit=3'), get(`clicks:activity?code=q1-disabled&${periodAroundToday()}`)];
}

/** Writes hosts that a domain and the default domain have dropped, and a branded report whose URL can be copied again. */
export async function writeBrandedReport(node: TestNode): Promise<Query[]> {
  const [domain, dropped, tag] = ['brand.example', 'dropped.example', 'branded'];
  await put(node, `domains/${domain}`, { aliases: [dropped] });
  await put(node, `domains/${domain}`, { aliases: [] });
  await put(node, 'domains/default', { aliases: ['preview.example'] });
  await put(node, 'domains/default', { aliases: [] });
  await send(node, { method: 'PATCH', path: `/api/v1/domains/${domain}/site`, body: { organization: 'Brand Ltd.' } });
  await createLink(node, 'h1-menu', { domain, tags: [tag] });
  const body = { tag, brandDomain: domain, view: 'days=90' };
  // The brand must be that of a link that the search index has.
  await eventually(
    'the link to be indexed',
    async () => {
      const { links } = (await send(node, get(`links:search?tag=${tag}`))) as { readonly links: readonly unknown[] };
      return links.length > 0;
    },
    60_000,
  );
  await post(node, 'shared-reports', body);
  const visits = [dropped, 'preview.example'].map((host) => ({ visit: 'h1-menu', headers: { host } }));
  return [get('shared-reports?includeTokens=true'), ...visits];
}

/** Writes an invited person whose SCIM account has been renamed. */
export async function writeRenamedAccount(node: TestNode): Promise<Query[]> {
  const email = 'eve@example.com';
  const invitation = { method: 'POST', path: '/api/v1/users', body: { email, role: 'member' } };
  const { userId } = (await send(node, invitation)) as Api.Invitation;
  const body = { schemas: ['urn:ietf:params:scim:schemas:core:2.0:User'], userName: email, externalId: 'eve' };
  const { id } = (await send(node, { method: 'POST', path: '/scim/v2/Users', body })) as { readonly id: string };
  await send(node, { method: 'PUT', path: `/scim/v2/Users/${id}`, body: { ...body, userName: 'eve.lee@example.com' } });
  return [get(`users/${userId}`)];
}
