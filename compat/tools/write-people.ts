// SPDX-License-Identifier: Apache-2.0
// Writes every kind of person and key on release 0.10. Each function also names the credentials that must be rejected afterwards.
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { createManagedKey } from '../../e2e/harness/managed-data.ts';
import { SignInClient } from '../../e2e/harness/sign-in-client.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { adminToken } from './admin-token.ts';
import { get, put } from './api-requests.ts';
import { Credentials, sessionHeaders } from './credentials.ts';
import { send } from './questions.ts';
import type { Query } from './questions.ts';

function account(name: string, fields: object = {}): Record<string, unknown> {
  return { name, email: `${name}@example.com`, email_verified: true, groups: ['staff'], ...fields };
}

/** The accounts of the identity provider. Sue and Lou lose their groups during the recording. */
export const peopleAccounts = {
  sol: account('sol'),
  sue: account('sue', { groups: ['admins'] }),
  lou: account('lou', { groups: ['admins'] }),
  uma: account('uma', { email_verified: false }),
  dora: account('dora'),
  ren: account('ren'),
  sid: account('sid'),
  'amy.lee': account('amy.lee'),
  max: account('max'),
  ken: account('ken'),
  dot: account('dot'),
  ben: account('ben'),
};

const scimUsers = '/scim/v2/Users';

export async function writePeople(node: TestNode): Promise<Query[]> {
  const all = new Credentials(node, 'c1');
  const rejected: RegExp[] = [];
  const writers = [writeActive, writeChangedRoles, writeDisabled, writeDeactivated, writeMergedAndDeleted];
  for (const write of [...writers, writeKeyHolders, writeServiceKeys]) rejected.push(...(await write(all)));
  await all.expectRejected(rejected);
  const lists = [get('users?limit=1000'), get('users?limit=1000&addressKeys=true'), get('api-keys?limit=1000')];
  return [...all.queries(), ...lists, { method: 'GET', path: scimUsers }];
}

/** Writes people who have access, and one who has not accepted her invitation. */
async function writeActive(all: Credentials): Promise<RegExp[]> {
  await put(all.node, 'teams/support', {});
  const ivy = await all.invite('ivy', { teams: ['support'] });
  await all.addKeysFor(ivy);
  await all.addKey('ivy: key above her role', { role: 'editor', creatorId: `person:${ivy.id}` });
  await all.addKey('ivy: key with grants', {
    role: undefined,
    grants: ['read stream=news'],
    creatorId: `person:${ivy.id}`,
  });
  const headers = sessionHeaders(ivy.browser.cookies.values());
  const teamKey = await all.create<Api.CreatedPersonalKey>('personal-keys', { name: 'desk', team: 'support' }, headers);
  await all.addToken('ivy: personal key for a team', teamKey.token);
  const lost = await ivy.browser.createKey('lost laptop');
  await all.addToken('ivy: revoked personal key', lost.token);
  await send(all.node, { method: 'DELETE', path: `/api/v1/personal-keys/${lost.id}`, headers });

  const ian = await all.invite('ian', { role: 'admin' });
  await all.addDerived('ian', (await ian.browser.createKey('script')).token);
  const otto = await all.invite('otto');
  await send(all.node, { method: 'DELETE', path: `/api/v1/users/${otto.id}/sessions` });
  const { userId } = await all.create<Api.Invitation>('users', { email: 'pia@example.com', role: 'member' });
  await all.addKeysFor({ name: 'pia', id: userId });

  await provision(all, 'sol');
  await all.addKeysFor(await all.signIn('sol'));
  // An unverified address selects nobody.
  await all.addKeysFor(await all.signIn('uma'));
  return [/^ivy: revoked/, /^otto: session/];
}

/** Writes an administrator who became a member, and one who lost every role, which suspends his keys. */
async function writeChangedRoles(all: Credentials): Promise<RegExp[]> {
  for (const [name, groups] of [['sue', ['staff']] as const, ['lou', []] as const]) {
    const person = await all.signIn(name);
    await all.addKeysFor(person, 'admin');
    await all.addDerived(name, (await person.browser.createKey('script')).token);
    peopleAccounts[name]['groups'] = groups;
    await new SignInClient(all.node.api).signIn(name);
  }
  return [/^lou: (?!key for user:ID)/];
}

/** Writes two disabled people, and one who was enabled again. */
async function writeDisabled(all: Credentials): Promise<RegExp[]> {
  const dirk = await all.invite('dirk', { role: 'admin' });
  await all.addDerived('dirk', (await dirk.browser.createKey('script')).token);
  const ren = await all.signIn('ren');
  for (const person of [dirk, await all.signIn('dora'), ren]) {
    await all.addKeysFor(person);
    await setDisabled(all, person.id, true);
  }
  await setDisabled(all, ren.id, false);
  await all.signIn('ren', 'ren after his return');
  return [/^(dirk|dora|ren): (?!key for user:ID)/];
}

/** Writes the people whom SCIM deactivated or renamed, and one whose invitation a deactivation misses. */
async function writeDeactivated(all: Credentials): Promise<RegExp[]> {
  for (const person of [await all.signIn('sid'), await all.invite('dina')]) {
    await all.addKeysFor(person);
    await provision(all, person.name, { active: false });
  }
  for (const name of ['rita', 'rex']) {
    await all.addKeysFor(await all.invite(name));
    const renamed = { userName: `${name}.lee@example.com` };
    await provision(all, name, renamed, ...(name === 'rex' ? [{ ...renamed, active: false }] : []));
  }
  await all.invite('amy', { role: 'admin' });
  await all.signIn('amy.lee', 'amy at the provider');
  await provision(all, 'amy.lee', { active: false });
  await provision(all, 'nora');
  return [/^(sid|dina|rex): (?!key for user:ID)/, /^amy at the provider:/];
}

