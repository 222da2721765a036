// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { GenerationEvent } from './generation-events.ts';
import { decodeGenerationRecord, encodeGenerationRecord } from './records-codec.ts';
import { chunkFormat } from './testing/chunk-format.ts';
import { stepActive, stepSealed } from './transitions.ts';
import type { LifecycleFacts } from './transitions.ts';
import type { ChunkObject, GenerationRecord, GenerationState } from './types.ts';

const digests = ['a'.repeat(64), 'b'.repeat(64)];
const digest = fc.constantFrom(...digests);
const name = fc.constantFrom('o1', 'o2', 'o3');
const node = fc.constantFrom('n1', 'n2', 'n3', 'n4');
const generation = fc.constant(1);

const firstObject: ChunkObject = {
  name: 'o1',
  sizeBytes: 10,
  tailBytes: 5,
  contentDigest: 'a'.repeat(64),
  checksum: '00',
  rows: 1,
  firstKey: Uint8Array.of(1),
  lastKey: Uint8Array.of(2),
  minRevision: 1,
  maxRevision: 2,
};

const object: fc.Arbitrary<ChunkObject> = fc
  .tuple(name, digest)
  .map(([named, contentDigest]) => ({ ...firstObject, name: named, contentDigest }));

const event: fc.Arbitrary<GenerationEvent> = fc.oneof(
  fc.record({
    type: fc.constant('seal' as const),
    generation,
    format: fc.constant(chunkFormat),
  }),
  fc.record({ type: fc.constant('digest' as const), generation, replica: fc.integer({ min: 1, max: 4 }), digest }),
  fc.record({
    type: fc.constant('exported' as const),
    generation,
    object,
    replaces: fc.option(name, { nil: undefined }),
  }),
  fc.record({
    type: fc.constant('readback' as const),
    generation,
    object: name,
    digest: fc.option(digest, { nil: undefined }),
  }),
  fc.record({
    type: fc.constant('place' as const),
    generation,
    object: name,
    placement: fc.record({
      ringEpoch: fc.integer({ min: 1, max: 4 }),
      nodes: fc.uniqueArray(node, { minLength: 1, maxLength: 4 }),
      redundancy: fc.integer({ min: 1, max: 3 }),
    }),
  }),
  fc.record({ type: fc.constant('holding' as const), generation, object: name, node }),
  fc.record({
    type: fc.constant('retire' as const),
    generation,
    object: name,
    chunkSetVersion: fc.constantFrom(7, 7, 7, 8),
  }),
);

interface Lifecycle {
  state: GenerationState | 'retired';
  record: GenerationRecord | undefined;
}

const facts: LifecycleFacts = {
  index: 5,
  term: 2,
  timeMs: 1000,
  rows: 3,
  waiting: 0,
  isOldest: true,
  chunkSetVersion: 7,
  voters: [1, 2, 3],
  votersOutgoing: [],
};

function step(lifecycle: Lifecycle, next: GenerationEvent) {
  if (lifecycle.state === 'retired') return undefined;
  if (lifecycle.state === 'active') return stepActive(next, facts);
  if (lifecycle.record === undefined) throw new Error('a sealed generation without a record');
  return stepSealed(lifecycle.state, lifecycle.record, next, facts);
}

/**
 * Random events alone hardly ever reach RETIRE. Three in four events are therefore the next step that a healthy node
 * would propose.
 */
const history = fc.array(fc.oneof({ weight: 3, arbitrary: fc.nat({ max: 8 }) }, { weight: 1, arbitrary: event }), {
  minLength: 10,
  maxLength: 60,
});

function eventOf(lifecycle: Lifecycle, next: number | GenerationEvent): GenerationEvent {
  if (typeof next === 'object') return next;
  if (lifecycle.record === undefined) return { type: 'seal', generation: 1, format: chunkFormat };
  const exported = lifecycle.record.object;
  if (exported === undefined) return { type: 'exported', generation: 1, object: firstObject, replaces: undefined };
  const common = { generation: 1, object: exported.name };
  const advancing: readonly GenerationEvent[] = [
    ...[1, 2, 3].map((replica) => ({
      type: 'digest' as const,
      generation: 1,
      replica,
      digest: exported.contentDigest,
    })),
    { type: 'readback', ...common, digest: exported.contentDigest },
    {
      type: 'place',
      ...common,
      placement: { ringEpoch: 1, nodes: ['n1', 'n2', 'n3'], redundancy: 2 },
    },
    { type: 'holding', ...common, node: 'n1' },
    { type: 'holding', ...common, node: 'n2' },
    { type: 'retire', ...common, chunkSetVersion: 7 },
    { type: 'retire', ...common, chunkSetVersion: 7 },
  ];
  const chosen = advancing[next];
  if (chosen === undefined) throw new Error('the generated index is outside the list of events');
  return chosen;
}

describe('for any log entries in any order', () => {
  it('CL-I4: RETIRE requires enough votes, a read-back and enough holders', { tags: ['slow'] }, () => {
    let retirements = 0;
    fc.assert(
      fc.property(history, (events) => {
        const lifecycle: Lifecycle = { state: 'active', record: undefined };
        for (const drawn of events) {
          const outcome = step(lifecycle, eventOf(lifecycle, drawn));
          if (outcome?.kind !== 'advanced') continue;
          lifecycle.state = outcome.to;
          lifecycle.record = decodeGenerationRecord(encodeGenerationRecord(outcome.record));
          expect(lifecycle.record).toEqual(outcome.record);
          if (outcome.to !== 'retired') continue;
          retirements++;
          const { votes, readback, object: exported, holders, placement } = outcome.record;
          expect(readback).toBe(exported?.contentDigest);
          expect(votes.filter((vote) => vote.digest === readback && vote.replica <= 3).length).toBeGreaterThanOrEqual(
            2,
          );
          const eligible = holders.filter((holder) => placement?.nodes.includes(holder));
          const wanted = Math.min(placement?.redundancy ?? 9, placement?.nodes.length ?? 9);
          expect(new Set(eligible).size).toBeGreaterThanOrEqual(wanted);
        }
      }),
      { numRuns: 3000 },
    );
    expect(retirements).toBeGreaterThan(100);
  });

  it('CL-I2, CL-I3: transitions are idempotent, and report any object that they discard', () => {
    fc.assert(
      fc.property(history, (events) => {
        const lifecycle: Lifecycle = { state: 'active', record: undefined };
        for (const drawn of events) {
          const next = eventOf(lifecycle, drawn);
          const before = lifecycle.record?.object?.name;
          const outcome = step(lifecycle, next);
          if (outcome?.kind !== 'advanced') continue;
          lifecycle.state = outcome.to;
          lifecycle.record = outcome.record;
          const after = outcome.record.object?.name;
          expect(outcome.discarded?.name).toBe(before !== undefined && before !== after ? before : undefined);
          const again = step(lifecycle, next);
          expect(again?.kind ?? 'ignored').toBe('ignored');
        }
      }),
      { numRuns: 1000 },
    );
  });
});
