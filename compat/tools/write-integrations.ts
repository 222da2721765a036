// SPDX-License-Identifier: Apache-2.0
// Writes the kinds of data that release 0.11 introduced.
import type { Api } from '@shortlink/client';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { userAgents } from '../../e2e/harness/user-agents.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { createLink, get, getLink, post } from './api-requests.ts';
import { Credentials } from './credentials.ts';
import { send, visit } from './questions.ts';
import type { Query } from './questions.ts';

const url = 'https://example.com/';
const creatorId = 'shop';

/** Writes external IDs on links that are live, deleted, purged and transferred, and one that was replaced. */
export async function writeExternalIds(node: TestNode): Promise<Query[]> {
  const states = ['live', 'deleted', 'purged', 'transferred', 'replaced'];
  for (const state of states) await createLink(node, `g1-id-${state}`, { creatorId, externalId: `Order-${state}` });
  for (const code of ['g1-id-deleted', 'g1-id-purged']) await send(node, { ...getLink(code), method: 'DELETE' });
  await post(node, 'links:purge', { code: 'g1-id-purged' });
  await post(node, 'links:transfer', { code: 'g1-id-transferred', creatorId: 'warehouse' });
  await send(node, { ...getLink('g1-id-replaced'), method: 'PATCH', body: { externalId: 'Order-new' } });
  const create = { method: 'POST', path: '/api/v1/links', body: { url, creatorId, externalId: 'Order-generated' } };
  await send(node, create);
  return [
    create,
    ...[...states, 'new', 'generated'].map((id) => get(`links:find?creatorId=${creatorId}&externalId=Order-${id}`)),
    get('links:find?creatorId=warehouse&externalId=Order-transferred'),
    ...states.map((state) => getLink(`g1-id-${state}`)),
  ];
}

/** Writes a link with a card, and a limited link that asks for confirmation by default. */
export async function writeCardAndLimit(node: TestNode): Promise<Query[]> {
  await createLink(node, 'k1-card', {
    cardTitle: 'Sale',
    cardDescription: 'Until Sunday',
    cardImageUrl: `${url}a.png`,
  });
  await createLink(node, 'k1-once', { maxVisits: 1 });
  return [
    ...['k1-card', 'k1-once'].flatMap((code) => [getLink(code), { visit: code }]),
    { visit: 'k1-card', headers: { 'user-agent': userAgents.slack } },
  ];
}

/** Writes click events, and a paused webhook for those of one owner. */
export async function writeClickEvents(node: TestNode): Promise<Query[]> {
  const code = 'r1-reported';
  const body = { url: 'https://receiver.invalid/clicks', types: ['link.clicked'], creatorId };
  const { id } = (await send(node, { method: 'POST', path: '/api/v1/webhooks', body })) as { readonly id: string };
  await send(node, { method: 'PATCH', path: `/api/v1/webhooks/${id}`, body: { paused: true } });
  await createLink(node, code, { creatorId, externalId: 'Order-reported', reportClicks: true });
  await visit(node, { visit: code, headers: { 'user-agent': userAgents.iPhone } });
  const clicks = get(`events?code=${code}&type=link.clicked`);
  const isReported = async (): Promise<boolean> =>
    ((await send(node, clicks)) as { readonly events: readonly unknown[] }).events.length > 0;
  await eventually('the click to be reported', isReported, 60_000);
  return [getLink(code), clicks, get(`events?code=${code}`)];
}

/** Writes the first failure of a destination, which does not need attention yet. */
export async function writeOutage(node: TestNode): Promise<Query[]> {
  const code = 'q1-unreachable';
  await createLink(node, code, {});
  await post(node, 'attention:report', { links: [], unreachable: [{ code, urls: [url] }] });
  return [getLink(code)];
}

/** Writes keys that were bound to their person from the start, and one that was then detached. */
export async function writeBoundKeys(node: TestNode): Promise<Query[]> {
  const all = new Credentials(node, 'c2');
  const [bea, ben] = [await all.invite('bea'), await all.signIn('ben')];
  for (const person of [bea, ben]) await all.addKeysFor(person);
  const detached: Api.ApiKey = await all.addKey('bea: detached key', { creatorId: `person:${bea.id}` });
  await send(node, { method: 'PATCH', path: `/api/v1/api-keys/${detached.id}`, body: { application: true } });
  await all.expectRejected([]);
  return all.queries();
}
