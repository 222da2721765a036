// SPDX-License-Identifier: Apache-2.0
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { beforeEach, expect, test, vi } from 'vitest';
import { actorAt } from '../../../core/statemachine/commands/base/actors.ts';
import { specOf } from '../../../core/statemachine/commands/table.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { mutationsOf } from '../../../core/statemachine/routing.ts';
import { FakeShards, fakeDependencies } from '../../testing/fake-shards.ts';
import { newLinksService } from '../links.ts';
import { newCreateMany } from './create-many.ts';
import type { CreateMany } from './create-many.ts';
import type { CreateRequest, CreateOutcome } from './create-request.ts';

const policy = {
  destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() },
  codeLength: 8,
};
const options = { deadlineMs: Infinity };
const url = 'https://example.org/a';

let shards: FakeShards;
let createMany: CreateMany;

beforeEach(() => {
  shards = new FakeShards(['i']);
  createMany = newCreateMany(fakeDependencies(shards), policy);
});

function row(code: string | undefined, idempotencyKey?: string): CreateRequest {
  return { link: { url, code }, idempotencyKey };
}

/** Returns the code or error kind of each row. Fails if a row is settled twice. */
async function settled(rows: readonly CreateRequest[]): Promise<readonly string[]> {
  const outcomes: string[] = [];
  await createMany(rows, options, (index, outcome) => {
    expect(outcomes[index]).toBeUndefined();
    outcomes[index] = wordOf(outcome);
  });
  return outcomes;
}

function wordOf(outcome: CreateOutcome): string {
  return outcome.ok ? outcome.link.code : outcome.error.kind;
}

test('rows of one shard share a proposal but have independent outcomes', async () => {
  const rows = [row('a'), { link: { url: 'no' }, idempotencyKey: undefined }, row('b'), row('a'), row('z')];
  expect(await settled(rows)).toEqual(['a', 'invalid', 'b', 'conflict', 'z']);
  expect(shards.calls.map(({ shard, count }) => [shard, count])).toEqual([
    [1, 3],
    [2, 1],
  ]);
});

test("if links are created together, they share one command, which records each link's actor", async () => {
  const sent: Command[] = [];
  const write = shards.write.bind(shards);
  shards.write = async (shard, commands, callOptions) => {
    sent.push(...commands);
    return write(shard, commands, callOptions);
  };
  await settled(
    ['ann', 'ann', 'bo', undefined].map((name) => ({ ...row(undefined), actor: name === undefined ? name : { name } })),
  );
  expect(sent).toHaveLength(1);
  const [command] = sent;
  expect([0, 1, 2, 3].map((place) => command && actorAt(command, place)?.name)).toEqual([
    'ann',
    'ann',
    'bo',
    undefined,
  ]);
});

test('if a single create request is retried inside a batch, it returns the original result', async () => {
  const links = newLinksService(fakeDependencies(shards), policy);
  const first = await links.create({ url }, { ...options, idempotencyKey: 'k' });
  const other = { link: { url: 'https://example.org/b' }, idempotencyKey: 'k' };
  expect(await settled([row(undefined, 'k'), row(undefined, 'k'), other])).toEqual([
    first.code,
    first.code,
    'idempotencyMismatch',
  ]);
});

test('a failing shard does not fail or delay the rows of other shards', async () => {
  const gate = Promise.withResolvers<void>();
  const write = shards.write.bind(shards);
  shards.write = async (shard, commands, callOptions) => {
    if (shard === 1) await gate.promise;
    return write(shard, commands, callOptions);
  };
  shards.failures.set(1, new ServiceError('timeout', 'no quorum'));
  const outcomes: string[] = [];
  const done = createMany([row('a'), row('z'), row('b')], options, (index, outcome) => {
    outcomes[index] = wordOf(outcome);
    if (index === 1) gate.resolve();
  });
  await done;
  expect(outcomes).toEqual(['timeout', 'z', 'timeout']);
});

test('retries row by row when one row causes a proposal to be rejected', async () => {
  const write = shards.write.bind(shards);
  shards.write = async (shard, commands, callOptions) => {
    if (commands.some((command) => specOf(command).routingKeys(command).map(fromUtf8).includes('bad'))) {
      throw new ServiceError('invalid', 'command 1: not this one');
    }
    return write(shard, commands, callOptions);
  };
  expect(await settled([row('a'), row('bad'), row('c')])).toEqual(['a', 'invalid', 'c']);
});

