// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { changedLinks } from '../../links/changed-links.ts';
import { ownersNote } from '../../links/reads/link-owners.ts';
import { namespaces } from '../rows/keys.ts';
import { decodeBatch } from '../rows/stream-batch.ts';
import { createLink, dedup, deleteLink, kvDelete, kvPut, updateLink } from '../testing/commands.ts';
import { retireOldest } from '../testing/lifecycle.ts';
import { appendStream, changeStream } from '../testing/stream-commands.ts';
import { TestShard, testWindowMs } from '../testing/test-shard.ts';
import type { AtomicChange, ChangePart } from './atomic-change.ts';
import { commandProblem } from './table.ts';

const log = '{hello}.log';

function change(...parts: readonly ChangePart[]): AtomicChange {
  return { type: 'atomicChange', dedup: dedup(), parts };
}

/**
 * Returns what clients see of the link, the key and the streams that have the routing key `hello`. Revisions are
 * omitted.
 */
function seen(shard: TestShard) {
  const link = shard.read({ type: 'link', code: 'hello' });
  const pair = shard.read({ type: 'kvGet', key: utf8('hello') });
  const streams = [log, '{hello}.new'].map((name) => {
    const stream = shard.read({ type: 'stream', name, from: 0, maxBytes: 1e6 });
    if (stream.kind !== 'streamRead') return stream.kind;
    const { first, next, fence } = stream.head;
    const texts = stream.batches.flatMap(({ batch }) =>
      decodeBatch(batch).messages.map((message) => message && fromUtf8(message.value)),
    );
    return { first, next, fence, texts };
  });
  return {
    link: link.kind === 'link' ? link.link.url : link.kind,
    value: pair.kind === 'kv' && pair.row !== undefined ? fromUtf8(pair.row.value) : undefined,
    streams,
  };
}

/** Returns all rows except idempotency records, along with the shard's revision and generation counters. */
function rowsOf({ memory, state }: TestShard) {
  const rows = memory.rows().filter(({ key }) => key[0] !== namespaces.idempotency);
  return structuredClone({ rows, revision: state.revision, generations: state.generations });
}

function moveToChunk(shard: TestShard): void {
  shard.seal();
  retireOldest(shard);
}

/** Creates a shard with a link at revision 1, a key at revision 2, and a stream with one message. */
function filled(isCold: boolean): TestShard {
  const shard = new TestShard();
  shard.state.confState = { ...shard.state.confState, voters: [1, 2, 3] };
  shard.applyAll(
    createLink('hello', { url: 'https://old/' }),
    kvPut('hello', 'old'),
    appendStream(log, ['old'], { producer: { id: 'p', epoch: 0, sequence: 0 } }),
    changeStream(log, 'fence', { text: 'mine' }),
  );
  if (isCold) moveToChunk(shard);
  expect(shard.coldLinks()).toEqual(isCold ? ['hello'] : []);
  return shard;
}

