// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, test } from 'vitest';
import { FakeShards } from '../testing/fake-shards.ts';
import { countsClicks, queuesVisits } from './click-policy.ts';

test.each([
  { setting: 'auto', level: 4, policy: true, counts: true },
  { setting: 'auto', level: 4, policy: undefined, counts: false },
  { setting: 'true', level: 4, policy: undefined, counts: true },
  { setting: 'false', level: 4, policy: true, counts: false },
  { setting: 'true', level: 3, policy: true, counts: false },
] as const)(
  'with clicks.enabled=$setting, feature level $level and policy.countsClicks=$policy, the result is $counts',
  ({ setting, level, policy, counts }) => {
    const map = defined(new FakeShards([]).map(), 'the map');
    expect(countsClicks(setting, { ...map, level, policy: { ...map.policy, countsClicks: policy } })).toBe(counts);
  },
);

test('below the feature level that clicks require, queues visits only if the cluster is newly formed', () => {
  const upgraded = { ...defined(new FakeShards([]).map(), 'the map'), level: 3 };
  const formed = { ...upgraded, policy: { ...upgraded.policy, countsClicks: true } };
  expect(queuesVisits('auto', formed)).toBe(true);
  expect(queuesVisits('false', formed)).toBe(false);
  expect(queuesVisits('true', upgraded)).toBe(false);
});
