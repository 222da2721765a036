// SPDX-License-Identifier: Apache-2.0
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { expect, it } from 'vitest';
import { ProposalPace } from './proposal-pace.ts';

interface Load {
  /** The number of clients that send a request as soon as they have the previous response. */
  readonly clients?: number;
  /** The rate of other requests, which arrive at random times. */
  readonly perSecond?: number;
  readonly writesPerRequest?: number;
  readonly bytesPerRequest?: number;
}

const stepMs = 0.25;
const commitMs = 1.5;

/** Simulates a leader for twenty seconds. Returns the number of its entries, and how long each request has waited. */
function simulate(load: Load, pace = new ProposalPace(), startMs = 0): { entries: number; waitsMs: number[] } {
  const { clients = 0, perSecond = 0, writesPerRequest = 1, bytesPerRequest = 100 } = load;
  const random = seededRandom(1);
  const nextMs = Array.from({ length: clients }, (_, client) => startMs + client * stepMs);
  let waiting: { readonly sinceMs: number; readonly client?: number }[] = [];
  let committedAtMs = -Infinity;
  const result = { entries: 0, waitsMs: [] as number[] };
  for (let nowMs = startMs; nowMs < startMs + 20_000; nowMs += stepMs) {
    if (random() < (perSecond * stepMs) / 1000) waiting.push({ sinceMs: nowMs });
    for (const [client, atMs] of nextMs.entries()) {
      if (atMs > nowMs) continue;
      waiting.push({ sinceMs: nowMs, client });
      nextMs[client] = Infinity;
    }
    const queue = {
      waitingCount: waiting.length,
      waitingBytes: waiting.length * bytesPerRequest,
      pendingCount: Number(nowMs < committedAtMs),
    };
    if (waiting.length === 0 || pace.dueInMs(nowMs, queue) > 0) continue;
    pace.started(nowMs, waiting.length * writesPerRequest);
    committedAtMs = nowMs + commitMs;
    result.entries++;
    for (const { sinceMs, client } of waiting) {
      result.waitsMs.push(nowMs - sinceMs);
      if (client !== undefined) nextMs[client] = committedAtMs + stepMs + random();
    }
    waiting = [];
  }
  return result;
}

function delayed({ waitsMs }: ReturnType<typeof simulate>): number {
  return waitsMs.filter((waitMs) => waitMs > 0).length;
}

it.each([1, 20])('never delays a lone client whose requests have %i writes', (writesPerRequest) => {
  expect(delayed(simulate({ clients: 1, writesPerRequest }))).toBe(0);
});

it('does not delay a lone client because of occasional background writes', () => {
  expect(delayed(simulate({ clients: 1, perSecond: 1 }))).toBe(0);
});

it.each([
  { perSecond: 228, writesPerEntry: 1.8 },
  { perSecond: 500, writesPerEntry: 4 },
  { perSecond: 3000, writesPerEntry: 14 },
])('shares entries at $perSecond writes per second, and delays none by over 10 ms', ({ perSecond, writesPerEntry }) => {
  const { entries, waitsMs } = simulate({ perSecond });
  expect(waitsMs.length / entries).toBeGreaterThan(writesPerEntry);
  expect(Math.max(...waitsMs)).toBeLessThanOrEqual(10);
});

it.each([2, 3])('hardly slows down %i clients that wait for their responses', (clients) => {
  const alone = simulate({ clients: 1 }).waitsMs.length;
  expect(simulate({ clients }).waitsMs.length).toBeGreaterThan(0.97 * clients * alone);
});

it('keeps the short interval for many clients that wait for their responses', () => {
  expect(simulate({ clients: 12 }).entries / 20).toBeCloseTo(200, -1);
});

it('stops delaying a client soon after the other load has ended', () => {
  const pace = new ProposalPace();
  simulate({ perSecond: 500 }, pace);
  expect(delayed(simulate({ clients: 1 }, pace, 20_000))).toBeLessThanOrEqual(32);
});

it('does not delay large requests', () => {
  expect(delayed(simulate({ perSecond: 500, bytesPerRequest: 8 * 1024 }))).toBe(0);
});

it('spaces even the bundles of a lone client while it is throttled', () => {
  const pace = new ProposalPace();
  const queue = { waitingCount: 1, waitingBytes: 1e6, pendingCount: 0 };
  pace.throttle(100, 50);
  pace.started(100, 1);
  expect(pace.dueInMs(110, queue)).toBe(40);
  pace.started(2099, 1);
  expect(pace.dueInMs(2100, queue)).toBe(0);
});
