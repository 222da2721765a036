// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { WebhookRecords } from '../admin/webhooks/webhook-records.ts';
import { rangePage } from '../data/kv/kv-range.ts';
import { newStreamService } from '../data/streams/streams.ts';
import { newChangeService } from '../data/transactions/transactions.ts';
import { listAcrossShards } from '../links/link-pages.ts';
import { newLinksService } from '../links/links.ts';
import { Presets } from '../links/presets/presets.ts';
import { Teams } from '../people/teams.ts';
import { FakeShards, fakeDependencies } from '../testing/fake-shards.ts';
import type { ServiceDependencies } from './dependencies.ts';

const options = { deadlineMs: 1000, consistency: 'linearizable' } as const;

/** Creates three shards on which every read takes 300 ms. */
function slowShards() {
  const shards = new FakeShards(['h', 'p']);
  const read = shards.read.bind(shards);
  shards.read = async (...call) => read(...call).finally(() => (shards.nowMs += 300));
  return {
    shards,
    dependencies: fakeDependencies(shards),
    deadlines: () => shards.calls.map((call) => call.options.deadlineMs),
  };
}

it("when a stream message is deleted, the lookup and the write share the request's deadline", async () => {
  const { dependencies, deadlines } = slowShards();
  await newStreamService(dependencies).change('news', { action: 'erase', number: 1 }, options);
  expect(deadlines()).toEqual([1000, 1000]);
});

it("when a page of keys spans several shards, the reads share the request's deadline", async () => {
  const { dependencies, deadlines } = slowShards();
  const query = { start: utf8('a'), end: undefined, reverse: false, keysOnly: false, limit: 10, cursor: undefined };
  await rangePage(dependencies, query, options);
  expect(deadlines()).toEqual([1000, 1000, 1000]);
});

it("when a page of links needs several rounds of reads, the rounds share the request's deadline", async () => {
  const { shards, dependencies, deadlines } = slowShards();
  const read = shards.read.bind(shards);
  // Simulate pages whose links were all deleted.
  shards.read = async (...call) =>
    read(...call).then(() => [{ kind: 'links', links: [], nextRevision: shards.calls.length }]);
  await listAcrossShards(dependencies, { creatorId: 'me', limit: 10, cursor: undefined }, options);
  expect(deadlines().slice(0, 9)).toEqual(Array(9).fill(1000));
});

const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
const enable = { disabled: false };
const asBob = { ...options, ifCreator: 'bob', actor: { name: 'bob', writeOwner: 'bob' } };

/** Creates a link of `ann` on shards where reads and writes take 300 ms. */
async function slowLink(code: string) {
  const { shards, dependencies, deadlines } = slowShards();
  const links = newLinksService(dependencies, policy);
  await links.create({ code, url: 'https://example.com/', creatorId: 'ann' }, options);
  const write = shards.write.bind(shards);
  shards.write = async (...call) => write(...call).finally(() => (shards.nowMs += 300));
  shards.calls.length = 0;
  return { shards, links, changes: newChangeService(dependencies, policy), deadlines };
}

it("when a link is enabled, the check and the write share the request's deadline", async () => {
  const { links, deadlines } = await slowLink('sale');
  await links.update('sale', enable, options);
  expect(deadlines()).toEqual([1000, 1000]);
});

it("when a transaction enables a link, the check and the write share the request's deadline", async () => {
  const { changes, deadlines } = await slowLink('sale');
  await changes.change([{ type: 'updateLink', code: 'sale', changes: enable }], options);
  expect(deadlines()).toEqual([1000, 1000]);
});

it("when a deletion is rejected, the write and the lookup of the reason share the request's deadline", async () => {
  const { links, deadlines } = await slowLink('sale');
  await expect(links.delete('sale', asBob)).rejects.toThrow('another owner');
  expect(deadlines()).toEqual([1000, 1000]);
});

it("when an owner reads a deleted link, both reads share the request's deadline", async () => {
  const { shards, links, deadlines } = await slowLink('sale');
  await links.delete('sale', options);
  shards.calls.length = 0;
  await expect(links.get('sale', { ...options, ifCreator: 'ann' })).rejects.toMatchObject({ kind: 'gone' });
  expect(deadlines()).toEqual([1000, 1000]);
});

const team = { name: 'ops', groups: [], members: [] };

it.each<[string, (dependencies: ServiceDependencies) => Promise<unknown>]>([
  ['a team', async (dependencies) => new Teams(dependencies).put(team, { ...options, checkNew: async () => {} })],
  ['a preset', async (dependencies) => new Presets(dependencies).put(undefined, { name: 'mail' }, options)],
  ['a webhook', async (dependencies) => new WebhookRecords(dependencies).modify(options, () => [])],
])("when %s is stored, the read and the write share the request's deadline", async (_name, store) => {
  const { dependencies, deadlines } = slowShards();
  await store(dependencies);
  expect(new Set(deadlines())).toEqual(new Set([1000]));
  expect(deadlines().length).toBeGreaterThan(1);
});
