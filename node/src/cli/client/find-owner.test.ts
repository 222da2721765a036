// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client/errors.ts';
import { findBanScope, OwnerResolver } from '@shortlink/client/owners.ts';
import { expect, test } from 'vitest';
import { email, startPeople } from '../../servers/testing/people-fixture.ts';
import { findOwner, requireUserId } from './find-owner.ts';

test.for(['current', 'older'])('names resolve to the same owners with %s nodes', async (release) => {
  const { admin, invite } = await startPeople();
  const missing = new ShortlinkError('no such resource', {
    status: 404,
    kind: 'no-such-resource',
    field: undefined,
    isRetryable: false,
  });
  const current = { ...admin, listUsers: () => expect.fail('matched locally') };
  const api = release === 'current' ? current : { ...admin, resolveOwners: async () => Promise.reject(missing) };
  const { userId } = await invite();
  await admin.setTeam({ name: 'sales', body: {} });
  const strangers = Array.from({ length: 60 }, (_, i) => `${'é'.repeat(50)}${i}`);
  const owners = await new OwnerResolver(api).resolve(
    [...strangers, 'Ann@example.com', 'Sales team', 'Ann'],
    'verified',
  );
  expect(owners.map(({ creatorId }) => creatorId)).toEqual([...strangers, `user:${userId}`, 'team:sales', 'Ann']);
  expect(owners.at(-1)?.problem).toContain(`use user:${userId}`);
  expect(await findOwner(api, email)).toBe(`user:${userId}`);
  expect(await requireUserId(api, ' ANN@example.com')).toBe(userId);
  await admin.createApiKey({ body: { name: 'laptop', role: 'member', creatorId: 'Ann@example.com' } });
  expect(await findBanScope(api, [`user:${userId}`])).toEqual({
    spellings: ['Ann@example.com'],
    uncovered: [],
    isPerson: true,
  });
});
