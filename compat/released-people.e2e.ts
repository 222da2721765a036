// SPDX-License-Identifier: Apache-2.0
// Migrates and changes the people in the recorded volumes of each release. Before 0.10, their provider is not configured.
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { freeBasePort } from '../e2e/harness/ports.ts';
import { SignInClient } from '../e2e/harness/sign-in-client.ts';
import { adminToken } from './tools/admin-token.ts';
import { raiseLevel } from './tools/levels.ts';
import { migratedCredentials, peopleLists } from './tools/migrated-keys.ts';
import { openVolumes } from './tools/open-volumes.ts';
import { call } from './tools/questions.ts';
import type { ApiRequest } from './tools/questions.ts';
import { unpackVolumes } from './tools/recorded-volumes.ts';
import { isSince, releasedVersions } from './tools/releases.ts';

interface Recorded {
  readonly question: ApiRequest;
  readonly answer: {
    readonly status: number;
    readonly body: { readonly users?: readonly Api.User[]; readonly apiKeys?: readonly Api.ApiKey[] } | null;
  };
}

/** Opens the volumes of a release, and returns its recorded reads. */
async function open(version: (typeof releasedVersions)[number], options: Readonly<Record<string, string>> = {}) {
  const { data, nodes, env, clockMs, allAnswers } = unpackVolumes(version);
  const { SHORTLINK_AUTH_INVITATIONS: _, ...defaults } = env;
  const basePort = await freeBasePort(nodes);
  const cluster = await openVolumes({ data, nodes, env: { ...defaults, ...options }, basePort }, clockMs);
  const { api } = connect({ nodes: [cluster.node(0).api], token: adminToken, timeoutMs: 60_000 });
  const reads = allAnswers.filter(
    ({ question }) => 'path' in question && question.method === 'GET',
  ) as readonly Recorded[];
  const sessions = reads.filter(({ question }) => question.credential && question.path.endsWith('/session'));
  const sessionOf = async (name: string) =>
    call(
      cluster.node(1),
      defined(
        sessions.find(({ question }) => question.credential === name),
        name,
      ).question,
    );
  return {
    cluster,
    api,
    reads,
    sessions,
    sessionOf,
    [Symbol.asyncDispose]: async () => cluster[Symbol.asyncDispose](),
  };
}

for (const version of releasedVersions.filter((one) => isSince(one, '0.4.0')))
  it(
    `the migration keeps the people, keys and owners of release ${version}, and widens no access`,
    { timeout: 10 * 60_000, tags: version === releasedVersions.at(-1) ? [] : ['slow'] },
    async () => {
      await using opened = await open(version, { SHORTLINK_AUTH_INVITATIONS: 'true' });
      const { cluster, api, reads, sessionOf } = opened;
      const lists = reads.filter(({ question }) => peopleLists.test(question.path) && question.headers === undefined);
      // Nothing has used a key yet, so only the job can have stored the holders.
      const people = lists
        .flatMap(({ answer }) => answer.body?.users ?? [])
        .map(({ id, creatorId }) => [id, creatorId]);
      const listed = async () =>
        (await api.listUsers({ limit: 1000 })).users.map(({ id, creatorId }) => [id, creatorId]);
      await expect.poll(listed, { timeout: 60_000 }).toEqual(expect.arrayContaining(people));

      for (const { question, answer } of reads) {
        const isLink = /^\/api\/v1\/links\/[^/?]+$/.test(question.path) && answer.status === 200;
        if (question.headers === undefined && !isLink) continue;
        const { status, body } = await call(cluster.node(1), question);
        const name = `${question.credential} ${question.path}`;
        const isChanged = migratedCredentials.has(question.credential ?? '');
        if (!isChanged) expect.soft(status, name).toBe(answer.status);
        else if (answer.status >= 400) expect.soft(status, name).toBeGreaterThan(400);
        if (isLink && status === 200)
          expect.soft(body, name).toHaveProperty('creatorId', Reflect.get(Object(answer.body), 'creatorId'));
      }
      const { apiKeys } = await api.listApiKeys({ limit: 1000 });
      for (const { id, name, role, status } of lists.flatMap(({ answer }) => answer.body?.apiKeys ?? []))
        expect(apiKeys.find((key) => key.id === id)).toMatchObject({
          name,
          role,
          ...(status !== 'active' && { status }),
        });
      if (!isSince(version, '0.10.0')) return;

      for (const [name, response] of migratedCredentials)
        expect.soft(await sessionOf(name), name).toMatchObject(response);
      const ownId = { body: { creatorId: expect.stringMatching(/^key:/) } };
      await expect
        .poll(async () => sessionOf('application: key for a person'), { timeout: 30_000 })
        .toMatchObject(ownId);
      const key = defined(
        apiKeys.find(({ name }) => name === 'kurt: key for user:ID'),
        'the key',
      );
      expect(key.suspension).toContain(`api-key detach ${key.id}`);
      await api.updateApiKey({ id: key.id, body: { application: true } });
      await expect.poll(async () => sessionOf(key.name), { timeout: 30_000 }).toMatchObject(ownId);
    },
  );

