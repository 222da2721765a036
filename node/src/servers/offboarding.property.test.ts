// SPDX-License-Identifier: Apache-2.0
// A person collects credentials, links and reports in a random order, and is then offboarded in one of three ways.
import type { Invitation, Methods } from '@shortlink/client/api.gen.ts';
import { defined } from '@shortlink/common/assert.ts';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { email, rolesOf, startPeople, statusOf } from './testing/people-fixture.ts';
import type { People } from './testing/people-fixture.ts';

interface World extends People {
  readonly clients: Methods[];
  readonly signed: Methods[];
  readonly urls: Invitation[];
  readonly reports: { readonly token: string; readonly code?: string }[];
  /** The latest session from an invitation or single sign-on. */
  session?: Methods;
  usesProvider?: true;
}

const options = { deadlineMs: Infinity };

async function addKey(world: World, { token }: { readonly token: string }): Promise<void> {
  const key = world.using({ token });
  const session = world.browser();
  const { creatorId } = await session.createSession({ body: { token } });
  world.signed.push(world.using(await key.issueToken({ body: { grants: [`read owner=${creatorId}`] } })));
  world.clients.push(session, key);
}

function addSession(world: World, session: Methods): void {
  world.session = session;
  world.clients.push(session);
}

const steps = {
  invite: async (world) => {
    if (!world.usesProvider)
      addSession(world, await world.accept(await world.admin.createInvitation({ id: world.id, body: {} })));
  },
  keepInvitation: async ({ usesProvider, urls, admin, id }) => {
    if (!usesProvider) urls.push(await admin.createInvitation({ id, body: {} }));
  },
  keepDeviceUrl: async ({ usesProvider, urls, session }) => {
    if (session && !usesProvider) urls.push(await session.addDevice());
  },
  personalKey: async (world) => {
    if (world.session) await addKey(world, await world.session.createPersonalKey({ body: { name: 'laptop' } }));
  },
  promote: async ({ usesProvider, admin, id }) => {
    if (!usesProvider) await admin.updateUser({ id, body: { role: 'contributor' } });
  },
  singleSignOn: async (world) => {
    addSession(world, await world.singleSignOn());
    world.usesProvider = true;
  },
} satisfies Record<string, (world: World) => Promise<void>>;

type Readmit = () => Promise<unknown>;

async function disable({ admin, id, singleSignOn }: World): Promise<Readmit> {
  await admin.updateUser({ id, body: { disabled: true } });
  await expect(singleSignOn()).rejects.toThrow('disabled');
  return async () => admin.updateUser({ id, body: { disabled: false } });
}

async function remove({ admin, id, invite }: World): Promise<Readmit> {
  await admin.deleteUser({ id });
  expect((await admin.listTeams()).teams).toMatchObject([{ members: [] }]);
  return invite;
}

async function deactivate({ api, singleSignOn }: World): Promise<Readmit> {
  const { id } = await api.scimUsers.create({ userName: email, externalId: 'ann', active: false }, options);
  expect(await api.scimUsers.get(id, options)).toMatchObject({ active: false });
  await expect(singleSignOn()).rejects.toThrow('deactivated');
  return async () => api.scimUsers.update(id, (old) => ({ ...old, active: true }), options);
}

const offboardings = { disabled: disable, deleted: remove, deactivated: deactivate };

async function expectOwnership({ reports, read }: World, client: Methods): Promise<void> {
  const { code } = await client.createLink({ body: { url: 'https://example.com/' } });
  reports.push(await client.createSharedReport({ body: { code } }));
  for (const report of reports) {
    expect(await read(report)).toBe(200);
    await client.updateLink({ code: defined(report.code, 'the code'), body: { title: code } });
  }
  expect((await client.listTeams()).teams).toMatchObject([{ isMember: true }]);
}

async function expectNoAccess({ clients, signed, urls, reports, accept, read }: World): Promise<void> {
  expect(new Set(await rolesOf(...clients, ...signed))).toEqual(new Set([401]));
  for (const url of urls) expect(await statusOf(accept(url))).toBe(404);
  for (const report of reports) expect(await read(report)).toBe(404);
}

test.for(['disabled', 'deleted', 'deactivated'] as const)(
  'a person keeps their links, team and reports until they are %s, after which no earlier credential ever works',
  { tags: ['integration'], timeout: 120_000 },
  async (way) => {
    const history = fc.array(fc.constantFrom(...(Object.keys(steps) as (keyof typeof steps)[])), { maxLength: 5 });
    const property = fc.asyncProperty(fc.boolean(), history, async (startsWithKey, names) => {
      const world: World = { ...(await startPeople()), clients: [], signed: [], urls: [], reports: [] };
      const { admin, id, clients } = world;
      const bob = world.using(
        await admin.createApiKey({ body: { name: 'Ann', role: 'member', creatorId: `b${email}` } }),
      );
      if (startsWithKey) await addKey(world, await world.addPerson());
      else addSession(world, await world.accept(await world.invite()));
      await admin.setTeam({ name: 'sales', body: {} });
      await admin.updateUser({ id, body: { addTeams: ['sales'] } });
      for (const name of [undefined, ...names]) {
        if (name !== undefined) await steps[name](world);
        await expectOwnership(world, defined(clients.at(-1), 'a credential'));
      }
      const undo = await offboardings[way](world);
      await expectNoAccess(world);
      await undo();
      await expectNoAccess(world);
      expect((await (await world.singleSignOn()).getSession()).userId === id).toBe(way !== 'deleted');
      await expectNoAccess(world);
      expect(await rolesOf(bob)).toEqual(['member']);
    });
    await fc.assert(property, { numRuns: 12 });
  },
);
