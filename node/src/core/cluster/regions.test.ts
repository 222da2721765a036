// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { applyMetaCommand } from './apply-meta.ts';
import { ownerCandidates } from './caches.ts';
import type { ClusterMap } from './cluster-map.ts';
import { areHomesHealthy, assessLiveness } from './liveness.ts';
import { decodeMap, encodeJson } from './map-codec.ts';
import type { MetaCommand } from './meta-commands.ts';
import type { MetaState } from './meta-state.ts';
import { homeOf, regionOfNode } from './regions.ts';
import { planRing } from './ring-plan.ts';
import { FakeGroups } from './testing/fake-groups.ts';
import { formed, mapOf, nodeInfo, run } from './testing/maps.ts';

function put(id: string, region: string | undefined, name = id): MetaCommand {
  return { type: 'putNode', node: { ...nodeInfo(id), name, region }, supportedLevel: 4 };
}

function drain(nodeId: string): MetaCommand {
  return { type: 'setNodeState', nodeId, state: 'draining' };
}

/**
 * Creates a cluster with three nodes that have no region (n0 to n2), and `nodes` more nodes (us0, us1, …) in the region
 * `us`.
 */
function withUs(nodes: number, shards = 4): MetaState {
  const raised = run(formed({ nodes: 3, shards }), { type: 'raiseLevel', to: 4, members: ['n0', 'n1', 'n2'] });
  return run(raised, ...Array.from({ length: nodes }, (_, i) => put(`us${i}`, 'us')));
}

function settled(groups: FakeGroups, ...commands: readonly MetaCommand[]): FakeGroups {
  groups.state = run(groups.state, ...commands);
  groups.settle();
  return groups;
}

function rejection(state: MetaState, command: MetaCommand): string | undefined {
  const { result } = applyMetaCommand(state, command);
  return result.ok ? undefined : result.message;
}

/** Returns a summary of the replicas of the meta group and of each shard, such as "3 eu voter, 2 us reader". */
function layout(map: ClusterMap): readonly string[] {
  return [map.meta, ...map.shards.map(({ replicas }) => replicas)].map((replicas) => {
    const kinds = Map.groupBy(replicas, ({ nodeId, role }) => `${regionOfNode(map, nodeId) || '-'} ${role}`);
    return [...kinds]
      .map(([kind, same]) => `${same.length} ${kind}`)
      .sort()
      .reverse()
      .join(', ');
  });
}

const twoHomes: MetaCommand = { type: 'setRegions', homes: ['eu', 'us'] };
const [inEu, inUs] = ['3 eu voter, 2 us reader', '3 us voter, 2 eu reader'];

describe('readers (RG-I1)', () => {
  it('are spread over a new region, and never vote', () => {
    const groups = settled(new FakeGroups(withUs(4)));
    expect(layout(groups.map)).toEqual(['3 - voter', ...Array.from({ length: 4 }, () => '3 - voter, 2 us reader')]);
    expect(['us0', 'us1', 'us2', 'us3'].map((id) => groups.replicasOn(id))).toEqual([2, 2, 2, 2]);
    expect(groups.history.join()).not.toMatch(/"addNode"|promoteReplica/);
    expect(decodeMap(encodeJson(groups.map))).toEqual(groups.map);
  });

  it('match the configured reader count, and are rebalanced onto nodes that join later', () => {
    const groups = settled(new FakeGroups(withUs(2)), { type: 'setRegions', readers: 1 });
    settled(groups, put('us2', 'us'), put('us3', 'us'));
    expect(['us0', 'us1', 'us2', 'us3'].map((id) => groups.replicasOn(id))).toEqual([1, 1, 1, 1]);
  });

  it('are not promoted to replace a failed voter', () => {
    const groups = settled(new FakeGroups(withUs(3, 1)));
    groups.failAndMarkOut('n0');
    expect(layout(settled(groups).map)).toEqual(['3 - voter', '3 - voter, 2 us reader']);
  });

  it('leave a draining node only after their replacements have caught up', () => {
    const groups = settled(new FakeGroups(withUs(1, 1)), { type: 'setRegions', readers: 1 });
    groups.stalled.add('us1');
    expect(settled(groups, put('us1', 'us'), drain('us0')).replicasOn('us0')).toBe(1);
    groups.stalled.clear();
    expect(settled(groups).map.nodes.map(({ id }) => id)).toEqual(['n0', 'n1', 'n2', 'us1']);
  });

  it('are removed from an unavailable region once all nodes in that region are drained', () => {
    const groups = settled(new FakeGroups(withUs(2, 1)));
    groups.silent.add('us0').add('us1');
    expect(settled(groups, drain('us0')).map.nodes).toHaveLength(4);
    expect(settled(groups, drain('us1')).map.nodes).toHaveLength(3);
    groups.expectVoters(3);
  });

  it('do not prevent automatic splits, even if a reader is unavailable', () => {
    const groups = new FakeGroups(withUs(2));
    groups.silent.add('us0').add('us1');
    expect(areHomesHealthy(groups.map, groups.liveness())).toBe(true);
    groups.silent.add('n0');
    expect(areHomesHealthy(groups.map, groups.liveness())).toBe(false);
  });

  it('are assigned to both shards that result from a split, and both shards keep the home region', () => {
    const groups = settled(settled(new FakeGroups(withUs(3, 2))), twoHomes);
    const plan = { kind: 'split', shard: 2, at: utf8('r') } as const;
    const map = mapOf(
      run(groups.state, { type: 'planSuccession', plan, isAutomatic: false }, { type: 'completeSuccession', id: 3 }),
    );
    expect(layout(map).slice(1)).toEqual([inEu, inUs, inUs]);
    expect(map.shards.map((shard) => homeOf(map, shard))).toEqual(['eu', 'us', 'us']);
    const merge = { kind: 'merge', shards: [1, 2] } as const;
    expect(rejection(groups.state, { type: 'planSuccession', plan: merge, isAutomatic: false })).toContain(
      'different home regions',
    );
  });
});

