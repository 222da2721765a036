// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { place } from './place.ts';
import { buildRing } from './ring.ts';

/** Nodes on up to six machines in one to three zones. */
const clusters = fc
  .tuple(fc.array(fc.nat(5), { minLength: 2, maxLength: 9 }), fc.integer({ min: 1, max: 3 }))
  .map(([machines, zones]) =>
    machines.map((at, i) => ({ id: `n${i}`, zone: `z${at % zones}`, machine: `m${at}`, weight: 5 })),
  );
const copyCounts = fc.integer({ min: 1, max: 3 });

it('places the copies of a chunk in as many zones and on as many machines as possible (P-I3)', () => {
  fc.assert(
    fc.property(clusters, fc.string(), copyCounts, (members, chunk, copies) => {
      const ids = place(buildRing(1, members), chunk, copies);
      for (const domain of ['zone', 'machine'] as const) {
        const count = (nodes: typeof members): number => new Set(nodes.map((node) => node[domain])).size;
        expect(count(members.filter(({ id }) => ids.includes(id)))).toBe(Math.min(copies, count(members)));
      }
    }),
  );
});

it('adding a node moves copies only to that node, even when nodes share machines (P-I2)', () => {
  fc.assert(
    fc.property(clusters, fc.string(), copyCounts, (members, chunk, copies) => {
      const allowed = new Set(['n0', ...place(buildRing(1, members.slice(1)), chunk, copies)]);
      expect(place(buildRing(2, members), chunk, copies).filter((id) => !allowed.has(id))).toEqual([]);
    }),
  );
});

it('if no two nodes share a machine, no copies move when the nodes start to report their machines (P-I1)', () => {
  fc.assert(
    fc.property(clusters, fc.string(), copyCounts, (members, chunk, copies) => {
      const ring = (isKnown: boolean) =>
        buildRing(
          1,
          members.map((node) => ({ ...node, machine: isKnown ? node.id : undefined })),
        );
      expect(place(ring(true), chunk, copies)).toEqual(place(ring(false), chunk, copies));
    }),
  );
});
