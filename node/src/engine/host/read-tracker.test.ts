// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { ReadTracker } from './read-tracker.ts';
import type { WaitingRead } from './read-tracker.ts';

function tracked() {
  const tracker = new ReadTracker(7, 1);
  const served: string[] = [];
  const failed: string[] = [];
  const add = (name: string, deadlineMs = 1000): void => {
    const read: WaitingRead = { ready: () => served.push(name), failed: () => failed.push(name), deadlineMs };
    tracker.add(read);
  };
  const start = (): Uint8Array => {
    const context = tracker.startRound();
    if (context === undefined) throw new Error('no read round was started');
    return context;
  };
  return { tracker, served, failed, add, start };
}

describe('the read tracker', () => {
  it('serves all reads of a round with one confirmation', () => {
    const { tracker, served, add, start } = tracked();
    add('a');
    add('b');
    const context = start();
    tracker.confirm(context, 5);
    tracker.serve(4);
    expect(served).toEqual([]);
    tracker.serve(5);
    expect(served).toEqual(['a', 'b']);
  });

  it('fails all waiting reads if a confirmed read index has not been applied after three ticks', () => {
    const { tracker, failed, add, start } = tracked();
    const pass = (ticks: number): void => {
      for (let i = 0; i < ticks; i++) {
        tracker.tick(0);
        tracker.failBehind();
      }
    };
    add('old');
    const context = start();
    pass(10);
    tracker.confirm(context, 5);
    pass(2);
    add('young');
    expect([failed, tracker.missedIndex]).toEqual([[], 0]);
    pass(1);
    expect([failed.toSorted(), tracker.missedIndex]).toEqual([['old', 'young'], 5]);
  });

  it('never adds a read to an earlier round, whose index may be stale', () => {
    const { tracker, served, add, start } = tracked();
    add('early');
    const first = start();
    add('late');
    tracker.confirm(first, 5);
    tracker.serve(5);
    expect(served).toEqual(['early']);
    tracker.confirm(start(), 6);
    tracker.serve(6);
    expect(served).toEqual(['early', 'late']);
  });

  it('ignores a confirmation if it is malformed, is meant for another replica, or predates a restart', () => {
    const { tracker, served, add, start } = tracked();
    add('a');
    start();
    const foreign = new ReadTracker(8, 1);
    foreign.add({ ready: () => {}, failed: () => {}, deadlineMs: 1 });
    const old = new ReadTracker(7, 2);
    old.add({ ready: () => {}, failed: () => {}, deadlineMs: 1 });
    const malformed = [new Uint8Array(0), Uint8Array.of(7), new Uint8Array(16).fill(0xff), new Uint8Array(17)];
    for (const context of [foreign.startRound(), old.startRound(), ...malformed])
      if (context !== undefined) tracker.confirm(context, 1);
    tracker.serve(100);
    expect(served).toEqual([]);
  });

  it('keeps the first index of a round that is confirmed twice', () => {
    const { tracker, served, add, start } = tracked();
    add('a');
    const context = start();
    tracker.confirm(context, 5);
    tracker.confirm(context, 9);
    tracker.serve(5);
    expect(served).toEqual(['a']);
  });

  it('retries unconfirmed rounds, and fails reads at their deadline', () => {
    const { tracker, failed, add, start } = tracked();
    add('a', 1000);
    const context = start();
    const again = Array.from({ length: 5 }, () => tracker.tick(10)).flat();
    expect(again).toEqual([context]);
    tracker.tick(1000);
    expect(failed).toEqual(['a']);
    expect(tracker.waitingCount).toBe(0);
    expect(Array.from({ length: 10 }, () => tracker.tick(2000)).flat()).toEqual([]);
  });

  it('limits concurrent rounds, and puts all waiting reads in the next round', () => {
    const { tracker, add, served } = tracked();
    const contexts: Uint8Array[] = [];
    for (let i = 0; i < 20; i++) {
      add(`r${i}`);
      const context = tracker.startRound();
      if (context !== undefined) contexts.push(context);
    }
    expect(contexts).toHaveLength(2);
    expect(tracker.waitingCount).toBe(20);
    // Once a round is confirmed, it does not count towards the limit, even if its index has not been applied yet.
    for (const context of contexts) tracker.confirm(context, 9);
    const next = tracker.startRound();
    if (next !== undefined) tracker.confirm(next, 8);
    tracker.serve(8);
    expect(served).toEqual(Array.from({ length: 18 }, (_, i) => `r${i + 2}`));
  });
});
