// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import { additionOf } from '../../core/statemachine/commands/additions.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { createLink } from '../../core/statemachine/testing/commands.ts';
import { fullnessFor } from '../machines/full-shard.ts';
import { encodeList } from '../wire/shard-payload.ts';
import { isLowPriorityWrite } from './low-priority.ts';
import { ProposalQueue } from './proposal-queue.ts';

const delta = { series: 's', caps: [], defaultRetentionMs: undefined, totals: new Map([['n', 1]]), buckets: [] };
const counts: Command = { type: 'addCounts', writer: 'w', sequence: 1, earlier: [], deltas: [delta], coldLookups: [] };
const link = createLink('a');

it('an overloaded shard rejects counter updates but still accepts link writes', () => {
  const queue = new ProposalQueue();
  const isAccepted = (payload: Uint8Array): boolean => {
    const before = queue.waitingCount;
    queue.add({ payload, deadlineMs: 1000, respond: () => {} }, isLowPriorityWrite);
    return queue.waitingCount > before;
  };
  const payloads = [counts, link].map((command) => encodeList([command], encodeCommand));
  expect(payloads.map(isAccepted)).toEqual([true, true]);
  isAccepted(new Uint8Array(8 * 1024 * 1024));
  expect(payloads.map(isAccepted)).toEqual([false, true]);
});

it.each([
  ['disk', { generations: [], maxHotBytes: undefined, shortage: 'streams' }],
  [
    'hotTier',
    {
      generations: Array.from({ length: 14 }, (_, id) => ({
        id,
        state: 'sealed' as const,
        rows: 1,
        bytes: 60,
        startedAtMs: 1,
      })),
      maxHotBytes: 1000,
      shortage: undefined,
    },
  ],
] as const)(
  'if storage (%s) is nearly full, a shard rejects counter updates but still accepts link writes',
  (full, capacity) => {
    const verdicts = [counts, link].map((command) => fullnessFor(additionOf([command]) ?? 'rows', capacity)?.full);
    expect(verdicts).toEqual([full, undefined]);
  },
);
