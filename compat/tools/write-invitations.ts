// SPDX-License-Identifier: Apache-2.0
// Writes the kinds of data that feature level 8 introduced.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import type { Api } from '@shortlink/client';
import { SignInClient } from '../../e2e/harness/sign-in-client.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { createLink, get, getLink, post, put } from './api-requests.ts';
import { sessionHeaders } from './credentials.ts';
import { send } from './questions.ts';
import type { Query } from './questions.ts';

const url = 'https://example.com/';
const team = 'invited';
/** `writeScimUsers` later deactivates Kim. */
const keyHolders = ['kay', 'kim'];

/** The invited people who later use single sign-on. Dan's address is not verified, so he gets a second entry. */
export const invitedAccounts = {
  vera: { name: 'Vera', email: 'vera@example.com', email_verified: true, groups: ['staff'] },
  dan: { name: 'Dan', email: 'dan@example.com', groups: ['staff'] },
};

interface Invitation {
  readonly userId: string;
  readonly token: string;
}

async function invite(node: TestNode, name: string): Promise<Invitation> {
  const body = { email: `${name}@example.com`, role: 'member', teams: [team] };
  return (await send(node, { method: 'POST', path: '/api/v1/users', body })) as Invitation;
}

async function inviteKeyHolder(node: TestNode, name: string): Promise<Invitation> {
  const { apiKeys } = (await send(node, get('api-keys'))) as { readonly apiKeys: readonly Api.ApiKey[] };
  // Release 0.7 derives the ID from the address.
  const id =
    apiKeys.find((key) => key.name === name)?.holderId ??
    hash('sha256', JSON.stringify(['', `${name}@example.com`])).slice(0, 24);
  return (await send(node, { method: 'POST', path: `/api/v1/users/${id}/invitation`, body: {} })) as Invitation;
}

/** Creates a link with an API key, and returns the request with which that key reads it. */
async function writeOwnLink(node: TestNode, code: string, token: string): Promise<Query> {
  const headers = { authorization: `Bearer ${token}` };
  await send(node, { method: 'POST', path: '/api/v1/links', headers, body: { code, url } });
  return { ...getLink(code), headers };
}

/** Creates a key whose creator ID is an address, as the console of release 0.6 did for each person. */
async function writeAddressKey(node: TestNode, name: string): Promise<Query> {
  const body = { name, role: 'member', creatorId: `${name}@example.com` };
  const key = (await send(node, { method: 'POST', path: '/api/v1/api-keys', body })) as { readonly token: string };
  return writeOwnLink(node, `i1-${name}-key`, key.token);
}

/** Invites people with and without an earlier key or a later single sign-on, and leaves one invitation unused. */
export async function writeInvitations(node: TestNode): Promise<Query[]> {
  await put(node, `teams/${team}`, {});
  const queries: Query[] = [];
  for (const name of [...keyHolders, 'newsletter']) queries.push(await writeAddressKey(node, name));
  for (const name of ['ida', ...keyHolders, ...Object.keys(invitedAccounts)]) {
    const { userId, token } = await (keyHolders.includes(name) ? inviteKeyHolder : invite)(node, name);
    const browser = new SignInClient(node.api);
    assert.equal(await browser.accept(token), 204);
    const key = await browser.createKey(`laptop of ${name}`);
    const headers = sessionHeaders(browser.cookies.values());
    const code = `i1-${name}`;
    queries.push(await writeOwnLink(node, code, key.token), { ...getLink(code), headers }, get(`users/${userId}`));
  }
  for (const account of Object.keys(invitedAccounts)) {
    const browser = new SignInClient(node.api);
    await browser.signIn(account);
    queries.push(get(`users/${(await browser.session()).userId}`));
  }
  const { token } = await invite(node, 'una');
  return [...queries, { method: 'POST', path: '/api/v1/session:preview', body: { token } }];
}

/** Updates a live and a deleted link through an import, and combines a redirect status with `forwardQuery`. */
export async function writeImportUpdates(node: TestNode): Promise<Query[]> {
  const codes = ['y1-updated', 'y1-revived'];
  const rows = (path: string, clicks: number): object[] =>
    codes.map((code) => ({ code, url: `${url}${path}`, creatorId: 'importer', clicks }));
  await post(node, 'links:import', { links: rows('first', 1) });
  await send(node, { ...getLink('y1-revived'), method: 'DELETE' });
  await post(node, 'links:import', { links: rows('second', 5), onConflict: 'update', keepEdits: false });
  await createLink(node, 's1-query', { redirectStatus: 301, forwardQuery: true });
  return [
    ...codes.flatMap((code) => [getLink(code), { visit: code }, get(`links:history?code=${code}`)]),
    { visit: 's1-query?from=print' },
  ];
}
