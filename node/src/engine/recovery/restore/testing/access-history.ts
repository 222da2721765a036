// SPDX-License-Identifier: Apache-2.0
// Generates histories in which people, keys, teams, reports, webhooks, domains and links gain and lose access.
import type { EventType } from '@shortlink/common/admin/audit-events.ts';
import { defined } from '@shortlink/common/assert.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import type { SimRandom } from '../../../../../sim/world/sim-random.ts';
import { updateLink } from '../../../../core/statemachine/testing/commands.ts';
import type { Credentials } from '../../../../servers/auth/credentials.ts';
import { userPolicy } from '../../../../servers/testing/api-fixture.ts';
import { detachKey } from '../../../../services/people/held-keys.ts';
import { signIn } from '../../../../services/people/provider-sign-in.ts';
import {
  deactivate,
  deleteUser,
  disableUser,
  enableUser,
  reactivate,
  signOutEverywhere,
  suspendUser,
} from '../../../../services/people/user-lifecycle.ts';
import type { User } from '../../../../services/people/users.ts';
import { linearizable, timeout } from '../../../resharding/testing/resharding-cluster.ts';
import { url } from './restored-cluster.ts';
import type { Started } from './restored-cluster.ts';

export const codes = ['a', 'b', 'c'];
export const creatorIds = ['team:news', 'team:sales', 'shop'];
export const bannedHost = 'www.bad.test';
const types: readonly EventType[] = ['link.created', 'link.updated', 'link.deleted'];

/** What a history has handed out. */
export interface Issued {
  readonly credentials: Map<string, Credentials>;
  /** The token of each report, by its ID. */
  readonly reports: Map<string, string>;
  readonly people: string[];
  readonly keys: string[];
  readonly webhooks: string[];
}

