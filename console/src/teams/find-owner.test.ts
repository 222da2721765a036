// SPDX-License-Identifier: Apache-2.0
import { errorOf } from '@shortlink/client/errors.ts';
import { expect, test } from 'vitest';
import { findOwner } from './find-owner.ts';
import type { LinkReads } from './find-owner.ts';

async function respond(status: number): Promise<void> {
  if (status !== 200) throw await errorOf(new Response('', { status }));
}

/** In these tests, an owner is the status of each of its reads. */
function readsAs({ link, history }: Record<keyof LinkReads, number>): LinkReads {
  return { link: async () => respond(link), history: async () => respond(history) };
}

const strangers = [
  { link: 404, history: 404 },
  { link: 403, history: 403 },
  { link: 410, history: 404 },
];

test.each([
  ['an active link', { link: 200, history: 404 }],
  ['a deleted link', { link: 410, history: 200 }],
])('finds the owner of %s', async (_, owner) => {
  expect(await findOwner([...strangers, owner], readsAs)).toBe(owner);
});

test('returns null if no owner has the link', async () => {
  expect(await findOwner(strangers, readsAs)).toBeNull();
});

test.each([
  { link: 503, history: 404 },
  { link: 404, history: 503 },
])('a server error is not taken for a missing link: %j', async (owner) => {
  await expect(findOwner([owner], readsAs)).rejects.toMatchObject({ status: 503 });
});

test('searches at most 20 owners', async () => {
  const owners = Array.from({ length: 21 }, (_, i) => ({ link: i < 20 ? 404 : 200, history: 404 }));
  expect(await findOwner(owners, readsAs)).toBeNull();
});
