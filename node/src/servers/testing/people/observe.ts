// SPDX-License-Identifier: Apache-2.0
// Finds out what a credential can do by trying it.
import { defined } from '@shortlink/common/assert.ts';
import type { Observation, Permission } from './model.ts';
import { Rejection } from './three-nodes.ts';
import type { Headers, ThreeNodes } from './three-nodes.ts';

export const team = 'sales';
export const url = 'https://example.com/';
/** A link that belongs to an application. */
export const foreignCode = 'foreign';

async function unlessRejected<T>(request: Promise<T>): Promise<T | undefined> {
  return request.catch((error: unknown) => {
    if (error instanceof Rejection) return undefined;
    throw error;
  });
}

export async function observeCaller(nodes: ThreeNodes, headers: Headers): Promise<Observation | undefined> {
  const client = nodes.client(headers);
  const session = await unlessRejected(client.getSession());
  if (session === undefined) return undefined;
  const trial = await unlessRejected(client.importLinks({ body: { links: [{ code: 'trial', url }], dryRun: true } }));
  const permissions: Permission[] = trial?.results[0]?.status === 'created' ? ['create'] : [];
  if (await unlessRejected(client.getLink({ code: foreignCode }))) permissions.push('readAll');
  if (await unlessRejected(client.updateLink({ code: foreignCode, body: { url } }))) permissions.push('editAll');
  if (await unlessRejected(client.listBans())) permissions.push('administer');
  const forTeam = await unlessRejected(nodes.client({ ...headers, 'x-shortlink-team': team }).getSession());
  const own = await unlessRejected(client.listLinks({ creatorId: defined(session.creatorId, 'the owner ID') }));
  return {
    permissions,
    isInTeam: forTeam?.creatorId === `team:${team}`,
    links: own?.links.map(({ code }) => code) ?? [],
  };
}

/** Observes a token that has a single use. */
export async function observeRequest(request: Promise<object>): Promise<Observation | undefined> {
  return (await unlessRejected(request)) && { permissions: [], isInTeam: false, links: undefined };
}
