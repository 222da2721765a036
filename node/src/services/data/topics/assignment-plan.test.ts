// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { planAssignment } from './assignment-plan.ts';
import type { Claim, Holding } from './assignment-plan.ts';

const holders = fc.array(fc.constantFrom('a', 'b', 'c', 'd', 'expired', undefined), { minLength: 1, maxLength: 20 });

test('any assignment converges to equal shares in three rounds of heartbeats, and then stays unchanged', () => {
  fc.assert(
    fc.property(holders, fc.shuffledSubarray(['a', 'b', 'c', 'd'], { minLength: 1 }), (initial, members) => {
      let epoch = 0;
      const claims: Claim[] = initial.map((holder) => ({ holder, epoch: ++epoch }));
      const heldBy = (member: string): Holding[] =>
        claims.flatMap((one, partition) => (one.holder === member ? [{ partition, epoch: one.epoch ?? 0 }] : []));
      const held = new Map(members.map((member) => [member, heldBy(member)]));
      const round = () => {
        for (const member of members) {
          const plan = planAssignment(member, members, claims, held.get(member) ?? []);
          for (const partition of plan.claim) {
            expect(members.filter((other) => other !== member)).not.toContain(claims[partition]?.holder);
            claims[partition] = { holder: member, epoch: ++epoch };
          }
          for (const partition of plan.release) claims[partition] = { holder: undefined, epoch: undefined };
          held.set(
            member,
            heldBy(member).filter(({ partition }) => !plan.revoke.includes(partition)),
          );
        }
      };
      for (let i = 0; i < 3; i++) round();
      const shares = members.map((member) => heldBy(member).length);
      expect(shares.reduce((sum, share) => sum + share)).toBe(claims.length);
      expect(Math.max(...shares) - Math.min(...shares)).toBeLessThanOrEqual(1);
      const settled = [...claims];
      round();
      expect(claims).toEqual(settled);
    }),
  );
});