test('uses separate commands for each code length, so that an exhausted length does not fail other rows', async () => {
  const rows = Array.from({ length: 40 }, (_, i): CreateRequest => {
    const idempotencyKey = i < 20 ? `k${i}` : undefined;
    return i % 2 === 0 ? row(undefined, idempotencyKey) : { link: { url, codeLength: 20 }, idempotencyKey };
  });
  const codes = await settled(rows);
  expect(codes.map((code) => code.length)).toEqual(rows.map(({ link }) => link.codeLength ?? 8));
  // Rows with idempotency keys share one command per shard and code length. The other rows share one command per code
  // length.
  expect(shards.calls.map(({ count }) => count)).toEqual([1, 1, 1, 1, 1, 1]);
});

const keyedRows = Array.from({ length: 12 }, (_, i) => row(undefined, `k${i}`));

async function outcomesOf(rows: readonly CreateRequest[]): Promise<readonly CreateOutcome[]> {
  const outcomes: CreateOutcome[] = [];
  await createMany(rows, options, (index, outcome) => void (outcomes[index] = outcome));
  return outcomes;
}

test.each([
  { way: 'separate', batches: keyedRows.map((one) => [one]), commands: 12 },
  { way: 'concurrent', batches: [keyedRows], commands: 2 },
])(
  '12 $way idempotent requests use $commands commands, and can be retried in different batches',
  async ({ batches, commands }) => {
    const first: CreateOutcome[] = [];
    for (const batch of batches) first.push(...(await outcomesOf(batch)));
    expect(new Set(first.map(wordOf)).size).toBe(12);
    expect(shards.calls.reduce((sum, { count }) => sum + count, 0)).toBe(commands);
    shards.nowMs += 1000;
    expect(await outcomesOf(keyedRows.slice(3, 4))).toEqual(first.slice(3, 4));
    const retried = await outcomesOf([row(undefined, 'new'), ...keyedRows.toReversed()]);
    expect(retried).toEqual([expect.objectContaining({ ok: true }), ...first.toReversed()]);
  },
);

test('an idempotency key that occurs several times in one batch creates one link', async () => {
  const other = { link: { url: 'https://example.org/b' }, idempotencyKey: 'k' };
  const [code, ...rest] = await settled([row(undefined, 'k'), other, row(undefined, 'k')]);
  expect(code).toMatch(/^[0-9a-z]{8}$/);
  expect(rest).toEqual(['idempotencyMismatch', code]);
});

test('batched rows with idempotency keys keep their attributes, actors and routing hints', async () => {
  const write = vi.spyOn(shards, 'write');
  const rows = keyedRows.map((one, i) => ({ ...one, near: 'ff000000', actor: { name: `actor ${i}` } }));
  const titled = ['t', 'u'].map((title) => ({ link: { url, title }, idempotencyKey: title, near: 'ff000000' }));
  expect((await outcomesOf([...rows, ...titled])).slice(12)).toMatchObject([
    { link: { title: 't' } },
    { link: { title: 'u' } },
  ]);
  expect(shards.calls.map(({ shard }) => shard)).toEqual([2, 2]);
  const batch = write.mock.calls.flatMap(([, commands]) => commands).find(({ type }) => type === 'createLinks');
  expect(rows.map((_, i) => batch && actorAt(batch, i)?.name)).toEqual(rows.map(({ actor }) => actor.name));
});

test('if a split spreads a batch across shards, rows with idempotency keys are rerouted', async () => {
  const [map, write] = [shards.map.bind(shards), shards.write.bind(shards)];
  shards.map = () => new FakeShards().map();
  shards.write = async () => {
    Object.assign(shards, { map, write });
    throw new ServiceError('unavailable', 'moved', { isMoved: true });
  };
  const codes = await settled(keyedRows);
  expect(new Set(codes).size).toBe(12);
  expect(new Set(shards.calls.map(({ shard }) => shard)).size).toBe(2);
  expect(await settled(keyedRows)).toEqual(codes);
});

test('rows without idempotency keys share commands of at most 256 rows, but have independent outcomes', async () => {
  const bad = { link: { url: 'no' }, idempotencyKey: undefined };
  const rows = [...Array.from({ length: 600 }, () => row(undefined)), bad];
  const codes = [...(await settled(rows))];
  expect(codes.pop()).toBe('invalid');
  expect(new Set(codes).size).toBe(600);
  expect(codes.every((code) => /^[0-9a-z]{8}$/.test(code))).toBe(true);
  expect(shards.calls.map(({ count }) => count)).toEqual([1, 1, 1]);
});

test('a proposal has at most 256 rows', async () => {
  const rows = Array.from({ length: 600 }, (_, i) => row(`a${i}`));
  const write = vi.spyOn(shards, 'write');
  expect(await settled(rows)).toEqual(rows.map(({ link }) => link.code));
  expect(write.mock.calls.map(([, commands]) => commands.map(mutationsOf))).toEqual([[256], [256], [88]]);
});

test('every row fails as unavailable before the cluster has formed', async () => {
  shards.formed = false;
  expect(await settled([row('a'), row('b')])).toEqual(['unavailable', 'unavailable']);
});
