// SPDX-License-Identifier: Apache-2.0
// What belongs to the person at an address, and what to their predecessor.
import { defined } from '@shortlink/common/assert.ts';
import { expect, test } from 'vitest';
import { fakeServices } from '../../servers/testing/api-fixture.ts';
import { directoryAt } from './directory.ts';
import { leftByOthers } from './people.ts';

const options = { deadlineMs: Infinity, actor: { name: 'root' } };
const email = 'ann@example.com';

test('a service key with the owner ID of another user is left by that user', async () => {
  const api = fakeServices();
  const former = api.users.idOfAddress(email);
  const successor = api.users.idOfAddress(email, 1);
  await api.apiKeys.create({ name: 'script', creatorId: `user:${former}`, role: 'member' }, options);
  const keys = await api.apiKeys.listService(options);
  expect(await leftByOthers(api, keys, [successor], options)).toMatchObject([{ name: 'script' }]);
  expect(await leftByOthers(api, keys, [former], options)).toEqual([]);
});

test('a renamed person is covered by their own SCIM account at their former address, but not by another', async () => {
  const api = fakeServices();
  const user = api.users.newInvited(api.users.idOfAddress(email), email, 'Ann', 'member');
  const invited = { ...defined(user.invited, 'invitation'), externalId: 'own' };
  await api.users.add({ ...user, invited, otherAddresses: ['ann.new@example.com'] }, options);
  const directory = await directoryAt(api, [email], options);
  const coveredBy = (externalId: string) => directory.coveredBy({ externalId, addresses: [email] }).people;
  expect(coveredBy('own')).toMatchObject([{ id: user.id }]);
  expect(coveredBy('other')).toEqual([]);
});