/** Writes a merged person, and two deleted ones, of whom one has a successor at her address. */
async function writeMergedAndDeleted(all: Credentials): Promise<RegExp[]> {
  const [source, target] = [await all.invite('max.old'), await all.signIn('max')];
  for (const person of [source, target]) await all.addKeysFor(person);
  for (let page: { readonly nextCursor?: string } | undefined; page === undefined || page.nextCursor !== undefined;)
    page = await all.create(`users/${target.id}/merge`, { from: source.id, cursor: page?.nextCursor });
  for (const person of [await all.invite('della'), await all.signIn('dot')]) {
    await all.addKeysFor(person);
    await send(all.node, { method: 'DELETE', path: `/api/v1/users/${person.id}` });
  }
  await all.invite('successor of della', { email: 'della@example.com' });
  return [/^max\.old: session/, /^(della|dot): (?!key for user:ID)/];
}

/** Writes the people who began with only a key, and the keys that matched nobody. */
async function writeKeyHolders(all: Credentials): Promise<RegExp[]> {
  const addHolder = async (name: string): Promise<Api.CreatedApiKey & { readonly holderId: string }> => {
    const key = await all.addKey(`${name}: key for the address`, { creatorId: `${name}@example.com` });
    const holderId = defined(key.holderId, 'the holder of an address key');
    await all.addKey(`${name}: key for user:ID`, { creatorId: `user:${holderId}` });
    return { ...key, holderId };
  };
  await addHolder('kit');
  await all.addKey('kit: key in another spelling', { role: 'viewer', creatorId: 'Kit@Example.com' });
  await addHolder('ken');
  await all.signIn('ken');
  await setDisabled(all, (await addHolder('kora')).holderId, true);
  for (const name of ['karl', 'kurt']) await revoke(all, (await addHolder(name)).id);
  await all.invite('successor of kurt', { email: 'kurt@example.com', adopt: false });
  await all.addKey('predecessor of paul: application key', { creatorId: 'paul@example.com', application: true });
  await all.addKey('paul: key for person:ID', { creatorId: `person:${(await all.invite('paul')).id}` });

  for (const name of ['nobody', 'nils'])
    await all.addKey(`${name}: unmatched key`, { creatorId: `person:${name}@example.com` });
  await provision(all, 'nils', { active: false });
  await all.addKey('nobody: key for user:ID', { creatorId: `user:${'0'.repeat(24)}` });
  return [/^(kora|karl|kurt): key for the address/, /^nils:/];
}

/** Writes the keys that belong to no person. */
async function writeServiceKeys(all: Credentials): Promise<RegExp[]> {
  const change = async (id: string, body: object): Promise<unknown> =>
    send(all.node, { method: 'PATCH', path: `/api/v1/api-keys/${id}`, body });
  for (const role of ['viewer', 'member', 'contributor', 'editor', 'auditor'])
    await all.addKey(`service: ${role}`, { role });
  await all.addDerived('service', (await all.addKey('service: admin', { role: 'admin' })).token);
  await all.addKey('service: grants', { role: undefined, grants: ['write links=all'], requestsPerMinute: 6000 });
  await all.addKey('service: key of a team', { creatorId: 'team:support' });
  await all.addKey('application: key for an address', { creatorId: 'shop@example.com', application: true });
  await all.addKey('application: key for a person', { creatorId: 'person:ivy@example.com', application: true });
  const detached = await all.addKey('application: detached key', { creatorId: 'billing@example.com' });
  await change(detached.id, { application: true });
  await change((await all.addKey('expired: key', {})).id, { expiresAt: new Date(Date.now() - 1000) });
  const revoked = await all.addKey('revoked: key', { role: 'admin' });
  await all.addDerived('revoked', revoked.token);
  await revoke(all, revoked.id);
  await all.addToken('managed: key', (await createManagedKey(all.node, adminToken, 'k8s-key:web/shop')).token);
  const replaced = await createManagedKey(all.node, adminToken, 'k8s-key:web/former');
  await all.addToken('revoked: managed key', replaced.token);
  await revoke(all, replaced.id);
  return [/^(expired|revoked):/];
}

/** Creates an active SCIM account, and then replaces it with each of `changes`. */
async function provision({ node }: Credentials, name: string, ...changes: readonly object[]): Promise<void> {
  const schemas = ['urn:ietf:params:scim:schemas:core:2.0:User'];
  const body = { schemas, userName: `${name}@example.com`, externalId: name, active: true };
  const { id } = (await send(node, { method: 'POST', path: scimUsers, body })) as { readonly id: string };
  for (const change of changes)
    await send(node, { method: 'PUT', path: `${scimUsers}/${id}`, body: { ...body, ...change } });
}

async function setDisabled({ node }: Credentials, id: string, disabled: boolean): Promise<void> {
  await send(node, { method: 'PATCH', path: `/api/v1/users/${id}`, body: { disabled } });
}

async function revoke({ node }: Credentials, id: string): Promise<void> {
  await send(node, { method: 'DELETE', path: `/api/v1/api-keys/${id}` });
}
