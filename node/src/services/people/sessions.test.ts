// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { fakeDependencies, FakeShards } from '../testing/fake-shards.ts';
import { Sessions } from './sessions.ts';

const yearMs = 365 * 86_400_000;
const options = { deadlineMs: Infinity };

function start() {
  const shards = new FakeShards();
  const dependencies = fakeDependencies(shards);
  // Each request goes to a node with an empty cache.
  const node = (): Sessions => new Sessions(dependencies, { sessionHours: 12, invitedSessionDays: 30 });
  const signIn = async (id: string) => (await node().create({ id, token: 'secret', role: 'admin' }, options)).token;
  const isValid = async (token: string): Promise<boolean> => {
    const sessions = node();
    await sessions.load(token);
    return sessions.verify(token) !== undefined;
  };
  return { shards, node, signIn, isValid };
}

it('sessions have their usual lifetime while shard time is ahead of the clock', async () => {
  const { shards, node, signIn, isValid } = start();
  const earlier = await signIn('ann');
  shards.nowMs += yearMs;
  const misdated = await signIn('ann');
  shards.nowMs -= yearMs;
  const later = await signIn('bob');
  expect(await Promise.all([earlier, misdated, later].map(isValid))).toEqual([true, false, true]);
  shards.nowMs += 12 * 3_600_000;
  expect(await isValid(later)).toBe(false);
  expect(await node().list(['bob'], options)).toEqual([]);
});

it('a session that was revoked while it looked expired stays revoked when the clock is set back', async () => {
  const { shards, node, signIn, isValid } = start();
  const tokens = [await signIn('ann'), await signIn('bob'), await signIn('eve')] as const;
  shards.nowMs += yearMs;
  await node().deleteAll('ann', options);
  await node().delete(tokens[1], options);
  shards.nowMs -= yearMs;
  expect(await Promise.all(tokens.map(isValid))).toEqual([false, false, true]);
});

it('the sessions of several IDs are listed newest first', async () => {
  const { shards, node, signIn } = start();
  for (const id of ['current', 'former', 'current', 'former']) {
    await signIn(id);
    shards.nowMs += 1000;
  }
  const sessions = await node().list(['current', 'former'], options);
  expect(sessions.map(({ value }) => value.parentId)).toEqual(['former', 'current', 'former', 'current']);
});
