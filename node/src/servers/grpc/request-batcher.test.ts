// SPDX-License-Identifier: Apache-2.0
import { setImmediate as turn } from 'node:timers/promises';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test } from 'vitest';
import type { Link } from '../../core/links/rows/link.ts';
import type { CreateMany } from '../../services/links/write/create-many.ts';
import type { CreateOutcome, CreateRequest } from '../../services/links/write/create-request.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { Exchange } from './pipeline.ts';
import { RequestBatcher } from './request-batcher.ts';

const link: Link = {
  code: 'abc',
  url: 'https://example.org/',
  creatorId: 'me',
  createdAtMs: 1,
  updatedAtMs: 1,
  expiresAtMs: undefined,
  disabled: false,
  createRevision: 1,
  revision: 1,
};
const create = { link: { url: link.url }, idempotencyKey: 'k' };

class FakeExchange implements Exchange<string> {
  isCancelled = false;
  readonly deadlineMs: number;
  readonly actor: Caller;
  readonly outcomes: unknown[] = [];

  constructor(deadlineMs = 1000, name = 'app') {
    this.deadlineMs = deadlineMs;
    this.actor = { name };
  }

  succeed(outcome: string): void {
    this.outcomes.push(outcome);
  }

  fail(error: unknown): void {
    this.outcomes.push(error);
  }
}

function start(createMany: CreateMany) {
  const calls: Parameters<CreateMany>[] = [];
  const batcher = new RequestBatcher<CreateRequest, Extract<CreateOutcome, { readonly ok: true }>, string>(
    async (...call) => {
      calls.push(call);
      return createMany(...call);
    },
    ({ link: { code } }) => code,
  );
  return { calls, batcher };
}

test('create requests from one event loop turn form one batch, which uses the longest of their timeouts', async () => {
  const failure = new ServiceError('conflict', 'taken');
  const { calls, batcher } = start(async (_rows, _options, settle) => {
    settle(1, { ok: false, error: failure });
    settle(0, { ok: true, link });
  });
  const exchanges = [new FakeExchange(20), new FakeExchange(3000)];
  for (const exchange of exchanges) batcher.add(create, exchange);
  expect(calls).toEqual([]);
  await turn();
  expect(calls.map(([rows, options]) => [rows.length, options])).toEqual([[2, { deadlineMs: 3000 }]]);
  expect(exchanges.map(({ outcomes }) => outcomes)).toEqual([['abc'], [failure]]);
});

test('create requests in a batch are grouped by actor, and keep their order within each group', async () => {
  const { calls, batcher } = start(async (rows, _options, settle) => {
    for (const index of rows.keys()) settle(index, { ok: true, link });
  });
  for (const [i, actor] of ['bo', 'ann', 'bo', 'ann'].entries())
    batcher.add({ ...create, idempotencyKey: `${i}` }, new FakeExchange(1000, actor));
  await turn();
  expect(calls.map(([rows]) => rows.map(({ idempotencyKey }) => idempotencyKey))).toEqual([['1', '3', '0', '2']]);
});

test('a cancelled create request is not executed', async () => {
  const { calls, batcher } = start(async (rows, _options, settle) => {
    for (const index of rows.keys()) settle(index, { ok: true, link });
  });
  const [disconnected, waiting] = [new FakeExchange(), new FakeExchange()];
  batcher.add(create, disconnected);
  batcher.add(create, waiting);
  disconnected.isCancelled = true;
  await turn();
  expect(calls.map(([rows]) => rows.length)).toEqual([1]);
  expect([disconnected.outcomes, waiting.outcomes]).toEqual([[], ['abc']]);
  const last = new FakeExchange();
  batcher.add(create, last);
  last.isCancelled = true;
  await turn();
  expect(calls).toHaveLength(1);
});

test('an unexpected exception fails the current batch, but does not affect the next batch', async () => {
  const defect = new TypeError('oops');
  let isBroken = true;
  const { batcher } = start(async (_rows, _options, settle) => {
    if (isBroken) throw defect;
    settle(0, { ok: true, link });
  });
  const [first, second] = [new FakeExchange(), new FakeExchange()];
  batcher.add(create, first);
  await turn();
  isBroken = false;
  batcher.add(create, second);
  await turn();
  expect([first.outcomes, second.outcomes]).toEqual([[defect], ['abc']]);
});