it(
  'by default, the invited people of release 0.10 are suspended beside a provider, except administrators',
  { timeout: 10 * 60_000, tags: ['slow'] },
  async () => {
    await using opened = await open('0.10.0');
    const { api, sessions, sessionOf } = opened;
    for (const { question, answer } of sessions.filter((one) => one.answer.status === 401))
      expect.soft(await sessionOf(String(question.credential))).toMatchObject({ status: answer.status });
    for (const name of ['ivy: session', 'ivy: personal key', 'kit: key for the address'])
      expect(await sessionOf(name)).toMatchObject({
        status: 401,
        body: { detail: expect.stringContaining('auth.invitations') },
      });
    for (const name of [
      'ian: session',
      'ian: personal key',
      'sol: personal key',
      'sol: key for user:ID',
      'service: admin',
    ])
      expect(await sessionOf(name), name).toMatchObject({ status: 200 });
    const { users } = await api.listUsers({ limit: 1000 });
    expect(users.find(({ email }) => email === 'ian@example.com')).toMatchObject({ standIn: true });
  },
);

it.each(['0.5.0', '0.6.0', '0.7.0'] as const)(
  'the people of release %s stay as they are through an upgrade, and can then be invited, merged and offboarded',
  { timeout: 10 * 60_000, tags: ['slow'] },
  async (version) => {
    const { data, nodes, env, clockMs, answers } = unpackVolumes(version);
    await using cluster = await openVolumes({ data, nodes, env, basePort: await freeBasePort(nodes) }, clockMs);
    const origin = cluster.node(0).api;
    const { api } = connect({ nodes: [origin], token: adminToken, timeoutMs: 60_000 });
    // Listing the keys stores their holders, if the migration has not done so yet.
    await api.listApiKeys();
    const { users } = await api.listUsers({ addressKeys: true });
    const named = (name: string): Api.User =>
      defined(
        users.find((user) => user.name === name),
        name,
      );
    const [ann, leo] = [named('Ann'), named('Leo')];
    await raiseLevel(cluster.nodes);
    expect((await api.listUsers({ addressKeys: true })).users).toEqual(users);

    const browser = new SignInClient(origin);
    await browser.accept((await api.createInvitation({ id: ann.id, body: { role: 'member' } })).token);
    expect(await browser.session()).toMatchObject({ userId: ann.id });
    expect(await (await browser.get(`${origin}/api/v1/personal-keys`)).text()).toContain('laptop of ann');
    await expect(api.createInvitation({ id: leo.id, body: { role: 'member' } })).rejects.toThrow('disabled');
    if (!isSince(version, '0.7.0')) return;

    /** Reads a link with each key and session with which the release read it. */
    const statusesOf = async (code: string): Promise<number[]> =>
      Promise.all(
        answers
          .flatMap(({ question }) => ('path' in question && question.path.endsWith(`/${code}`) ? question : []))
          .map(async ({ path, headers = {} }) => (await fetch(origin + path, { headers })).status),
      );
    const [invited, account] = [named('dan@example.com'), named('Dan')];
    expect(invited.duplicateIds).toEqual([account.id]);
    expect(await api.mergeUser({ id: account.id, body: { from: invited.id } })).toMatchObject({
      movedLinks: 1,
      holdings: { teams: ['invited'] },
    });
    expect(await statusesOf('i1-dan')).toEqual([200, 200]);

    expect([await statusesOf('i1-kay'), await statusesOf('i1-kay-key')]).toEqual([[200, 200], [200]]);
    await api.deleteUser({ id: named('kay').id });
    const successor = await api.inviteUser({ body: { email: 'kay@example.com', role: 'member' } });
    expect(successor.userId).not.toBe(named('kay').id);
    expect(successor.adoptable).toMatchObject({ links: 2 });
    expect([await statusesOf('i1-kay'), await statusesOf('i1-kay-key')]).toEqual([[401, 401], [401]]);
    expect([await statusesOf('i1-ida'), await statusesOf('i1-newsletter-key')]).toEqual([[200, 200], [200]]);
  },
);
