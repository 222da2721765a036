// SPDX-License-Identifier: Apache-2.0
// Changes the people in the recorded volumes of each release. The recorded provider is no longer configured.
import { connect } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { freeBasePort } from '../e2e/harness/ports.ts';
import { SignInClient } from '../e2e/harness/sign-in-client.ts';
import { adminToken } from './tools/admin-token.ts';
import { raiseLevel } from './tools/levels.ts';
import { openVolumes } from './tools/open-volumes.ts';
import { unpackVolumes } from './tools/recorded-volumes.ts';
import { isSince } from './tools/releases.ts';

it.each(['0.5.0', '0.6.0', '0.7.0'] as const)(
  'the people of release %s stay as they are through an upgrade, and can then be invited, merged and offboarded',
  { timeout: 10 * 60_000, tags: ['slow'] },
  async (version) => {
    const { data, nodes, env, clockMs, answers } = unpackVolumes(version);
    await using cluster = await openVolumes({ data, nodes, env, basePort: await freeBasePort(nodes) }, clockMs);
    const origin = cluster.node(0).api;
    const { api } = connect({ nodes: [origin], token: adminToken, timeoutMs: 60_000 });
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
