// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { applyDomainCommand } from '../../../core/cluster/apply-domains.ts';
import { raiseLevel } from '../../../core/cluster/apply-level.ts';
import { emptyMetaState } from '../../../core/cluster/meta-state.ts';
import { retiredHostsOf } from '../../../core/cluster/retired-hosts.ts';
import { ReshardingCluster } from '../../resharding/testing/resharding-cluster.ts';
import { lostHosts, withLostHosts } from './lost-hosts.ts';

it('a host is not retired if it opens the right links, or if the restored state uses it', async () => {
  const { map } = await ReshardingCluster.start({});
  const restored = { ...map, domains: [{ name: 'a.test', aliases: ['moved.test'] }] };
  const domains = [
    { name: 'default', aliases: ['own.test'] },
    { name: 'b.test', aliases: ['moved.test'] },
  ];
  const outcomes = (level: number) =>
    lostHosts({ ...restored, level }, [{ ...map, domains }]).map((one) => `${one.host} ${one.restoredDomain ?? 404}`);
  expect(outcomes(9)).toEqual(['own.test default', 'b.test 404', 'moved.test a.test']);
  expect(outcomes(8)).toEqual(outcomes(9));
});

it('below level 9, a later host is retired until it is assigned again, also after an upgrade', async () => {
  const { map } = await ReshardingCluster.start({});
  const old = { ...map, level: 8 };
  const domains = [{ name: 'a.test', aliases: ['b.test'] }];
  const restored = withLostHosts(old, lostHosts(old, [{ ...map, domains }]));
  expect(retiredHostsOf(restored)).toHaveLength(2);
  const command = { type: 'putDomain', domain: { name: 'b.test', aliases: [] } } as const;
  const assigned = defined(applyDomainCommand(emptyMetaState, restored, command).state.map, 'map');
  const retired = [{ host: 'a.test', domain: 'a.test' }];
  expect(retiredHostsOf(assigned)).toEqual(retired);
  const members = map.nodes.map(({ id }) => id);
  const raised = (to: number) => raiseLevel(emptyMetaState, assigned, { to, members, why: 'a test' }).state.map;
  expect(raised(9)).toMatchObject({ retiredHosts: undefined, hostsToRetire: restored.hostsToRetire });
  expect(raised(10)).toMatchObject({ retiredHosts: retired, hostsToRetire: undefined });
});

it('a host that the restored state has already retired is reported as returning 404', async () => {
  const { map } = await ReshardingCluster.start({});
  const restored = { ...map, retiredHosts: [{ host: 'b.test', domain: 'a.test' }] };
  const lost = lostHosts(restored, [{ ...map, domains: [{ name: 'b.test', aliases: [] }] }]);
  expect(lost).toEqual([{ host: 'b.test', domain: 'b.test' }]);
  expect(withLostHosts(restored, lost).retiredHosts).toEqual(restored.retiredHosts);
  const ofDefault = lostHosts(restored, [{ ...map, domains: [{ name: 'default', aliases: ['b.test'] }] }]);
  expect(ofDefault).toEqual([{ host: 'b.test', domain: 'default' }]);
});
