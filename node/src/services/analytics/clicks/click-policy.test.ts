// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, test } from 'vitest';
import { FakeShards } from '../../testing/fake-shards.ts';
import { countsClicks } from './click-policy.ts';

test.each([
  { setting: 'auto', policy: true, counts: true },
  { setting: 'auto', policy: undefined, counts: false },
  { setting: 'true', policy: undefined, counts: true },
  { setting: 'false', policy: true, counts: false },
] as const)(
  'with clicks.enabled=$setting and policy.countsClicks=$policy, the result is $counts',
  ({ setting, policy, counts }) => {
    const map = defined(new FakeShards([]).map(), 'the map');
    expect(countsClicks(setting, { ...map, policy: { ...map.policy, countsClicks: policy } })).toBe(counts);
  },
);
