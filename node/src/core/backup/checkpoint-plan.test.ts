// SPDX-License-Identifier: Apache-2.0
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { expect, it } from 'vitest';
import { namespaces } from '../statemachine/rows/keys.ts';
import { chunkObject } from '../statemachine/testing/lifecycle.ts';
import {
  checkpointAgesWithin,
  deletableGarbage,
  hasStaleParts,
  holdsHotRows,
  isFullDue,
  neededParts,
  nextGarbage,
  defaultCheckpointAges,
} from './checkpoint-plan.ts';
import type { CheckpointPart } from './manifests.ts';

const mib = 1024 * 1024;

function part(index: number, fields: Partial<CheckpointPart> = {}, sizeBytes = 1000): CheckpointPart {
  const object = chunkObject(`rows-${index}`, { sizeBytes });
  return { kind: 'changes', object, after: index - 10, index, generation: 1, timeMs: index, ...fields };
}

const names = (parts: readonly CheckpointPart[]): string[] => parts.map(({ object }) => object.name);

it('keeps a checkpoint part while its generation or an older generation is still hot', () => {
  const parts = [part(10), part(20, { generation: 2 }), part(30, { generation: 3 })];
  const facts = (oldest: number) => ({ timeMs: 99, generations: [{ id: 3 }, { id: oldest }], idempotencyEpochs: [] });
  expect(names(neededParts(parts, facts(1)))).toEqual(['rows-10', 'rows-20', 'rows-30']);
  expect(names(neededParts(parts, facts(2)))).toEqual(['rows-20', 'rows-30']);
  expect(names(neededParts(parts, facts(3)))).toEqual(['rows-30']);
  expect(neededParts(parts, { timeMs: 99, generations: [{ id: 4 }], idempotencyEpochs: [] })).toEqual([]);
});

/** Returns a part whose first row is an idempotency record. */
function withRecords(index: number, epoch: number, fields: Partial<CheckpointPart> = {}): CheckpointPart {
  const firstKey = new ByteWriter().uint8(namespaces.idempotency).uint64(epoch).finish();
  return part(index, { ...fields, object: chunkObject(`rows-${index}`, { firstKey }) });
}

it('keeps a checkpoint part while the idempotency records in that part are still live', () => {
  const parts = [withRecords(10, 5), withRecords(20, 5), part(25), withRecords(30, 15)];
  const facts = { timeMs: 99, generations: [{ id: 2 }], idempotencyEpochs: [28, 15] };
  expect(names(neededParts(parts, facts))).toEqual(['rows-20', 'rows-30']);
  expect(holdsHotRows(part(20), facts), 'the links in this part are already in chunks').toBe(false);
});

it('drops a part of idempotency records with its epoch, even if its generation is hot', () => {
  const parts = [withRecords(20, 5, { kind: 'idempotency' }), withRecords(21, 15, { kind: 'idempotency' })];
  const facts = { timeMs: 99, generations: [{ id: 1 }], idempotencyEpochs: [28, 15] };
  expect(names(neededParts(parts, facts))).toEqual(['rows-21']);
});

it('writes a full checkpoint when the incremental parts are too many or too large', () => {
  const many = Array.from({ length: 100 }, (_, i) => part(i));
  expect(isFullDue(many, [])).toBe(true);
  expect(isFullDue(many.slice(1), [])).toBe(false);
  const all = part(1, { kind: 'all' }, 20 * mib);
  expect(isFullDue([all, part(2, {}, 12 * mib), part(3, {}, 7 * mib)], [])).toBe(false);
  expect(isFullDue([all, part(2, {}, 12 * mib), part(3, {}, 9 * mib)], [])).toBe(true);
  expect(isFullDue([part(2, {}, 5 * mib)], [{ bytes: 4 * mib }])).toBe(true);
});

it('does not rewrite large parts whose rows are still current', () => {
  const parts = Array.from({ length: 100 }, (_, i) =>
    part(i, { object: chunkObject(`rows-${i}`, { sizeBytes: mib, rows: 50_000 }) }),
  );
  expect(isFullDue(parts, [{ bytes: 50 * mib }, { bytes: 50 * mib }])).toBe(false);
});

it('tracks unneeded objects as garbage until they are deleted, and never marks a needed object as garbage', () => {
  const before = {
    parts: [part(10), part(20)],
    garbage: [
      { name: 'old', unlinkedAtMs: 1 },
      { name: 'gone', unlinkedAtMs: 1 },
    ],
  };
  const garbage = nextGarbage(before, {
    timeMs: 50,
    parts: [part(20), part(30)],
    abandoned: ['rows-30', 'lost', 'manifest-20'],
    gone: new Set(['gone']),
    beforeName: 'manifest-20',
  });
  expect(garbage).toEqual([
    { name: 'old', unlinkedAtMs: 1 },
    { name: 'rows-10', unlinkedAtMs: 50 },
    { name: 'lost', unlinkedAtMs: 50 },
    { name: 'manifest-20', unlinkedAtMs: 50 },
  ]);
  expect(deletableGarbage(garbage, 101, { minAgeMs: 100, knownForMs: () => 0 })).toEqual(['old']);
});

it('writes a full checkpoint when an old part may contain rows that are now in chunks', () => {
  const parts = [part(10, { kind: 'all' }), part(20, { generation: 2 })];
  const rule = { minAgeMs: 100, knownForMs: () => 99 };
  expect(hasStaleParts(parts, { generations: [{ id: 2 }] }, 109, { ...rule, knownForMs: () => 100 })).toBe(true);
  expect(hasStaleParts(parts, { generations: [{ id: 2 }] }, 110, rule)).toBe(true);
  expect(hasStaleParts(parts, { generations: [{ id: 2 }] }, 109, rule)).toBe(false);
  expect(hasStaleParts(parts, { generations: [{ id: 2 }, { id: 1 }] }, 120, rule), 'all rows are hot').toBe(false);
  expect(
    hasStaleParts(parts.slice(1), { generations: [{ id: 2 }] }, 120, rule),
    'the part may contain changes from generation 1',
  ).toBe(true);
  expect(hasStaleParts([part(20, { kind: 'all', generation: 2 })], { generations: [{ id: 2 }] }, 120, rule)).toBe(
    false,
  );
});

it("deletes garbage after its minimum age, even if the shard's clock does not advance", () => {
  const garbage = [{ name: 'old', unlinkedAtMs: 50 }];
  expect(deletableGarbage(garbage, 50, { minAgeMs: 100, knownForMs: () => 99 })).toEqual([]);
  expect(deletableGarbage(garbage, 50, { minAgeMs: 100, knownForMs: () => 100 })).toEqual(['old']);
});

it('shortens the rewrite interval and the garbage grace period only if necessary to meet the erasure deadline', () => {
  expect(checkpointAgesWithin(15 * 24 * 60 * 60_000, 1000)).toEqual(defaultCheckpointAges);
  expect(checkpointAgesWithin(2000, 1000)).toEqual({ rewriteAfterMs: 1000, garbageMinAgeMs: 1400 });
});
