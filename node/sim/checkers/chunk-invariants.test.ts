// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { testChunk } from '../../src/core/lifecycle/testing/chunk-records.ts';
import { MemoryBucket } from '../object-store/memory-bucket.ts';
import { World } from '../world/world.ts';
import { ChunkInvariants } from './chunk-invariants.ts';
import { Violations } from './violations.ts';

/** Each state lists the objects of one generation. An object that is no longer listed becomes garbage. */
function countViolations(states: readonly (readonly string[])[], isRestored: boolean): number {
  const violations = new Violations();
  const promises = { redundancy: 0, minAgeUs: 0 };
  const clusterId = isRestored ? 'successor' : undefined;
  const checker = new ChunkInvariants(new World({ seed: 1 }), {
    bucket: new MemoryBucket(),
    violations,
    promises,
    clusterId,
  });
  for (const [index, names] of states.entries()) {
    const unlinked = (states[index - 1] ?? []).filter((name) => !names.includes(name));
    checker.check(1, index, {
      generations: [],
      chunks: names.map((name, key) => testChunk(name, [9, 9], [key, key])),
      garbage: unlinked.map((name) => ({ name, sizeBytes: 1, unlinkedVersion: index, unlinkedAtMs: 0 })),
    });
  }
  return violations.found.filter(({ property }) => property === 'one object per generation').length;
}

it.each([
  { name: 'is retired twice', states: [[], ['a'], ['a', 'b']], violations: 1 },
  { name: 'is retired to two objects at once', states: [[], ['a', 'b']], violations: 1 },
  { name: 'is first seen as two objects', states: [['a', 'b']], violations: 1 },
  { name: 'is retired again after a restore', states: [['a'], ['a', 'b']], violations: 1 },
  { name: 'is rewritten as two objects', states: [[], ['a'], ['b', 'c']], violations: 0 },
  { name: 'is restored as two objects', states: [['b', 'c']], violations: 0 },
  {
    name: 'has its first object rewritten after a restore',
    states: [
      ['b', 'c'],
      ['d', 'c'],
    ],
    violations: 0,
  },
  {
    name: 'has its last object rewritten after a restore',
    states: [
      ['b', 'c'],
      ['b', 'd'],
    ],
    violations: 0,
  },
])('a generation that $name', ({ name, states, violations }) => {
  expect(countViolations(states, name.includes('restore'))).toBe(violations);
});
