// SPDX-License-Identifier: Apache-2.0
// Ann signs in without a verified address, so her address key has a holder of its own, who has no record.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { describe, expect, test, vi } from 'vitest';
import { linearizable } from '../../../services/shared/dependencies.ts';
import { Cluster, options } from '../../testing/people-sequences/cluster.ts';

const email = 'ann@example.com';
const dayMs = 86_400_000;
const read = linearizable(options);

async function annWithKey() {
  const cluster = new Cluster();
  const ann = await cluster.signIn('ann', { email, groups: ['admins'] });
  const key = await cluster.createKey(email);
  const holderId = defined((await cluster.services.apiKeys.get(key.id, read)).holderId, 'the holder');
  return { cluster, ann, key, holderId };
}

/** Fails the last write of a deletion. */
async function interruptDeletion(cluster: Cluster, personId: string): Promise<void> {
  const { users } = cluster.services;
  const remove = users.delete.bind(users);
  const failing = vi.spyOn(users, 'delete').mockImplementation(async (id, ...rest) => {
    if (id === personId) throw new ServiceError('unavailable', 'no quorum');
    return remove(id, ...rest);
  });
  await expect(cluster.offboard(personId, 'delete')).rejects.toThrow('no quorum');
  failing.mockRestore();
}

test('a denied sign-in under another address does not pass her key holder to a successor', async () => {
  const { cluster, ann, holderId } = await annWithKey();
  await cluster.offboard(ann.id, 'disable');
  await expect(cluster.signIn('ann', { email: 'ex-ann@example.com', groups: [] })).rejects.toThrow('disabled');
  await cluster.offboard(ann.id, 'delete');
  expect((await cluster.invite(email)).id).not.toBe(holderId);
});

test("a repeated deletion names the holder's service key once", async () => {
  const { cluster, ann, holderId } = await annWithKey();
  const service = await cluster.createKey(`user:${holderId}`);
  await interruptDeletion(cluster, ann.id);
  expect((await cluster.offboard(ann.id, 'delete')).split(service.id)).toHaveLength(2);
});

describe('once her revoked key has expired', () => {
  async function forgotten() {
    const { cluster, ann, holderId } = await annWithKey();
    const service = await cluster.createKey(`user:${holderId}`);
    await cluster.offboard(ann.id, 'disable');
    cluster.shards.nowMs += 31 * dayMs;
    return { cluster, ann, holderId, service };
  }

  test("deleting her names the holder's service key, which does not act as a successor", async () => {
    const { cluster, ann, holderId, service } = await forgotten();
    expect(await cluster.offboard(ann.id, 'delete')).toContain(service.id);
    expect((await cluster.invite(email)).id).not.toBe(holderId);
  });

  test("a repeated deletion still names the holder's service key", async () => {
    const { cluster, ann, holderId, service } = await forgotten();
    await interruptDeletion(cluster, ann.id);
    expect(await cluster.services.users.isTaken(holderId, options)).toBe(true);
    expect(await cluster.offboard(ann.id, 'delete')).toContain(service.id);
  });

  test("a successor does not get the holder's ID if the service keys could not be listed", async () => {
    const { cluster, ann, holderId } = await forgotten();
    const failing = vi.spyOn(cluster.services.apiKeys, 'listServiceIfAvailable').mockResolvedValue(undefined);
    await cluster.offboard(ann.id, 'delete');
    failing.mockRestore();
    expect((await cluster.invite(email)).id).not.toBe(holderId);
  });

  test("deleting an account that only claims her address does not name the holder's service key", async () => {
    const { cluster, service } = await forgotten();
    const stranger = await cluster.signIn('stranger', { email, email_verified: false, groups: ['admins'] });
    const deletions = vi.spyOn(cluster.services.users, 'delete');
    expect(await cluster.offboard(stranger.id, 'delete')).not.toContain(service.id);
    expect(deletions.mock.calls.map(([id]) => id)).toEqual([stranger.id]);
  });
});

test('a denied sign-in records that a disabled person has a role again', async () => {
  const { cluster, ann } = await annWithKey();
  await cluster.offboard(ann.id, 'disable');
  for (const groups of [[], ['admins']]) {
    await expect(cluster.signIn('ann', { email, groups })).rejects.toThrow('disabled');
    expect(await cluster.services.users.find(ann.id, read)).toMatchObject({ groups });
  }
});

test('deleting her leaves the teams of someone who has adopted the creator ID of a revoked key', async () => {
  const cluster = new Cluster();
  const { apiKeys, teams, users } = cluster.services;
  // This key has no `holderId`, so its address decides its holder.
  const { key } = await apiKeys.create({ name: 'old', creatorId: email, role: 'member' }, options);
  await apiKeys.revoke(key.id, options);
  const invited = await cluster.invite(email);
  await cluster.signIn('colleague', { email, email_verified: true, groups: ['admins'] });
  expect(await users.find(invited.id, read)).toMatchObject({ creatorId: email, subject: 'colleague' });
  await teams.put(
    { name: 'sales', groups: [], members: [email] },
    { ...options, checkNew: async () => Promise.resolve() },
  );
  const ann = await cluster.signIn('ann', { email, groups: ['admins'] });
  await cluster.offboard(ann.id, 'delete');
  expect(await teams.list(read)).toMatchObject([{ members: [email] }]);
  expect(await users.isTaken(defined(apiKeys.holderIdOf(key), 'the holder'), options)).toBe(true);
});
