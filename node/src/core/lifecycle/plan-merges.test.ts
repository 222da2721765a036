// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { runsOf } from './chunk-set.ts';
import { planMerges } from './plan-merges.ts';
import type { Erasure, MergeInput } from './plan-merges.ts';
import { testChunk, testObject } from './testing/chunk-records.ts';
import type { MergeRecord } from './types.ts';

const chunks = [1, 2, 3, 4].map((generation) => testChunk(`c${generation}`, [generation, generation]));
const record: MergeRecord = {
  id: 7,
  term: 1,
  startedAtMs: 1000,
  headsAsOfMs: 0,
  node: 'n1',
  inputs: ['c4', 'c3'],
  result: undefined,
};
const outputs = [{ object: testObject('o'), holders: ['n1', 'n3'] }];
const merged: MergeRecord = { ...record, result: { outputs, dropped: { rows: 0, checksum: '00' }, mergedAtMs: 2000 } };
const placement = { ringEpoch: 3, nodes: ['n1', 'n2', 'n3'], redundancy: 2 };

function plan(fields: Partial<MergeInput>) {
  return planMerges({
    self: 'n1',
    isLeader: true,
    chunkSetVersion: 9,
    runs: runsOf(chunks),
    merge: undefined,
    policy: { maxCandidates: 4, targetBytes: 10 },
    availableBytes: Number.POSITIVE_INFINITY,
    placement,
    verifiers: ['n3', 'n1', 'n2'],
    verified: undefined,
    nowMs: 2000,
    stepForMs: 0,
    ...fields,
  });
}

const later = { nowMs: 24 * 60 * 60_000 };
const abandon = { kind: 'propose', command: { type: 'mergeAbandoned', merge: 7 } };

