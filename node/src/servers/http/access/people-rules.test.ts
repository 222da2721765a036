// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
// Checks the invariants of docs/spec/people.md after every short sequence of events.
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { Explorer } from '../../testing/people-sequences/explore.ts';

const timeout = 1_800_000;

async function explore({ start, length }: { readonly start: string; readonly length: number }): Promise<void> {
  const { violations, steps } = await new Explorer().explore(start, length);
  expect(violations).toEqual([]);
  expect(steps).toBeGreaterThan(10 ** length);
}

test.for([
  { start: '', length: 2 },
  { start: 'eve@a signInVerified; eve@a keyForPerson', length: 2 },
  { start: 'eve@a invite; eve@a keyForId; eve@a provisionEmails', length: 2 },
  { start: 'eve@a invite; eve@a provisionUserName; eve@a rename', length: 2 },
  { start: 'eve@a invite; fin@b provisionMistaken; fin@b correctAccount', length: 2 },
  { start: 'eve@a invite; fin@b provisionMistaken; fin@b deactivate; fin@b reactivate', length: 2 },
  { start: 'eve@a invite; eve@a provisionMistaken; defaults', length: 2 },
  { start: 'eve@a provisionBoth; eve@a leave; fin@a invite', length: 2 },
])('the invariants hold for any $length events after [$start]', { timeout }, explore);

test.for([
  { start: '', length: Number(process.env['PEOPLE_EVENTS'] ?? 4) },
  { start: 'defaults', length: 4 },
  { start: 'eve@a invite; eve@a keyForId; defaults', length: 3 },
  { start: 'eve@a invite; eve@a provisionUserName', length: 3 },
  { start: 'eve@a invite; fin@b provisionMistaken', length: 3 },
  { start: 'eve@a signInUnverified; eve@a provisionEmails; eve@a rename', length: 3 },
  { start: 'eve@a invite; eve@a provisionBoth; eve@a leave', length: 3 },
])('the invariants hold for any $length further events after [$start]', { timeout, tags: ['slow'] }, explore);

test.for(
  Object.entries({
    'a successor gets nothing from a revoked key': 'eve@a keyForAddress; eve@a revokeKey; fin@a invite',
    'an invitation does not outlast an account with another address':
      'eve@a invite; eve@a provisionMistaken; defaults; eve@a claimOtherAddress; eve@a deactivate',
    'a corrected account does not protect a leaver':
      'eve@a invite; fin@b provisionMistaken; fin@b correctAccount; eve@a provisionUserName; eve@a deactivate',
    'a key is for the person who once verified an address, not for one who claims it':
      'eve@a signInVerified; eve@a signInUnverified; fin@b claimOtherAddress; eve@a keyForAddress',
    'a key follows a demotion': 'eve@a signInVerified; eve@a keyForPerson; eve@a signInAsMember',
    'a key for an ID ends with its person': 'eve@a invite; eve@a keyForId; eve@a disableUser; eve@a enableUser',
    'a reactivated guest no longer depends on the account':
      'eve@a invite; fin@b provisionMistaken; fin@b deactivate; fin@b reactivate; eve@a keyForId; fin@b correctAccount; fin@b deactivate',
  }),
)('%s', async ([, text]) => {
  expect((await new Explorer().run(text)).violations).toEqual([]);
});

const sharedAddress = 'eve@a invite; eve@a keyForId; eve@a provisionBoth; fin@b provisionMistaken';

test.for(['deactivate', 'leave', 'deleteAccount', 'disableUser', 'deleteUser'])(
  'the invariants hold if %s is interrupted at any write, and repeated',
  { timeout },
  async (event) => {
    const explorer = new Explorer();
    const { shards } = explorer.cluster;
    const write = shards.write.bind(shards);
    const state = await explorer.run(sharedAddress);
    let allowed = 0;
    for (; ; allowed++) {
      let writes = 0;
      const { violations } = await explorer.take(state, `eve@a ${event}`, async (attempt) => {
        const failing = vi.spyOn(shards, 'write').mockImplementation(async (...request) => {
          if (++writes > allowed) throw new ServiceError('unavailable', 'no quorum');
          return write(...request);
        });
        await attempt();
        failing.mockRestore();
      });
      if (writes <= allowed) break;
      expect(violations, `after ${allowed} writes`).toEqual([]);
    }
    expect(allowed).toBeGreaterThan(3);
  },
);