describe.each([
  ['in the hot tier', false],
  ['in chunks', true],
])('a transaction on rows %s', (_where, isCold) => {
  it('uses one revision for all parts and returns the result of each part', () => {
    const shard = filled(isCold);
    const producer = { id: 'p', epoch: 0, sequence: 1 };
    const command = change(
      updateLink('hello', { url: 'https://new/', ifRevision: 1 }),
      kvPut('hello', 'new', { ifRevision: 2 }),
      appendStream(log, ['new'], { expected: 2, fence: 'mine', producer }),
      changeStream(log, 'trim', { number: 2 }),
    );
    const revision = shard.state.revision + 1;
    expect(shard.apply(shard.coldChecked(command))).toMatchObject({
      kind: 'atomicChange',
      revision,
      results: [
        { kind: 'link', link: { url: 'https://new/', revision } },
        { kind: 'kv', revision, existed: true },
        { kind: 'stream', verdict: 'done', first: 2, next: 3 },
        { kind: 'stream', verdict: 'done', first: 2, next: 3 },
      ],
    });
    expect(shard.state.revision).toBe(revision);
    expect(seen(shard)).toMatchObject({
      link: 'https://new/',
      value: 'new',
      streams: [{ texts: ['new'] }, 'notFound'],
    });
  });

  const sent = (sequence: number) => appendStream(log, ['x'], { producer: { id: 'p', epoch: 0, sequence } });
  it.each<[string, ChangePart, object]>([
    [
      'the link to update has an unexpected revision',
      updateLink('hello', { disabled: true, ifRevision: 9 }),
      { actual: 1 },
    ],
    ['the link to delete has an unexpected revision', deleteLink('hello', { ifRevision: 9 }), { actual: 1 }],
    ['the code is already in use', createLink('hello'), { kind: 'taken' }],
    ['the key to create already exists', kvPut('hello', 'x', { ifRevision: 0 }), { actual: 2 }],
    ['the key to delete has an unexpected revision', kvDelete('hello', { ifRevision: 1 }), { actual: 2 }],
    [
      'the append expects the wrong message number',
      appendStream(log, ['x'], { expected: 7 }),
      { verdict: 'expected', next: 2 },
    ],
    ['the fence does not match', appendStream(log, ['x'], { fence: 'other' }), { verdict: 'fence' }],
    ['the producer has skipped a batch', sent(3), { verdict: 'gap', sequence: 1 }],
    ['the producer has sent the batch before', sent(0), { verdict: 'repeated' }],
    ['the stream to delete does not exist', changeStream('{hello}.other', 'delete'), { verdict: 'notFound' }],
  ])('has no effect if one part is rejected: %s', (_why, rejected, reason) => {
    const shard = filled(isCold);
    const before = rowsOf(shard);
    const command = change(appendStream('{hello}.new', ['half']), rejected, appendStream('{hello}.new', ['half']));
    expect(shard.apply(shard.coldChecked(command))).toMatchObject({ kind: 'atomicChangeRefused', part: 1, reason });
    expect(rowsOf(shard)).toEqual(before);
  });

  it("must be proposed again if a generation is retired between the leader's cold-row check and the apply", () => {
    const shard = filled(isCold);
    const command = change(appendStream('{hello}.new', ['half']), kvPut('hello', 'new', { ifRevision: 2 }));
    const checked = shard.coldChecked(command);
    shard.apply(shard.coldChecked(kvPut('filler', '')));
    moveToChunk(shard);
    const before = rowsOf(shard);
    expect(shard.apply(checked)).toEqual({ kind: 'lookAgain' });
    expect(rowsOf(shard)).toEqual(before);
    expect(shard.apply(shard.coldChecked(command))).toMatchObject({ kind: 'atomicChange' });
  });

  it('returns the original result on retry, even if that result was a rejection', () => {
    const shard = filled(isCold);
    const appends = shard.coldChecked(change(kvPut('hello', 'new'), appendStream(log, ['new'])));
    const rejected = shard.coldChecked(change(kvPut('hello', 'never', { ifRevision: 2 })));
    const responses = shard.applyAll(appends, rejected);
    expect(responses).toMatchObject([{ kind: 'atomicChange' }, { kind: 'atomicChangeRefused', part: 0 }]);
    shard.apply(shard.coldChecked(kvDelete('hello')));
    const before = rowsOf(shard);
    shard.timeMs += testWindowMs;
    expect(shard.applyAll(appends, rejected)).toEqual(responses);
    expect(rowsOf(shard)).toEqual(before);
  });
});

it("a transaction that deletes a link keeps the link's streams, unless it also contains deletes for those streams", () => {
  const shard = filled(false);
  shard.apply(change(deleteLink('hello'), appendStream(log, ['gone'])));
  expect(seen(shard)).toMatchObject({ link: 'gone', streams: [{ texts: ['old', 'gone'] }, 'notFound'] });
  shard.apply(change(kvDelete('hello'), changeStream(log, 'delete')));
  expect(seen(shard)).toMatchObject({ value: undefined, streams: ['notFound', 'notFound'] });
});