/** Returns the steps of a history. A step may fail, for example because an earlier one has deleted its subject. */
export function stepsOf(old: Started, random: SimRandom, issued: Issued) {
  const { users, apiKeys, links, sharedReports, webhooks, cluster } = old;
  const some = <T>(items: readonly T[]): T[] => items.filter(() => random.chance(0.6));
  const maybe = <T>(value: T): T | undefined => (random.chance(0.5) ? value : undefined);
  const inHours = (): number => Math.floor(cluster.chunks.cluster.nowMs) + random.between(1, 9) * 3_600_000;
  const issue = (kind: string, credentials: Partial<Credentials>): void => {
    const name = `${kind} ${issued.credentials.size}`;
    issued.credentials.set(name, { authorization: undefined, hasClientCertificate: false, ...credentials });
  };
  const issueKey = ({ key, token }: Awaited<ReturnType<typeof apiKeys.create>>): void => {
    issued.keys.push(key.id);
    issue('key', { authorization: `Bearer ${token}` });
  };
  const ofPerson = (change: (user: User) => Promise<unknown>) => async (): Promise<void> => {
    const user = await users.find(random.pick(issued.people), linearizable);
    if (user !== undefined) await change(user);
  };
  const key = (): string => random.pick(issued.keys);
  const issuerId = (): string => (random.chance(0.5) ? `key:${key()}` : `user:${random.pick(issued.people)}`);
  const report = async () => sharedReports.get(random.pick([...issued.reports.keys()]), timeout);
  const webhook = (): string => random.pick(issued.webhooks);
  const changeLink = (changes: () => Parameters<typeof links.update>[1]) => async () =>
    links.update(random.pick(codes), changes(), timeout);

  const grants = {
    async invite() {
      const email = `p${issued.people.length}@a.test`;
      const user = users.newInvited(users.idOfAddress(email), email, email, random.pick(roles));
      issued.people.push((await users.add(user, timeout)).id);
      const parent = { id: `user:${user.id}`, token: defined(user.invited, 'an invitation').sessionEpoch, role: '' };
      issue('session', { session: (await old.sessions.create(parent, timeout)).token });
    },
    async singleSignOn() {
      const subject = `s${random.int(3)}`;
      const email = random.pick([`${subject}@a.test`, `p${random.int(3)}@a.test`]);
      const groups = [`${random.pick(roles)}s`, ...some(['staff', 'viewers'])];
      const profile = { issuer: userPolicy.issuer, subject, name: subject, email, verifiedAddress: email, groups };
      const { user, token } = await signIn(old, profile, Infinity);
      issued.people.push(user.id);
      issue('session', { session: token });
    },
    serviceKey: async () =>
      issueKey(await apiKeys.create({ name: 'app', role: random.pick(roles), creatorId: 'shop' }, timeout)),
    heldKey: ofPerson(async ({ id }) => {
      const request = { name: 'held', role: random.pick(roles), creatorId: `user:${id}`, holderId: id };
      issueKey(await apiKeys.create(request, timeout));
    }),
    personalKey: ofPerson(async (user) =>
      issueKey(await apiKeys.createPersonal(user, { name: 'own', creatorId: `user:${user.id}` }, timeout)),
    ),
    async team() {
      const team = { name: 'news', groups: some(['staff']), members: some(issued.people).map((id) => `user:${id}`) };
      await old.teams.put(team, { ...timeout, checkNew: async () => {} });
    },
    async report() {
      const request = { tag: 'spring', allDomains: true, issuerId: issuerId(), expiresAtMs: maybe(inHours()) };
      const created = await sharedReports.create(request, timeout);
      issued.reports.set(created.report.id, created.token);
    },
    async webhook() {
      issued.webhooks.push((await webhooks.create({ url: 'https://a.test/', types }, timeout)).id);
    },
    async domain() {
      const limits = { creators: some(['team:*', ...creatorIds]), reservedCodes: some(codes) };
      await old.domains.put({ name: random.pick(['default', 'go.test']), aliases: [], ...limits }, timeout);
    },
  };

  const changes = {
    role: ofPerson(async (user) => old.invitations.assign(user, { role: random.pick(roles) }, timeout)),
    address: ofPerson(async (user) => old.invitations.assign(user, { email: `s${random.int(3)}@a.test` }, timeout)),
    disable: ofPerson(async (user) => disableUser(old, user, timeout)),
    enable: ofPerson(async (user) => enableUser(old, user, timeout)),
    suspend: ofPerson(async (user) => suspendUser(old, user, timeout)),
    signOut: ofPerson(async (user) => signOutEverywhere(old, user, timeout)),
    deletePerson: ofPerson(async (user) => deleteUser(old, (await disableUser(old, user, timeout)).user, timeout)),
    deactivate: async () => deactivate(old, `s${random.int(3)}`, [`p${random.int(3)}@a.test`], timeout),
    reactivate: async () => reactivate(old, `s${random.int(3)}`, timeout),
    revokeKey: async () => apiKeys.revoke(key(), timeout),
    detachKey: async () => detachKey(old, await apiKeys.get(key(), linearizable), timeout),
    keyLimits: async () =>
      apiKeys.update(key(), { expiresAtMs: maybe(inHours()) ?? null, requestsPerMinute: maybe(10) ?? null }, timeout),
    async keyRole() {
      const { id, role } = await apiKeys.get(key(), linearizable);
      if (role !== 'custom') await apiKeys.update(id, { role: random.pick(roles) }, timeout);
    },
    deleteTeam: async () => old.teams.delete('news', timeout),
    moveReport: async () => sharedReports.update(await report(), { tag: random.pick(['spring', 'acme']) }, timeout),
    takeOverReport: async () => sharedReports.update(await report(), { issuerId: issuerId() }, timeout),
    revokeReport: async () => sharedReports.revoke(await report(), timeout),
    moveWebhook: async () => webhooks.update(webhook(), { url: `https://${random.pick(codes)}.test/` }, timeout),
    selectEvents: async () =>
      webhooks.update(
        webhook(),
        { types: [random.pick(types), ...some(types)], creatorId: maybe(random.pick(creatorIds)) ?? null },
        timeout,
      ),
    pauseWebhook: async () => webhooks.update(webhook(), { paused: random.chance(0.5) }, timeout),
    rotateSecret: async () => webhooks.rotate(webhook(), 0, timeout),
    deleteWebhook: async () => webhooks.delete(webhook(), timeout),
    password: async () =>
      cluster.write({
        ...updateLink(random.pick(codes)),
        attributes: { passwordHash: random.pick(['', 'one', 'two']) },
      }),
    limit: changeLink(() => ({ maxVisits: random.int(4) })),
    confirmation: changeLink(() => ({ confirmVisit: random.chance(0.5) })),
    start: changeLink(() => ({ validFromMs: maybe(inHours()) ?? 0 })),
    destination: changeLink(() => ({ url: random.pick([url, `https://${bannedHost}/`]) })),
    block: async () => links.setBlocked(random.pick(codes), random.chance(0.5), timeout),
    async ban() {
      const ban = await old.bans.add({ kind: 'host', value: '*.bad.test' }, timeout);
      await old.bans.blockMatching({ ...ban, blocked: true, dryRun: false }, timeout);
    },
  };
  return { grants, changes };
}
