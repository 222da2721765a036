// SPDX-License-Identifier: Apache-2.0
// Writes the kinds of data that feature level 5 introduced.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { testClient } from '../../e2e/harness/oidc-provider.ts';
import { SignInClient } from '../../e2e/harness/sign-in-client.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { createLink, get, getLink, post } from './api-requests.ts';
import { send } from './questions.ts';
import type { Query, SignInUrls } from './questions.ts';

const url = 'https://example.com/';

/** The accounts of the identity provider that `writeUsers` signs in. */
export const accounts = {
  ann: { name: 'Ann', email: 'ann@example.com', groups: ['sales'] },
  leo: { name: 'Leo', email: 'leo@example.com', groups: ['staff'] },
};

/** Writes one round of teams, transfers, blocks and go links, and returns the requests that read it back. */
export async function writeOwnership(node: TestNode, round: number): Promise<Query[]> {
  const team = `sales-${round}`;
  await send(node, { method: 'PUT', path: `/api/v1/teams/${team}`, body: { groups: ['sales'] } });
  const links = {
    [`d${round}-transferred`]: {},
    [`p${round}-blocked`]: {},
    [`q${round}-confirmed`]: { confirmVisit: true },
    [`w${round}-template`]: { urlTemplate: `${url}browse/{path}` },
    [`x${round}-forwarded`]: { forwardPath: true },
  };
  for (const [code, fields] of Object.entries(links)) await createLink(node, code, fields);
  await post(node, 'links:transfer', { code: `d${round}-transferred`, creatorId: `team:${team}` });
  await post(node, 'links:block', { code: `p${round}-blocked` });
  return [
    ...Object.keys(links).flatMap((code) => [getLink(code), { visit: code }, { visit: `${code}/more` }]),
    get(`links?creatorId=team:${team}`),
    get(`links:history?code=d${round}-transferred`),
  ];
}

/** Returns the requests that read the teams and the events that `writeOwnership` has written. */
export function auditQueries(round: number): Query[] {
  return [get('teams'), ...[`d${round}-transferred`, `p${round}-blocked`].map((code) => get(`events?code=${code}`))];
}

/** Creates a link that expires in a few seconds, and then keeps redirecting to its fallback. */
export async function writeFallback(node: TestNode, round: number): Promise<Query[]> {
  const code = `e${round}-fallback`;
  await createLink(node, code, { expiresAt: new Date(Date.now() + 10_000), expiredUrl: `${url}fallback` });
  return [getLink(code), { visit: code }];
}

/** Creates a paused webhook with two secrets. Nodes never call it, because its host cannot exist. */
export async function writeWebhook(node: TestNode): Promise<Query[]> {
  const body = { url: 'https://receiver.invalid/', types: ['link.blocked'] };
  const { id } = (await send(node, { method: 'POST', path: '/api/v1/webhooks', body })) as { readonly id: string };
  await send(node, { method: 'PATCH', path: `/api/v1/webhooks/${id}`, body: { paused: true } });
  await post(node, `webhooks/${id}:rotate`, {});
  return [get('webhooks')];
}

/** Returns the environment that configures single sign-on. A node contacts the provider only during a sign-in. */
export function signInEnv(data: string, { publicUrl, issuer }: SignInUrls): Record<string, string> {
  const secretFile = join(data, 'client-secret');
  writeFileSync(secretFile, testClient.secret);
  return {
    SHORTLINK_API_PUBLIC_URL: publicUrl,
    SHORTLINK_OIDC_ISSUER: issuer,
    SHORTLINK_OIDC_CLIENT_ID: testClient.id,
    SHORTLINK_OIDC_CLIENT_SECRET_FILE: secretFile,
    SHORTLINK_OIDC_ROLES: 'staff=member,sales=member,admins=admin',
  };
}

/** Signs in two people with a personal key each, and disables the second. */
export async function writeUsers(node: TestNode): Promise<Query[]> {
  const queries: Query[] = [];
  for (const account of Object.keys(accounts)) {
    const browser = new SignInClient(node.api);
    await browser.signIn(account);
    const key = await browser.createKey(`laptop of ${account}`);
    const user = get(`users/${(await browser.session()).userId}`);
    if (account === 'leo') await send(node, { ...user, method: 'PATCH', body: { disabled: true } });
    queries.push(user, get(`api-keys/${key.id}`));
  }
  return queries;
}
