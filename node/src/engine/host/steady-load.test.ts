// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { ProposalPace } from './proposal-pace.ts';

const commitMs = 5;

/**
 * Runs a shard for a minute, and returns the writes and bundles per second. `arrivals` returns the number of new writes
 * in a millisecond, given the number of responses in it.
 */
function run(arrivals: (nowMs: number, responses: number) => number): { writes: number; bundles: number } {
  const [pace, seconds] = [new ProposalPace(), 60];
  const commitsByMs = new Map<number, number>();
  let [waiting, writes, bundles] = [0, 0, 0];
  for (let nowMs = 0; nowMs < seconds * 1000; nowMs++) {
    waiting += arrivals(nowMs, commitsByMs.get(nowMs) ?? 0);
    commitsByMs.delete(nowMs);
    if (waiting === 0 || pace.dueInMs(nowMs, waiting * 100) > 0) continue;
    pace.started(nowMs, waiting, commitsByMs.size > 0);
    commitsByMs.set(nowMs + commitMs, waiting);
    [waiting, writes, bundles] = [0, writes + waiting, bundles + 1];
  }
  return { writes: Math.round(writes / seconds), bundles: Math.round(bundles / seconds) };
}

const everyMs = (gapMs: number) => (nowMs: number) => (nowMs % gapMs === 0 ? 1 : 0);
const waitingClients = (clients: number) => (nowMs: number, responses: number) => responses + (nowMs < clients ? 1 : 0);

test('a steady stream of independent writes shares bundles', () => {
  expect(run(everyMs(4))).toEqual({ writes: 250, bundles: 70 });
});

test('rare writes and a sequential client are never delayed', () => {
  expect(run(everyMs(20))).toEqual({ writes: 50, bundles: 50 });
  expect(run(waitingClients(1))).toEqual({ writes: 200, bundles: 200 });
});

test.each([2, 3, 4, 16])('%i clients that wait for their responses keep their throughput', (clients) => {
  expect(run(waitingClients(clients)).writes).toBeGreaterThan((0.95 * clients * 1000) / commitMs);
});
