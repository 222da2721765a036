// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { ClusterMapReport, NodeReport, RingReport } from '../../ports/cluster-api.ts';
import { mergeReports } from './merge-reports.ts';

const map = (epoch: number, nodes: readonly string[] = ['a', 'b', 'c']): ClusterMapReport => ({
  clusterId: 'cluster',
  epoch,
  ringEpoch: 1,
  shardReplicas: 3,
  nodes: nodes.map((id) => ({ id, name: `links-${id}`, zone: 'z', isDraining: false, isOut: false })),
  shards: [{ id: 1, replicas: nodes.map((nodeId) => ({ nodeId, isLearner: false })) }],
});

const ring: RingReport = {
  epoch: 4,
  operatorEpoch: 2,
  brake: '',
  nodes: ['a', 'b', 'c'].map((id) => {
    return {
      id,
      liveness: 'alive',
      isHeld: id === 'b',
      chunksHeld: 1,
      chunkBytes: 2,
      diskFreeBytes: 3,
      objectStoreProblem: id === 'b' ? 'the store is unavailable' : '',
    };
  }),
  chunks: { total: 5, underReplicated: 0, moving: 0 },
  level: undefined,
};

const report = (nodeId: string, change: Partial<NodeReport> = {}): NodeReport => ({
  nodeId,
  name: `links-${nodeId}`,
  version: '0.1.0',
  waitingFor: '',
  map: map(7),
  replicas: [{ shard: 1, commitIndex: 100, appliedIndex: 100, isHealthy: true }],
  leaders: [{ shard: 1, nodeId: 'a' }],
  ring,
  ...change,
});

const seen = (epoch: number) => new Map([['cluster', epoch]]);

describe('mergeReports', () => {
  it("returns the newest cluster map, with each node's liveness taken from the ring", () => {
    const state = mergeReports([report('a', { map: map(6, ['a', 'b']) }), report('b'), report('c')], seen(7));
    expect(state).toMatchObject({ mapEpoch: 7, ringEpoch: 4, operatorEpoch: 2, clusterId: 'cluster' });
    expect(
      state?.nodes.map(({ id, liveness, isHeld, objectStoreProblem }) => [id, liveness, isHeld, objectStoreProblem]),
    ).toEqual([
      ['a', 'alive', false, undefined],
      ['b', 'alive', true, 'the store is unavailable'],
      ['c', 'alive', false, undefined],
    ]);
  });

  it("includes a node's version only if the node reports it", () => {
    const versions = mergeReports([report('a', { version: '' }), report('b')], seen(7))?.nodes.map(
      ({ version }) => version,
    );
    expect(versions).toEqual([undefined, '0.1.0', undefined]);
  });

  it('returns undefined if the meta group has no leader, or if the cluster map is stale or missing', () => {
    expect(mergeReports([])).toBeUndefined();
    expect(mergeReports([report('a', { ring: undefined })])).toBeUndefined();
    expect(mergeReports([report('a')], seen(8))).toBeUndefined();
    expect(mergeReports([report('a', { map: undefined })])).toBeUndefined();
  });

  it('reports replica lag, except for unresponsive or unhealthy replicas', () => {
    const replica = { shard: 1, commitIndex: 90, appliedIndex: 80, isHealthy: true };
    const slow = report('b', { replicas: [replica] });
    expect(mergeReports([report('a'), slow])?.shards[0]?.replicas.map(({ lagEntries }) => lagEntries)).toEqual([
      0,
      20,
      undefined,
    ]);
    const unhealthy = report('b', { replicas: [{ ...replica, isHealthy: false }] });
    expect(mergeReports([report('a'), unhealthy])?.shards[0]?.replicas[1]?.lagEntries).toBeUndefined();
  });

  it('picks the leader that most nodes follow', () => {
    const lost = report('c', { leaders: [{ shard: 1, nodeId: 'c' }] });
    expect(mergeReports([lost, report('a'), report('b')])?.shards[0]?.leaderNodeId).toBe('a');
    const none = ['a', 'b'].map((id) => report(id, { leaders: [] }));
    expect(mergeReports(none)?.shards[0]?.leaderNodeId).toBeUndefined();
  });

  it("if a node has no replica of a shard, ignores the node's report of that shard's leader", () => {
    const nodes = ['a', 'b', 'c', 'd', 'e'];
    const on = (id: number, of: readonly string[]) => ({
      id,
      replicas: of.map((nodeId) => ({ nodeId, isLearner: false })),
    });
    // The meta group and shard 1 are on different nodes, and two of the three replicas of shard 1 are dead.
    const shards = [on(0, ['c', 'd', 'e']), on(1, ['a', 'b', 'c'])];
    const replica = (shard: number) => ({ shard, commitIndex: 1, appliedIndex: 1, isHealthy: true });
    const alive = (nodeId: string, own: readonly number[], leaders: NodeReport['leaders']): NodeReport =>
      report(nodeId, { map: { ...map(7, nodes), shards }, replicas: own.map(replica), leaders });
    const ofMeta = { shard: 0, nodeId: 'd' };
    const remembered = [ofMeta, { shard: 1, nodeId: 'a' }];
    const reports = [alive('c', [0, 1], [ofMeta]), alive('d', [0], remembered), alive('e', [0], remembered)];
    const leaders = mergeReports(reports)?.shards.map(({ leaderNodeId }) => leaderNodeId);
    expect(leaders).toEqual(['d', undefined]);
    const onlyOthers = mergeReports([alive('a', [1], [{ shard: 0, nodeId: 'd' }])]);
    expect(onlyOthers?.shards[0]?.leaderNodeId).toBeUndefined();
  });
});
