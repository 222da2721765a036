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
  { start: 'eve@a signInVerified', length: 2 },
  { start: 'eve@a createKey; eve@a provisionEmails', length: 2 },
  { start: 'eve@a invite; eve@a provisionUserName; eve@a rename', length: 2 },
  { start: 'eve@a invite; eve@a provisionUserName; fin@b provisionMistaken', length: 2 },
  { start: 'eve@a invite; fin@b provisionMistaken', length: 2 },
  { start: 'eve@a invite; eve@a provisionMistaken', length: 2 },
  { start: 'eve@a invite; eve@a createKey; fin@b provisionMistaken; fin@b correctAccount', length: 2 },
  { start: 'eve@a createKey; eve@a provisionEmails; eve@a rename', length: 2 },
  { start: 'eve@a provisionBoth; eve@a leave; fin@a provisionUserName', length: 2 },
])('the invariants hold for any $length events after [$start]', { timeout }, explore);

test.for([
  { start: '', length: Number(process.env['PEOPLE_EVENTS'] ?? 4) },
  { start: 'eve@a invite; eve@a provisionUserName', length: 3 },
  { start: 'eve@a invite; fin@b provisionMistaken', length: 3 },
  { start: 'eve@a signInUnverified; eve@a provisionEmails; eve@a rename', length: 3 },
  { start: 'eve@a invite; eve@a provisionBoth; eve@a leave', length: 3 },
  { start: 'eve@a provisionBoth; eve@a leave', length: 3 },
])('the invariants hold for any $length further events after [$start]', { timeout, tags: ['slow'] }, explore);

test('a key that followed a corrected account is still named for the person at its address', async () => {
  const { violations } = await new Explorer().run(
    'eve@a createKey; fin@b provisionMistaken; fin@b correctAccount; fin@b signInVerified; eve@a invite; eve@a disableUser',
  );
  expect(violations).toEqual([]);
});

test.for(
  [
    'eve@a invite; fin@b provisionMistaken; fin@b correctAccount; eve@a provisionUserName',
    'eve@a invite; fin@b provisionMistaken; eve@a provisionBoth; fin@b correctAccount',
    'eve@a invite; fin@b provisionMistaken; fin@b correctAccount; eve@a provisionEmails; eve@a signInVerified',
    'eve@a createKey; fin@b provisionMistaken; fin@b correctAccount; fin@b signInVerified; eve@a provisionUserName',
  ].flatMap((start) => ['deactivate', 'leave', 'deleteAccount'].map((event) => `${start}; eve@a ${event}`)),
)('a deactivation names what followed another account: %s', async (text) => {
  expect((await new Explorer().run(text)).violations).toEqual([]);
});

test.for(
  [
    'eve@a createKey; eve@a provisionUserName; eve@a rename; eve@b invite',
    'eve@a createKey; eve@a provisionEmails; eve@a rename; fin@a invite; eve@b invite',
    'eve@a createKey; eve@a invite; eve@a provisionUserName; eve@a rename; fin@a invite',
    'eve@a createKey; eve@a signInUnverified; eve@a provisionUserName; eve@a rename; fin@a invite',
  ].flatMap((start) => ['disableUser', 'deleteUser'].map((event) => `${start}; eve@b ${event}`)),
)('offboarding names a key that matched nobody before a rename: %s', async (text) => {
  expect((await new Explorer().run(text)).violations).toEqual([]);
});

test.for(['disableUser', 'deactivate'])(
  'a key that was created after %s is suspended when its person signs in without a role',
  async (event) => {
    const text = `eve@a provisionBoth; eve@a signInVerified; eve@a ${event}; eve@a createKey; eve@a loseRole`;
    expect((await new Explorer().run(text)).violations).toEqual([]);
  },
);

const sharedAddress = 'eve@a createKey; eve@a invite; eve@a createKey; eve@a provisionBoth; fin@b provisionMistaken';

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
