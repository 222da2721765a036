// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { rangePage } from '../kv/kv-range.ts';
import { listAcrossShards } from '../links/link-pages.ts';
import { newStreamService } from '../streams/streams.ts';
import { FakeShards, fakeDependencies } from '../testing/fake-shards.ts';

const options = { timeoutMs: 1000, consistency: 'linearizable' } as const;

/** Creates three shards on which every read takes 300 ms. */
function slowShards() {
  const shards = new FakeShards(['h', 'p']);
  const read = shards.read.bind(shards);
  shards.read = async (...call) => read(...call).finally(() => (shards.nowMs += 300));
  return {
    shards,
    dependencies: fakeDependencies(shards),
    timeouts: () => shards.calls.map((call) => call.options.timeoutMs),
  };
}

it("when a stream message is deleted, the lookup and the write share the request's timeout", async () => {
  const { dependencies, timeouts } = slowShards();
  await newStreamService(dependencies).change('news', { action: 'erase', number: 1 }, options);
  expect(timeouts()).toEqual([1000, 700]);
});

it("when a page of keys spans several shards, the reads share the request's timeout", async () => {
  const { dependencies, timeouts } = slowShards();
  const query = { start: utf8('a'), end: undefined, reverse: false, keysOnly: false, limit: 10, cursor: undefined };
  await rangePage(dependencies, query, options);
  expect(timeouts()).toEqual([1000, 700, 400]);
});

it("when a page of links needs several rounds of reads, the rounds share the request's timeout", async () => {
  const { shards, dependencies, timeouts } = slowShards();
  const read = shards.read.bind(shards);
  // Simulate pages whose links were all deleted.
  shards.read = async (...call) =>
    read(...call).then(() => [{ kind: 'links', links: [], nextRevision: shards.calls.length }]);
  await listAcrossShards(dependencies, { creatorId: 'me', limit: 10, cursor: undefined }, options);
  expect(timeouts().slice(0, 9)).toEqual([1000, 1000, 1000, 100, 100, 100, 1, 1, 1]);
});
