// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { costsOf, regressionsOf, sourcesOf } from './cost-table.ts';

const report = (thread: string, allocations: Record<string, number>, messages = 0) => ({
  sequence: 2,
  fullCollections: 0,
  thread,
  allocations,
  messages,
});
const concurrent = {
  operations: 10,
  elapsedMs: 2000,
  reports: [report('engine', { put: 4000, get: 1000 }, 1), report('engine', { put: 3000 }), report('live', { a: 90 })],
};

it('sums threads of the same name, takes messages from the sequential run, and subtracts idle work', () => {
  const sequential = {
    operations: 4,
    elapsedMs: 4000,
    reports: [report('engine', { put: 1e6 }, 8), report('engine', {}, 4)],
  };
  const idle = { operations: 0, elapsedMs: 1000, reports: [report('engine', { tick: 500 }, 1)] };
  expect(costsOf(concurrent, sequential, idle)).toEqual({ engine: { bytes: 700, messages: 2 } });
});

it('lists the largest source first', () => {
  expect(sourcesOf(concurrent).slice(0, 2)).toEqual([
    ['engine: put', 700],
    ['engine: get', 100],
  ]);
});

it('reports growth of more than 20%, also on a thread that was idle', () => {
  const recorded = { create: { main: { bytes: 10_000, messages: 1 } } };
  expect(regressionsOf({ create: { main: { bytes: 12_000, messages: 0.5 } } }, recorded)).toEqual([]);
  const grown = { create: { main: { bytes: 12_001, messages: 2 }, live: { bytes: 900, messages: 0.1 } } };
  expect(regressionsOf(grown, recorded)).toEqual([
    'create, main thread: 12001 bytes instead of 10000',
    'create, main thread: 2 messages instead of 1',
    'create, live thread: 900 bytes instead of 0',
  ]);
});