describe('a merge', () => {
  it('is started by the leader when too many chunks may contain the same key', () => {
    const command = { type: 'merge', node: 'n1', inputs: ['c4', 'c3', 'c2', 'c1'], chunkSetVersion: 9 };
    expect(plan({})).toEqual({ kind: 'propose', command });
    expect(plan({ runs: runsOf(chunks.slice(1)) })).toBeUndefined();
    expect(plan({ isLeader: false })).toBeUndefined();
  });

  const erasure = (chunk: string, hasWitnesses = false, deadBytes = 0) => ({
    chunk,
    deadBytes,
    hasWitnesses,
    isUrgent: false,
  });

  it('is started early to erase a chunk, and includes all newer runs unless they can be witnesses', () => {
    const command = (one: Erasure, runs = runsOf(chunks.slice(1))): unknown => {
      const work = plan({ runs, erasures: [one] });
      return work?.kind === 'propose' ? work.command : undefined;
    };
    const merge = { type: 'merge', node: 'n1', chunkSetVersion: expect.any(Number) as number };
    expect(command(erasure('c4'))).toEqual({ ...merge, inputs: ['c4'] });
    expect(command(erasure('c3'))).toEqual({ ...merge, inputs: ['c4', 'c3'] });
    expect(command(erasure('c3', true))).toEqual({ ...merge, inputs: ['c3'], hasWitnesses: true });
    expect(command(erasure('merged meanwhile', true))).toBeUndefined();
    const due = { ...merge, inputs: ['c4', 'c3', 'c2', 'c1'] };
    expect(command(erasure('c4', true), runsOf(chunks)), 'a merge that is due takes precedence').toEqual(due);
    const urgent = (chunk: string): unknown => command({ ...erasure(chunk, true), isUrgent: true }, runsOf(chunks));
    expect(urgent('c4'), 'unless the erasure is urgent').toEqual({ ...merge, inputs: ['c4'], hasWitnesses: true });
    expect(urgent('merged meanwhile')).toEqual(due);
  });

  it('is not started to erase messages while the disk lacks space for the outputs', () => {
    // Each output is copied to two of the three nodes. This node therefore needs space for two thirds of the 200 input
    // bytes (134 bytes), plus 10 bytes for one more output.
    const inputs = (fields: Partial<MergeInput>): number => {
      const work = plan({ runs: runsOf(chunks.slice(1)), erasures: [erasure('c3')], ...fields });
      return work?.kind === 'propose' && work.command.type === 'merge' ? work.command.inputs.length : 0;
    };
    expect([143, 144].map((availableBytes) => inputs({ availableBytes }))).toEqual([0, 2]);
    const alone = { ...placement, nodes: ['n1'] };
    expect([199, 200].map((availableBytes) => inputs({ availableBytes, placement: alone }))).toEqual([0, 2]);
    const witnessed = [erasure('c2', true)];
    expect([76, 77].map((availableBytes) => inputs({ availableBytes, erasures: witnessed }))).toEqual([0, 1]);
    const trimmed = [erasure('c3', false, 100), erasure('c4', false, 90)];
    expect(
      [9, 10].map((availableBytes) => inputs({ availableBytes, erasures: trimmed })),
      'most of the input will be erased',
    ).toEqual([0, 2]);
  });

  it('includes fewer runs when disk space is low, and is skipped if there is no space to merge even two runs', () => {
    const inputs = (availableBytes: number): unknown => {
      const work = plan({ availableBytes });
      return work?.kind === 'propose' && work.command.type === 'merge' ? work.command.inputs : undefined;
    };
    expect(inputs(277)).toEqual(['c4', 'c3', 'c2', 'c1']);
    expect(inputs(276)).toEqual(['c4', 'c3', 'c2']);
    expect(inputs(144)).toEqual(['c4', 'c3']);
    expect(inputs(143)).toBeUndefined();
  });

  it('runs on the node that the merge record names, even if that node is a follower or has restarted', () => {
    expect(plan({ merge: record, isLeader: false })).toEqual({ kind: 'merge', record });
    expect(plan({ merge: record, self: 'n2' })).toBeUndefined();
  });

  it('is abandoned by the leader when the merging node is removed or reports no result for too long', () => {
    const without = { ...placement, nodes: ['n2', 'n3'] };
    expect(plan({ merge: record, self: 'n2', placement: without })).toEqual(abandon);
    expect(plan({ merge: record, self: 'n2', ...later })).toEqual(abandon);
    expect(plan({ merge: record, self: 'n2', isLeader: false, ...later })).toBeUndefined();
  });

  it('is abandoned by the leader if its outputs still have too few copies after two days', () => {
    const few = { ...placement, nodes: ['n1', 'n2', 'n4'] };
    const days = (count: number): Partial<MergeInput> => ({ nowMs: 2000 + count * 24 * 60 * 60_000 });
    for (const self of ['n1', 'n2']) {
      expect(plan({ merge: merged, self, placement: few, ...days(2) })).toEqual(abandon);
      expect(plan({ merge: merged, self, placement: few, ...days(1.9) })).not.toEqual(abandon);
      expect(plan({ merge: merged, self, placement: few, isLeader: false, ...days(2) })).not.toEqual(abandon);
      expect(plan({ merge: merged, self, ...days(2) }), 'the outputs have enough copies').not.toEqual(abandon);
    }
  });

  it('is verified by a node other than the merging node, and another verifier takes over after a timeout', () => {
    const verify = { kind: 'verify', record: merged, result: merged.result };
    expect(plan({ merge: merged, self: 'n3', isLeader: false })).toEqual(verify);
    expect(plan({ merge: merged, self: 'n2' })).toBeUndefined();
    expect(plan({ merge: merged, self: 'n2', ...later })).toEqual(verify);
    expect(plan({ merge: merged, self: 'n1', ...later }), 'the merging node must not verify').toBeUndefined();
    expect(
      plan({ merge: merged, self: 'n4', verifiers: ['n1', 'n3'], ...later }),
      'an OUT node must not verify',
    ).toBeUndefined();
    const alone = { placement: { ...placement, nodes: ['n1'] }, verifiers: ['n1'] };
    expect(plan({ merge: merged, self: 'n1', ...alone })).toEqual(verify);
  });

  it('stays with the verifier that last made progress, until that progress ends', () => {
    const merge = { ...merged, progress: [{ node: 'n2', steps: 9 }] };
    expect(plan({ merge, self: 'n2' })).toMatchObject({ kind: 'verify' });
    expect(plan({ merge, self: 'n3', ...later, stepForMs: 89_000 })).toBeUndefined();
    expect(plan({ merge, self: 'n3', stepForMs: 90_000 })).toMatchObject({ kind: 'verify' });
    const few = { ...placement, nodes: ['n1', 'n2', 'n4'] };
    expect(plan({ merge, self: 'n3', stepForMs: 90_000, placement: few }), 'the copies come first').toBeUndefined();
  });

  it('is not abandoned while it runs in another region', () => {
    const merge = { ...merged, node: 'us0', result: undefined };
    expect(plan({ merge })).toEqual(abandon);
    expect(plan({ merge, remoteNodes: ['us0'] })).toBeUndefined();
  });

  it("times out based on locally measured time if the shard's clock is ahead of the node's clock", () => {
    const waited = { nowMs: 0, stepForMs: 2 * 24 * 60 * 60_000 };
    const few = { ...placement, nodes: ['n1', 'n2', 'n4'] };
    expect(plan({ merge: merged, self: 'n3', nowMs: 0 })).toMatchObject({ kind: 'verify' });
    expect(plan({ merge: merged, self: 'n2', nowMs: 0 })).toBeUndefined();
    expect(plan({ merge: merged, self: 'n2', ...waited })).toMatchObject({ kind: 'verify' });
    expect(plan({ merge: record, self: 'n2', ...waited })).toEqual(abandon);
    expect(plan({ merge: merged, placement: few, ...waited })).toEqual(abandon);
  });

  it('is completed by its verifier, once enough copies exist', () => {
    const replace = { kind: 'propose', command: { type: 'replace', merge: 7, node: 'n3', placement } };
    expect(plan({ merge: merged, self: 'n3', verified: 7 })).toEqual(replace);
    expect(plan({ merge: merged, self: 'n3', verified: 6 })).toMatchObject({ kind: 'verify' });
    const few = { ...placement, nodes: ['n1', 'n2', 'n4'] };
    expect(plan({ merge: merged, self: 'n3', verified: 7, placement: few })).toBeUndefined();
  });
});