describe('home regions', () => {
  it("share the shards, and a region's shards move elsewhere when it is no longer a home region", () => {
    const groups = settled(settled(new FakeGroups(withUs(3))), twoHomes);
    expect(layout(groups.map)).toEqual(['3 eu voter', inEu, inEu, inUs, inUs]);
    expect(layout(settled(groups, { type: 'setShardHome', shard: 1, region: 'us' }).map)[1]).toBe(inUs);
    expect(applyMetaCommand(groups.state, twoHomes).state).toBe(groups.state);
    expect(layout(settled(groups, { type: 'setRegions', homes: ['eu'] }).map).slice(1)).toEqual([
      inEu,
      inEu,
      inEu,
      inEu,
    ]);
  });

  it('keep the same first home until every node has a region', () => {
    const groups = settled(new FakeGroups(withUs(3, 1)), put('n0', 'eu'));
    const move: MetaCommand = { type: 'setRegions', homes: ['us'] };
    groups.state = run(groups.state, put('n1', 'eu'));
    expect(rejection(groups.state, move)).toContain('while nodes have no node.region (n2)');
    settled(groups, put('n2', 'eu'), { type: 'takeOperatorEpoch', region: 'eu' });
    expect(layout(settled(groups, move).map)).toEqual(['3 us voter', inUs]);
    expect(
      rejection(groups.state, { type: 'order', operatorEpoch: 1, order: { type: 'drain', nodeId: 'n0' } }),
    ).toBeUndefined();
  });

  it.each<[MetaCommand, string]>([
    [{ type: 'setRegions', homes: ['eu', 'su'] }, 'no node is in region su; the regions are us'],
    [twoHomes, 'region us has too few nodes to be a home: it has 2, and needs 3'],
    [{ type: 'setRegions', homes: ['us'] }, 'region us cannot become the first home'],
    [{ type: 'setRegions', homes: ['eu', 'eu'] }, 'region eu is listed twice'],
    [{ type: 'setRegions', homes: ['EU'] }, '"EU" is not a valid region name'],
    [{ type: 'setRegions', homes: [] }, 'a cluster has 1 to 16 homes'],
    [{ type: 'setRegions', readers: 0 }, 'readers must be 1 to 7'],
    [{ type: 'setShardHome', shard: 9, region: 'us' }, 'shard 9 not found'],
    [put('new', 'us', 'n0'), 'the name n0 belongs to a node in the first home region'],
    [put('n0', 'us'), 'is in the first home region, but its node.region is us, which is another region'],
    [put('us0', 'ap'), 'is a member of region us, but its node.region is ap'],
    [put('us0', undefined), 'is a member of region us, but its node.region is not set'],
  ])('reject the invalid command %j', (command, message) => {
    expect(rejection(withUs(2), command)).toContain(message);
  });

  it('need enough shards and at least one node each, and are the only regions to which a shard can be assigned', () => {
    expect(rejection(withUs(3, 1), twoHomes)).toContain('too few shards');
    expect(rejection(withUs(3), { type: 'setShardHome', shard: 1, region: 'us' })).toContain('region us is not a home');
    expect(rejection(run(withUs(3), twoHomes, drain('us0'), drain('us1')), drain('us2'))).toContain(
      'remove us from the homes first',
    );
  });

  it.each<MetaCommand>([put('us0', 'us'), { type: 'setRegions', homes: ['eu'] }])(
    'need feature level 4 for the command %j',
    (command) => {
      expect(rejection(formed({ nodes: 3, shards: 1 }), command)).toContain('requires feature level 4');
    },
  );

  it('exclude nodes outside the first home from owning a cache', () => {
    expect(ownerCandidates(mapOf(run(withUs(3), twoHomes)))).toEqual(['n0', 'n1', 'n2']);
  });
});

describe('isolation between regions (RG-I5)', () => {
  it('a node can be marked OUT even while data movement is paused in another region', () => {
    const map = mapOf(withUs(3));
    const settings = { suspectAfterMs: 1, downAfterMs: 2, outAfterMs: 3, brakePercent: 34 };
    const plan = (isDown: (id: string) => boolean) => {
      const heartbeatsOf = (id: string) => ({ silentMs: isDown(id) ? 9 : 0, steadyMs: 9, hasHeartbeat: true });
      return planRing(
        { map, liveness: assessLiveness(map.nodes, heartbeatsOf, settings), holds: [], nowMs: 0 },
        settings,
      );
    };
    expect(plan((id) => id.startsWith('us'))).toBeUndefined();
    expect(plan((id) => id.startsWith('us') || id === 'n2')).toMatchObject({ type: 'markOut', nodeId: 'n2' });
    expect(plan((id) => id === 'n1' || id === 'n2')).toBeUndefined();
  });

  it('each region has its own operator epoch', () => {
    const us: MetaCommand = { type: 'takeOperatorEpoch', region: 'us' };
    const state = run(withUs(1), { type: 'takeOperatorEpoch' }, us, us);
    const hold = (nodeId: string, operatorEpoch: number) =>
      rejection(state, { type: 'order', operatorEpoch, order: { type: 'hold', nodeId, durationMs: 1 } });
    expect([hold('n0', 1), hold('us0', 2)]).toEqual([undefined, undefined]);
    expect(hold('us0', 1)).toContain('another operator has taken over');
    expect(hold('gone', 2)).toBe('node gone not found');
  });
});