it('a transaction requires the same routing key in all parts, and an explicit code for a new link', () => {
  const problemOf = (...parts: readonly ChangePart[]) => commandProblem(change(...parts));
  expect(problemOf(createLink('a/b'), kvPut('a/b', ''), appendStream('x{a/b}', []))).toBeUndefined();
  expect(problemOf(kvPut('a', ''), kvPut('b', ''))).toBe('part 1: it must have the same routing key as part 0');
  expect(problemOf(deleteLink('a'), appendStream('a', []))).toBe('part 1: it must have the same routing key as part 0');
  expect(problemOf(createLink('a', { generated: true }))).toBe('part 0: the link must have an explicit code');
  expect(problemOf(kvPut('a', ''), deleteLink(''))).toBe('part 1: code is not a link code');
  expect(problemOf()).toBe('a transaction must have 1 to 100 parts, got 0');
});

it("a transaction's link changes are reported to redirect caches and to watches on the link's creator", () => {
  const shard = filled(false);
  const command = change(kvPut('hello', ''), deleteLink('hello'));
  expect(changedLinks(shard.entry(command).data)).toEqual(['hello']);
  const tier = { reader: shard.memory, scope: shard.scope, generations: shard.state.generations };
  expect(ownersNote([command], tier, 0)?.owners).toEqual([{ code: 'hello', creatorId: 'ada' }]);
});

const ifRevision = fc.option(fc.integer({ min: 0, max: 3 }), { nil: undefined, freq: 2 });
const stream = fc.constantFrom(log, '{hello}.new');
const part: fc.Arbitrary<ChangePart> = fc.oneof(
  fc.boolean().map((reuseDeadCodes) => createLink('hello', { reuseDeadCodes })),
  ifRevision.map((revision) => updateLink('hello', { url: 'https://new/', ifRevision: revision })),
  ifRevision.map((revision) => deleteLink('hello', { ifRevision: revision })),
  ifRevision.map((revision) => kvPut('hello', 'new', { ifRevision: revision })),
  ifRevision.map((revision) => kvDelete('hello', { ifRevision: revision })),
  fc
    .tuple(stream, fc.option(fc.integer({ min: 1, max: 3 }), { nil: undefined }))
    .map(([name, expected]) => appendStream(name, ['a', 'b'], { expected })),
  fc
    .tuple(stream, fc.constantFrom('delete' as const, 'trim' as const))
    .map(([name, action]) => changeStream(name, action, { number: 2 })),
);

it('a transaction has either the same effect as applying its parts in order, or no effect', { tags: ['slow'] }, () => {
  let done = 0;
  fc.assert(
    fc.property(fc.array(part, { minLength: 1, maxLength: 5 }), fc.boolean(), (parts, isCold) => {
      const [together, apart] = [filled(isCold), filled(isCold)];
      const before = rowsOf(together);
      const result = together.apply(together.coldChecked(change(...parts)));
      if (result.kind === 'atomicChange') {
        for (const single of parts) apart.apply(apart.coldChecked(single));
        expect(seen(together)).toEqual(seen(apart));
        expect(together.state.revision).toBeLessThanOrEqual(before.revision + 1);
        done++;
      } else {
        expect(result.kind).toBe('atomicChangeRefused');
        expect(rowsOf(together)).toEqual(before);
      }
    }),
    { numRuns: 500 },
  );
  expect(done).toBeGreaterThan(20);
});

describe('a transaction that closes an already closed stream', () => {
  function closeAgain(conditions: Parameters<typeof appendStream>[2]) {
    const shard = filled(false);
    shard.apply(appendStream(log, ['last'], { closes: true, order: '5' }));
    const result = shard.apply(change(appendStream(log, [], { closes: true, ...conditions }), kvPut('hello', 'new')));
    return { result, value: seen(shard).value };
  }

  it.each([
    ['fence', { fence: 'former' }],
    ['expected', { expected: 2 }],
  ])('is rejected when its condition `%s` is not met', (verdict, conditions) => {
    expect(closeAgain(conditions)).toMatchObject({
      result: { kind: 'atomicChangeRefused', part: 0, reason: { verdict, next: 3, isClosed: true } },
      value: 'old',
    });
  });

  it.each([{}, { fence: 'mine', expected: 3 }, { order: '5' }])(
    'takes effect if its conditions are %o',
    (conditions) => {
      expect(closeAgain(conditions)).toMatchObject({ result: { kind: 'atomicChange' }, value: 'new' });
    },
  );
});
