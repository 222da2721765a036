// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, it } from 'vitest';
import { connectCalls, serveCalls } from './calls.ts';
import type { Call, Reply } from './calls.ts';
import { RemoteColdTier } from './remote-cold-tier.ts';

class Jobs {
  readonly #started: Map<string, PromiseWithResolvers<string | undefined>>;

  constructor(started: Map<string, PromiseWithResolvers<string | undefined>>) {
    this.#started = started;
  }

  async run(name: string): Promise<string | undefined> {
    const job = Promise.withResolvers<string | undefined>();
    this.#started.set(name, job);
    return job.promise;
  }

  async divide(a: number, b: number): Promise<number> {
    if (b === 0) throw new ServiceError('invalid', 'division by zero', { field: 'b', retryAfterMs: 5 });
    return a / b;
  }
}

function start(maxPending = 10) {
  const started = new Map<string, PromiseWithResolvers<string | undefined>>();
  const batchSizes: number[] = [];
  const errors: unknown[] = [];
  let toServer: (batch: readonly Call[]) => void = () => {};
  let toCaller: (batch: readonly Reply[]) => void = () => {};
  serveCalls(
    new Jobs(started),
    { post: (batch) => toCaller(structuredClone(batch)), onBatch: (receive) => void (toServer = receive) },
    queueMicrotask,
    (error) => void errors.push(error),
  );
  const post = (batch: readonly Call[]): void => {
    batchSizes.push(batch.length);
    toServer(structuredClone(batch));
  };
  const limit = { name: 'job', maxPending };
  const caller = connectCalls<Jobs>({ post, onBatch: (receive) => void (toCaller = receive) }, queueMicrotask, limit);
  return { caller, started, batchSizes, errors };
}

it('posts calls in one batch, and matches replies that arrive out of order', async () => {
  const { caller, started, batchSizes } = start();
  const [a, b] = [caller.call('run', 'a'), caller.call('run', 'b')];
  expect(await caller.call('divide', 6, 3)).toBe(2);
  expect(batchSizes).toEqual([3]);
  started.get('b')?.resolve(undefined);
  expect(await b).toBeUndefined();
  started.get('a')?.resolve('done');
  expect(await a).toBe('done');
});

it('rethrows a ServiceError with its details', async () => {
  const { caller, errors } = start();
  const error: unknown = await caller.call('divide', 1, 0).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(ServiceError);
  expect(error).toMatchObject({ kind: 'invalid', message: 'division by zero', field: 'b', retryAfterMs: 5 });
  expect(errors).toEqual([]);
});

it('reports an unexpected error on the serving thread, and returns only a generic error to the caller', async () => {
  const { caller, started, errors } = start();
  const result = caller.call('run', 'a');
  await expect.poll(() => started.size).toBe(1);
  const bug = new TypeError('secret');
  started.get('a')?.reject(bug);
  await expect(result).rejects.toMatchObject({ kind: 'internal', message: 'internal error; see the node log' });
  expect(errors).toEqual([bug]);
});

it('rejects new calls while the number of pending calls is at the limit', async () => {
  const { caller, started } = start(2);
  const [a] = [caller.call('run', 'a'), caller.call('run', 'b')];
  await expect(caller.call('run', 'c')).rejects.toMatchObject({ kind: 'overloaded' });
  await expect.poll(() => [...started.keys()]).toEqual(['a', 'b']);
  started.get('a')?.resolve('done');
  await a;
  await expect(caller.call('divide', 1, 0)).rejects.toMatchObject({ kind: 'invalid' });
  expect(await caller.call('divide', 1, 1)).toBe(1);
});

it('reports the cold tier as unavailable when its thread is overloaded', async () => {
  const hung = new RemoteColdTier({ post: () => {}, onBatch: () => {} }, queueMicrotask);
  const query = async () => hung.query({ shard: 1, slot: 1, version: 1, needs: [] }, 1000);
  for (let i = 0; i < 50_000; i++) void query();
  expect(await query()).toMatchObject({ kind: 'unavailable' });
});
