// SPDX-License-Identifier: Apache-2.0
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import type { Entry } from '../../core/raft/model/types.ts';
import type { Machine } from '../machines/machine.ts';
import { ProposalQueue } from './proposal-queue.ts';
import type { Releases } from './proposal-queue.ts';

/**
 * A fake state machine that encodes results as text. A result that starts with "changed" counts as revealing a change.
 */
const machine = {
  isHeavyRequest: () => false,
  resultsRevealChange: (results: readonly unknown[], from: number, count: number) =>
    results.slice(from, from + count).some((result) => String(result).startsWith('changed')),
  encodeResults: (results: readonly unknown[], from: number, count: number) =>
    new TextEncoder().encode(results.slice(from, from + count).join(',')),
} as Pick<Machine, 'encodeResults' | 'isHeavyRequest' | 'resultsRevealChange'> as Machine;

/** Returns fake read leases that have released all changes up to `index`. */
function releasedUpTo(index: number) {
  const waiting: (() => void)[] = [];
  const leases: Releases = {
    changes: () => false,
    hasChanges: false,
    isChanging: () => false,
    whenReleased: (wanted, { released }) => (wanted <= index ? released() : void waiting.push(released)),
  };
  return { leases, waiting };
}

const { leases } = releasedUpTo(Number.POSITIVE_INFINITY);

function entry(index: number, term: number): Entry {
  return { index, term, type: 'normal', data: new Uint8Array(0) };
}

function queued(bytes = 10) {
  const queue = new ProposalQueue();
  const responses: string[] = [];
  const add = (name: string, deadlineMs = 1000): void =>
    queue.add({
      payload: new Uint8Array(bytes),
      deadlineMs,
      respond: (status, payload) => void responses.push(`${name} ${status} ${fromUtf8(payload)}`),
    });
  return { queue, responses, add };
}

describe('the proposal queue', () => {
  it('when requests share a log entry, gives each request only its own results', () => {
    const { queue, responses, add } = queued();
    add('a');
    add('b');
    const [a, b] = queue.takeBundle(machine);
    if (a === undefined || b === undefined) throw new Error('expected two queued requests');
    queue.appended(5, 2, [
      { request: a, from: 0, count: 2, affectsLinks: true },
      { request: b, from: 2, count: 1, affectsLinks: true },
    ]);
    queue.settle(entry(5, 2), ['x', 'y', 'z'], machine, leases);
    expect(responses).toEqual(['a ok x,y', 'b ok z']);
  });

  it('holds a response that reveals a change until the read leases release that change', () => {
    const { queue, responses, add } = queued();
    add('a');
    add('b');
    const [a, b] = queue.takeBundle(machine);
    if (a === undefined || b === undefined) throw new Error('expected two queued requests');
    queue.appended(5, 2, [
      { request: a, from: 0, count: 1, affectsLinks: true },
      { request: b, from: 1, count: 1, affectsLinks: true },
    ]);
    const late = releasedUpTo(4);
    queue.settle(entry(5, 2), ['changed', 'created'], machine, late.leases);
    expect(responses).toEqual(['b ok created']);
    for (const release of late.waiting) release();
    expect(responses).toEqual(['b ok created', 'a ok changed']);
  });

  it('reports that a write failed if another leader’s entry has replaced the write', () => {
    const { queue, responses, add } = queued();
    add('a');
    const [a] = queue.takeBundle(machine);
    if (a === undefined) throw new Error('expected a queued request');
    queue.appended(5, 2, [{ request: a, from: 0, count: 1, affectsLinks: true }]);
    queue.settle(entry(5, 3), ['x'], machine, leases);
    expect(responses).toEqual(['a unavailable the leader changed before the write was committed']);
  });

  it("if this replica reuses a write's log index in a later term, reports the write's outcome as unknown", () => {
    const { queue, responses, add } = queued();
    add('a');
    add('b');
    const [a, b] = queue.takeBundle(machine);
    if (a === undefined || b === undefined) throw new Error('expected two queued requests');
    queue.appended(5, 2, [{ request: a, from: 0, count: 1, affectsLinks: true }]);
    queue.appended(5, 4, [{ request: b, from: 0, count: 1, affectsLinks: true }]);
    expect(responses).toEqual(['a timeout the leader changed; the outcome is unknown']);
    queue.settle(entry(5, 4), ['x'], machine, leases);
    expect(responses.at(-1)).toBe('b ok x');
  });

  it('splits queued requests into entries of bounded size, and never splits a request', () => {
    const { queue, add } = queued(300 * 1024);
    for (const name of ['a', 'b', 'c']) add(name);
    expect([
      queue.takeBundle(machine).length,
      queue.takeBundle(machine).length,
      queue.takeBundle(machine).length,
      queue.takeBundle(machine).length,
    ]).toEqual([1, 1, 1, 0]);
  });

  it('distinguishes a timed-out proposal from a write that was never proposed', () => {
    const { queue, responses, add } = queued();
    add('proposed', 100);
    const [proposed] = queue.takeBundle(machine);
    if (proposed === undefined) throw new Error('expected a queued request');
    queue.appended(5, 2, [{ request: proposed, from: 0, count: 1, affectsLinks: true }]);
    add('waiting', 100);
    queue.expire(99);
    expect(responses).toEqual([]);
    queue.expire(100);
    expect(responses.map((response) => response.split(' ').slice(0, 2).join(' '))).toEqual([
      'proposed timeout',
      'waiting unavailable',
    ]);
  });

  it('rejects writes when it is full', () => {
    const { queue, responses, add } = queued(4 * 1024 * 1024);
    for (let i = 0; i < 9; i++) add(`r${i}`);
    expect(responses).toEqual(['r8 overloaded too many writes are queued for this shard; retry with backoff']);
    expect(queue.waitingCount).toBe(8);
  });
});
