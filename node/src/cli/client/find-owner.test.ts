// SPDX-License-Identifier: Apache-2.0
import { creatorIdsOf, findBanScope, OwnerResolver } from '@shortlink/client/owners.ts';
import { expect, test } from 'vitest';
import { email, startPeople } from '../../servers/testing/people-fixture.ts';
import { requireUserId } from './find-owner.ts';

test('names resolve to their owners, also if they need several requests', async () => {
  const { admin: api, invite } = await startPeople();
  const { userId } = await invite();
  await api.setTeam({ name: 'sales', body: {} });
  const strangers = Array.from({ length: 60 }, (_, i) => `${'é'.repeat(50)}${i}`);
  const owners = await new OwnerResolver(api).resolve(
    [...strangers, 'Ann@example.com', 'Sales team', 'Ann'],
    'verified',
  );
  expect(owners.map(({ creatorId }) => creatorId)).toEqual([...strangers, `user:${userId}`, 'team:sales', 'Ann']);
  expect(owners.at(-1)?.problem).toContain(`use user:${userId}`);
  expect(await creatorIdsOf(api, email)).toEqual([`user:${userId}`]);
  expect(await requireUserId(api, ' ANN@example.com')).toBe(userId);
  await api.createApiKey({ body: { name: 'laptop', role: 'member', creatorId: 'Ann@example.com', application: true } });
  expect(await findBanScope(api, `user:${userId}`)).toEqual({
    value: `user:${userId}`,
    spellings: [],
    uncovered: ['Ann@example.com'],
    isPerson: true,
  });
});
