// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { email, startPeople } from '../../testing/people-fixture.ts';

test('a transfer to a disabled person, and adding them to a team, warn that they have no access', async () => {
  const { admin, invite } = await startPeople();
  const { userId } = await invite();
  const creatorId = `user:${userId}`;
  for (const code of ['a', 'b']) await admin.createLink({ body: { code, url: 'https://example.com/' } });
  expect(await admin.transferLink({ body: { code: 'a', creatorId } })).not.toHaveProperty('warnings');
  await admin.updateUser({ id: userId, body: { disabled: true } });
  const warned = { warnings: [expect.stringContaining('Ann is disabled')] };
  expect(await admin.transferLink({ body: { code: 'b', creatorId: email } })).toMatchObject(warned);
  const setTeam = async () => admin.setTeam({ name: 'sales', body: { members: [creatorId] } });
  expect(await setTeam()).toMatchObject(warned);
  expect(await setTeam()).not.toHaveProperty('warnings');
});

test('an address that owns links, but selects nobody, receives more only with a warning', async () => {
  const { api, singleSignOn } = await startPeople();
  const url = 'https://example.com/';
  const creatorId = 'bob@example.com';
  await api.links.create({ url, creatorId }, { deadlineMs: Infinity });
  const ann = await singleSignOn({ groups: ['admins'] });
  const { code } = await ann.createLink({ body: { url } });
  const warned = { warnings: [`"${creatorId}" matches no person, so it is a literal creator ID`] };
  expect(await ann.transferLink({ body: { code, creatorId } })).toMatchObject(warned);
  expect(await ann.createLink({ body: { url, creatorId } })).toMatchObject(warned);
  expect(await ann.setTeam({ name: 'sales', body: { members: [creatorId] } })).toMatchObject(warned);
});

test('a key for a team is listed as suspended while its holder is not a member', async () => {
  const { admin, invite, accept } = await startPeople();
  const invitation = await invite();
  const ann = await accept(invitation);
  const setMembers = async (members: string[]) => admin.setTeam({ name: 'sales', body: { members } });
  await setMembers([email]);
  const { id } = await ann.createPersonalKey({ body: { name: 'ci', team: 'sales' } });
  const listed = async () => [await admin.getApiKey({ id }), ...(await ann.listPersonalKeys()).personalKeys];
  await setMembers([]);
  const suspended = { status: 'suspended', suspension: 'Ann is not a member of the team sales' };
  expect(await listed()).toMatchObject([suspended, suspended]);
  await setMembers([email]);
  expect(await listed()).toMatchObject([{ status: 'active' }, { status: 'active' }]);
});
