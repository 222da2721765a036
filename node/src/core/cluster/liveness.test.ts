// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { NodeInfo } from './cluster-map.ts';
import { assessLiveness } from './liveness.ts';
import type { ClusterLiveness, HeartbeatHistory, RingSettings } from './liveness.ts';
import { planRing } from './ring-plan.ts';
import { formed, mapOf, nodeInfo, run } from './testing/maps.ts';

const settings: RingSettings = { suspectAfterMs: 5_000, downAfterMs: 15_000, outAfterMs: 600_000, brakePercent: 34 };

function silence(...silentMs: readonly number[]): (id: string) => HeartbeatHistory {
  return (id) => {
    const ms = silentMs[Number(id.slice(1))] ?? 0;
    return { silentMs: ms, steadyMs: ms >= settings.suspectAfterMs ? 0 : 60_000, hasHeartbeat: true };
  };
}

function nodes(count: number, changes: Readonly<Record<number, Partial<NodeInfo>>> = {}): NodeInfo[] {
  return Array.from({ length: count }, (_, i) => {
    return { ...nodeInfo(`n${i}`), state: 'active', isOut: false, ...changes[i] };
  });
}

const states = ({ nodes: assessed }: ClusterLiveness): string[] => assessed.map(({ state }) => state);

describe('a node', () => {
  it('is ALIVE, SUSPECT or DOWN depending on the age of its last heartbeat, but is OUT only if explicitly marked', () => {
    const assessed = assessLiveness(
      nodes(6, { 5: { isOut: true } }),
      silence(0, 4_999, 5_000, 14_999, 15_000, 0),
      settings,
    );
    expect(states(assessed)).toEqual(['ALIVE', 'ALIVE', 'SUSPECT', 'SUSPECT', 'DOWN', 'OUT']);
    expect(states(assessLiveness(nodes(1), silence(10_000_000), settings))).toEqual(['DOWN']);
  });
});

describe('the brake that pauses data movement (P-I7)', () => {
  const isPaused = (list: readonly NodeInfo[], historyOf: (id: string) => HeartbeatHistory): boolean =>
    assessLiveness(list, historyOf, settings).brake !== undefined;

  it('is off if one node is DOWN in a cluster of three or five, and on if two of five nodes are DOWN', () => {
    expect(isPaused(nodes(3), silence(0, 0, 20_000))).toBe(false);
    expect(isPaused(nodes(5), silence(0, 0, 20_000))).toBe(false);
    expect(assessLiveness(nodes(5), silence(0, 20_000, 20_000), settings).brake).toBe(
      '2 of 5 nodes are DOWN (n1, n2), more than 34 %: data movement is paused until nodes recover or are marked OUT',
    );
  });

  it('does not count nodes that are already OUT or draining', () => {
    const out = { isOut: true };
    expect(isPaused(nodes(5, { 0: out }), silence(99_999, 20_000))).toBe(false);
    expect(isPaused(nodes(4, { 0: out, 1: { state: 'draining' } }), silence(99_999, 99_999, 20_000))).toBe(true);
    expect(isPaused(nodes(5, { 0: out, 1: { state: 'draining' } }), silence(99_999, 99_999, 20_000))).toBe(false);
  });

  it('does not count nodes that are only SUSPECT', () => {
    expect(isPaused(nodes(3), silence(0, 6_000, 6_000))).toBe(false);
  });

  it('is on if and only if the share of DOWN nodes exceeds the limit, for any number of nodes', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 60 }), fc.integer({ min: 0, max: 60 }), (count, down) => {
        const historyOf = silence(...Array.from({ length: Math.min(down, count) }, () => 20_000));
        expect(isPaused(nodes(count), historyOf)).toBe((Math.min(down, count) / count) * 100 > settings.brakePercent);
      }),
    );
  });
});

describe('the brake, when several nodes share a machine', () => {
  /** Each letter of `layout` names the machine of one node. An upper-case letter means that the node is DOWN. */
  function isBraked(layout: string, brakePercent = settings.brakePercent): boolean {
    const machines = layout.split('');
    const list = nodes(machines.length, Object.fromEntries(machines.map((m, i) => [i, { machine: m.toLowerCase() }])));
    const history = silence(...machines.map((machine) => (/[A-Z]/.test(machine) ? 20_000 : 0)));
    const inOneZone = list.map((node) => ({ ...node, zone: '' }));
    return assessLiveness(inOneZone, history, { ...settings, brakePercent }).brake !== undefined;
  }

  it('is off after any single machine fails, if two nodes remain for a quorum', () => {
    const others = fc.array(fc.constantFrom('b', 'c', 'd'), { minLength: 2, maxLength: 12 });
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 20 }), others, (lost, rest) => {
        expect(isBraked('A'.repeat(lost) + rest.join(''))).toBe(false);
      }),
    );
  });

  it.each([
    ['two of three machines fail', 'AABBc'],
    ['a machine fails, and so does a node on another machine', 'AABbc'],
    ['the only machine fails', 'AAA'],
    ['nodes fail on a machine that is still running', 'AAaaa'],
  ])('is on when %s', (_, layout) => {
    expect(isBraked(layout)).toBe(true);
  });

  it('is on after a single machine fails if brakePercent is 0', () => {
    expect(isBraked('AAbbc', 0)).toBe(true);
  });
});

describe('planRing', () => {
  const map = mapOf(formed({ nodes: 5, shards: 1 }));
  const plan = (historyOf: (id: string) => HeartbeatHistory, more: Partial<Parameters<typeof planRing>[0]> = {}) => {
    const now = more.map ?? map;
    const liveness = assessLiveness(now.nodes, historyOf, settings);
    return planRing({ map: now, liveness, holds: [], nowMs: 1000, ...more }, settings);
  };

  it('marks a node OUT after a long time without heartbeats, and puts the current ring epoch in the command', () => {
    expect(plan(silence(0, 599_999))).toBeUndefined();
    expect(plan(silence(0, 600_000))).toEqual({
      type: 'markOut',
      nodeId: 'n1',
      ringEpoch: 1,
      reason: 'no heartbeat for 600000 ms',
    });
  });

  it('changes nothing while the brake is on', () => {
    expect(plan(silence(0, 700_000, 20_000))).toBeUndefined();
  });

  it('does not mark a node OUT until its hold has expired according to a trusted clock', () => {
    const holds = [{ nodeId: 'n1', untilMs: 2000 }];
    expect(plan(silence(0, 700_000), { holds })).toBeUndefined();
    expect(plan(silence(0, 700_000), { holds, nowMs: 0 })).toBeUndefined();
    expect(plan(silence(0, 700_000), { holds, nowMs: 2000 })?.type).toBe('markOut');
    expect(plan(silence(700_000), { holds })?.type).toBe('markOut');
  });

  it('readmits a node once its heartbeats are steady, but not while they are intermittent', () => {
    const out = mapOf(run(formed({ nodes: 5, shards: 1 }), { type: 'markOut', nodeId: 'n1', ringEpoch: 1 }));
    const historyOf =
      (silentMs: number, steadyMs: number) =>
      (id: string): HeartbeatHistory =>
        id === 'n1'
          ? { silentMs, steadyMs, hasHeartbeat: true }
          : { silentMs: 0, steadyMs: 60_000, hasHeartbeat: true };
    expect(plan(historyOf(100, 4_000), { map: out })).toBeUndefined();
    expect(plan(historyOf(5_000, 60_000), { map: out })).toBeUndefined();
    expect(plan(historyOf(100, 5_000), { map: out })).toMatchObject({ type: 'markBack', nodeId: 'n1' });
  });
});
