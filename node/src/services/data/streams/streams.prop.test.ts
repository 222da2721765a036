// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Producer } from '../../../core/statemachine/commands/streams/append-command.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newStreamService } from './streams.ts';
import type { Append, StreamChange } from './streams.ts';

const options = { deadlineMs: Infinity };
const query = { deadlineMs: Infinity, consistency: 'linearizable' } as const;
const settings = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
const name = fc.constantFrom('a', 'b', 'a{hello}');

/** The reference model of a stream: an append-only list whose entries may be trimmed or erased. */
class Model {
  messages: (string | undefined)[] = [];
  first = 1;
  exists = false;
  isClosed = false;
  order: string | undefined;
  fence: string | undefined;
  kept = Infinity;
  producers = new Map<string, { epoch: number; sequence: number }>();

  get next(): number {
    return this.messages.length + 1;
  }

  append({ messages, create, closes, expected, order, fence, producer }: Append): string {
    if (!this.exists) {
      if (create === undefined) return 'notFound';
      if (producer !== undefined && producer.sequence > 0) return 'gap';
      if (fence !== undefined) return 'fence';
      if (expected !== undefined && expected !== this.next) return 'expected';
      const fresh = { isClosed: false, order: undefined, fence: undefined, kept: Infinity };
      Object.assign(this, { exists: true, first: this.next, ...fresh });
      this.producers.clear();
    } else {
      const verdict =
        (producer && this.#repeats(producer)) ??
        this.#rejectionOf({ messages, closes, expected, order, fence, producer });
      if (verdict !== undefined) return verdict;
    }
    this.messages.push(...messages.map(({ value }) => fromUtf8(value)));
    this.first = Math.max(this.first, this.next - this.kept);
    this.isClosed ||= closes === true;
    this.order = order ?? this.order;
    if (producer !== undefined) this.producers.set(producer.id, producer);
    return 'done';
  }

  #repeats({ id, epoch, sequence }: Producer): string | undefined {
    const last = this.producers.get(id);
    if (last === undefined) return sequence === 0 ? undefined : 'gap';
    if (epoch !== last.epoch) return epoch < last.epoch ? 'staleEpoch' : sequence === 0 ? undefined : 'newEpoch';
    if (sequence === last.sequence + 1) return undefined;
    return sequence > last.sequence ? 'gap' : 'repeated';
  }

  #rejectionOf({ messages, closes, expected, order, fence, producer }: Append): string | undefined {
    if (this.isClosed && (closes !== true || messages.length > 0 || producer !== undefined)) return 'closed';
    if (fence !== undefined && fence !== this.fence) return 'fence';
    if (expected !== undefined && expected !== this.next) return 'expected';
    if (this.isClosed) return 'done';
    return order !== undefined && this.order !== undefined && order <= this.order ? 'order' : undefined;
  }

  change(change: StreamChange): string {
    if (!this.exists) return 'notFound';
    if (change.action === 'delete') Object.assign(this, { exists: false, first: this.next });
    else if (change.action === 'trim') this.first = Math.min(this.next, Math.max(this.first, change.number));
    else if (change.action === 'fence') this.fence = change.text;
    else if (change.action === 'keep') {
      this.kept = change.retention.messages === 0 ? Infinity : (change.retention.messages ?? this.kept);
      this.first = Math.max(this.first, this.next - this.kept);
    } else if (change.action === 'erase') {
      if (change.number < this.first || this.messages[change.number - 1] === undefined) return 'notFound';
      this.messages[change.number - 1] = undefined;
    }
    return 'done';
  }

  from(number: number): [number, string][] {
    return this.messages.flatMap((text, i): [number, string][] =>
      text !== undefined && i + 1 >= Math.max(number, this.first) ? [[i + 1, text]] : [],
    );
  }
}

const rarely = <T>(arbitrary: fc.Arbitrary<T>) => fc.option(arbitrary, { nil: undefined, freq: 2 });
const append: fc.Arbitrary<Append> = fc.record({
  messages: fc.array(
    fc.stringMatching(/^[a-z]{0,5}$/).map((text) => ({ headers: [], value: utf8(text) })),
    {
      maxLength: 4,
    },
  ),
  create: fc.option(fc.constant(settings), { nil: undefined }),
  closes: fc.integer({ min: 0, max: 12 }).map((roll) => roll === 0),
  expected: rarely(fc.integer({ min: 1, max: 9 })),
  order: rarely(fc.constantFrom('1', '2', '3')),
  fence: rarely(fc.constantFrom('x', 'y')),
  producer: rarely(fc.record({ id: fc.constantFrom('p', 'q'), epoch: fc.nat(1), sequence: fc.nat(3) })),
});
const change: fc.Arbitrary<StreamChange> = fc.oneof(
  fc.constant({ action: 'delete' } as const),
  fc.record({ action: fc.constantFrom('trim' as const, 'erase' as const), number: fc.integer({ min: 1, max: 12 }) }),
  fc.record({ action: fc.constant('fence' as const), text: fc.constantFrom('x', 'y', undefined) }),
  fc.record({
    action: fc.constant('keep' as const),
    retention: fc.record({
      messages: fc.constantFrom(undefined, 0, 1, 3, 8),
      seconds: fc.constantFrom(undefined, 0, 1000),
      bytes: fc.constantFrom(undefined, 0, 1_000_000),
    }),
  }),
);
const action = fc.oneof(
  { weight: 8, arbitrary: fc.record({ name, append }) },
  { weight: 2, arbitrary: fc.record({ name, change }) },
);

it('streams behave like an append-only list with stable message numbers', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(action, { maxLength: 40 }), fc.integer({ min: 1, max: 12 }), async (actions, from) => {
      const shards = new FakeShards(['g', 'p']);
      const streams = newStreamService(fakeDependencies(shards));
      const models = new Map<string, Model>();
      const seen: string[] = [];
      for (const one of actions) {
        const model = models.get(one.name) ?? new Model();
        models.set(one.name, model);
        const expected = 'append' in one ? model.append(one.append) : model.change(one.change);
        const result =
          'append' in one
            ? await streams.append(one.name, one.append, options)
            : await streams.change(one.name, one.change, options);
        seen.push(result.verdict);
        expect(result.verdict).toBe(expected);
      }
      for (const [of, model] of models) {
        const page = await streams.read(of, from, query);
        expect(page?.messages.map(({ number, value }) => [number, fromUtf8(value)])).toEqual(
          model.exists ? model.from(from) : undefined,
        );
        expect(page?.head.next).toBe(model.exists ? model.next : undefined);
      }
      const { names } = await streams.list({ prefix: '' }, query);
      expect(names).toEqual([...models].flatMap(([of, { exists }]) => (exists ? [of] : [])).sort());
    }),
    { numRuns: 300 },
  );
});
