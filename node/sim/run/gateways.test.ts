// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { popularLinks } from '../mutants/base/profiles.ts';
import { simulate } from './simulation.ts';

it.for([
  { seed: 1, faults: ['transfer without a gateway'] },
  { seed: 1, faults: ['isolate', 'slow link'] },
  { seed: 2, faults: ['disconnect'] },
] as const)(
  'redirects from the caches of nodes without a replica are linearizable under $faults',
  { tags: ['slow'], timeout: 600_000 },
  async ({ seed, faults }) => {
    const mutation = { profile: popularLinks({ founders: 5, faults }) };
    const { violations, marks } = await simulate({ seed, faultyUs: 25_000_000, mutation, endsWithFaults: true });
    expect(violations).toEqual([]);
    expect(marks.get('a node without a replica acquires a lease')).toBeGreaterThan(2);
  },
);
