// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { expect, it, vi } from 'vitest';
import { checkpointAgesWithin } from '../../../core/backup/checkpoint-plan.ts';
import { chunkFormat } from '../../../core/lifecycle/testing/chunk-format.ts';
import { encodeSegment, partitionOf } from '../../../core/links/clicks/rows/click-records.ts';
import type { ChangeStream } from '../../../core/statemachine/commands/streams/change-stream.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { encodeMessages } from '../../../core/statemachine/rows/stream-batch.ts';
import { keepAll } from '../../../core/statemachine/rows/stream-retention.ts';
import { updateLink } from '../../../core/statemachine/testing/commands.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { person, recordVisits } from '../../../services/analytics/clicks/testing/click-cluster.ts';
import { pageOf } from '../../../services/data/streams/stream-page.ts';
import { newLinksService } from '../../../services/links/links.ts';
import { linkSeries } from '../../../services/shared/link-series.ts';
import { checkpointed, idleFor, retire } from '../../recovery/backup/testing/checkpoints.ts';
import { linearizable, ReshardingCluster, timeout } from '../../resharding/testing/resharding-cluster.ts';
import { create, engineAt, read, readOne, write } from '../../testing/engine-client.ts';
import { during } from '../../testing/large-messages.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { contents, mentions } from '../testing/stored-text.ts';
import { findExpiredEvents } from './find-expired-events.ts';

const minuteMs = 60_000;
let requests = 7_000_000;

function dedup() {
  const key = new Uint8Array(16);
  new DataView(key.buffer).setUint32(0, ++requests);
  return { key, fingerprint: new Uint8Array(8) };
}

async function done(chunks: ChunkCluster, command: Command): Promise<void> {
  expect(await write(chunks.cluster, engineAt(chunks.cluster, 0), command)).toMatchObject({ verdict: 'done' });
}

async function append(chunks: ChunkCluster, name: string, ...texts: readonly string[]): Promise<void> {
  const settings = { contentType: 'text/plain', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
  const conditions = { contentType: undefined, expected: undefined, order: undefined, fence: undefined };
  const messages = encodeMessages(texts.map((text) => ({ headers: [], value: utf8(text) })));
  const plain = { ...conditions, lineage: 1, onlyCreates: false, closes: false, producer: undefined };
  await done(chunks, { ...plain, type: 'appendStream', dedup: dedup(), name, create: settings, messages });
}

async function change(chunks: ChunkCluster, name: string, fields: Partial<ChangeStream>): Promise<void> {
  const none = { number: 0, batch: 0, text: undefined, retention: keepAll, action: 'trim' } as const;
  await done(chunks, { ...none, type: 'changeStream', dedup: dedup(), name, ...fields });
}

async function textsOf(chunks: ChunkCluster, name: string): Promise<readonly string[]> {
  const result = await readOne(chunks.cluster, engineAt(chunks.cluster, 0), {
    type: 'stream',
    name,
    from: 0,
    maxBytes: 1e6,
  });
  return result.kind === 'streamRead' ? pageOf(result, 0).messages.map(({ value }) => fromUtf8(value)) : [];
}

/**
 * Options that seal generations by age as well as by size. They also prevent nodes from being marked DOWN when the
 * clock jumps.
 */
const longTimeout = {
  config: { ring: { suspectAfterMs: 1e12, downAfterMs: 2e12, outAfterMs: 3e12, brakePercent: 34 } },
  work: {
    policy: { sealAfterBytes: 1500, sealAfterMs: 10 * minuteMs, format: { ...chunkFormat, sampleBytes: 1000 } },
  },
};

/** Advances time without any writes. */
async function idle(chunks: ChunkCluster, minutes: number): Promise<void> {
  for (let passed = 0; passed < minutes; passed += 20) {
    chunks.cluster.nowMs += 20 * minuteMs;
    for (let round = 0; round < 3; round++) await chunks.round();
  }
}

it(
  'deleted messages are erased from every object by the deadline, and all other data is kept',
  { tags: ['slow'] },
  async () => {
    const chunks = await ChunkCluster.start({
      nodes: 3,
      collector: { minAgeMs: minuteMs },
      erasures: { rewriteAfterMs: 20 * minuteMs, searchEveryMs: 10 * minuteMs },
      ...longTimeout,
    });
    const text = (stream: string, i: number): string => `${stream}-message-${i}-end`;
    for (let i = 1; i <= 40; i += 4) {
      for (const name of ['cut', 'holes', 'limited', 'whole', 'deleted'])
        await append(chunks, name, ...[0, 1, 2, 3].map((more) => text(name, i + more)));
      await write(chunks.cluster, engineAt(chunks.cluster, 0), create(`link${i}`, `https://example.com/${i}`));
      await chunks.round();
    }
    await chunks.until('chunks', () => chunks.objects('/chunks/').length > 3);
    await change(chunks, 'cut', { action: 'trim', number: 31 });
    await change(chunks, 'holes', { action: 'erase', number: 6, batch: 5 });
    await change(chunks, 'limited', { action: 'keep', retention: { ...keepAll, messages: 3 } });
    await change(chunks, 'deleted', { action: 'delete' });
    const numbers = Array.from({ length: 40 }, (_, i) => i + 1);
    const deleted = [
      ...numbers.slice(0, 30).map((i) => text('cut', i)),
      text('holes', 6),
      ...numbers.slice(0, 37).map((i) => text('limited', i)),
      ...numbers.map((i) => text('deleted', i)),
    ];
    const all = ['cut', 'holes', 'limited', 'whole', 'deleted'].flatMap((name) => numbers.map((i) => text(name, i)));
    const kept = all.filter((one) => !deleted.includes(one));
    for (let round = 0; round < 20; round++) await chunks.round();
    const before = await contents(chunks);
    expect(all.filter((one) => mentions(before, one).length === 0)).toEqual([]);

    await idle(chunks, 48 * 60);
    const after = await contents(chunks);
    expect(deleted.flatMap((one) => mentions(after, one))).toEqual([]);
    expect(kept.filter((one) => mentions(after, one).length === 0)).toEqual([]);
    const streams = await Promise.all(
      ['cut', 'holes', 'limited', 'whole', 'deleted'].map((name) => textsOf(chunks, name)),
    );
    expect(streams.flat()).toEqual(kept);
    for (let i = 1; i <= 40; i += 4)
      expect(await read(chunks.cluster, engineAt(chunks.cluster, 2), `link${i}`)).toMatchObject({ kind: 'link' });
  },
);

it('a purged link, its history and its events are erased from every object by the deadline', async () => {
  const erasures = { rewriteAfterMs: 20 * minuteMs, searchEveryMs: 10 * minuteMs };
  const work = { ...longTimeout.work, checkpointAges: checkpointAgesWithin(110 * minuteMs, 60 * minuteMs) };
  const config = { eventsKeepMs: 10_000 * minuteMs };
  const cluster = await ReshardingCluster.start({ collector: { minAgeMs: minuteMs }, erasures, work, config });
  const { chunks, dependencies } = cluster;
  const commit = async (command: Command) => write(chunks.cluster, engineAt(chunks.cluster, 0), command);
  await commit(create('purged', 'https://example.com/first-to-go'));
  for (let i = 0; i < 8; i++) await commit(create(`link${i}`, `https://example.com/to-stay-${i}`));
  await idle(chunks, 40);
  await commit({ ...updateLink('purged', { url: 'https://example.com/second-to-go' }), dedup: dedup() });
  await idle(chunks, 40);
  for (const text of ['first-to-go', 'second-to-go'])
    expect(mentions(await contents(chunks), text)).toContainEqual(expect.stringContaining('/chunks/'));
  const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
  await during(chunks, newLinksService(dependencies, policy).purge('purged', timeout));
  await idleFor(chunks, 4 * 60, 5);
  expect(mentions(await contents(chunks), 'to-go')).toEqual([]);
  expect(await read(chunks.cluster, engineAt(chunks.cluster, 0), 'purged')).toMatchObject({ kind: 'gone' });
  expect(await read(chunks.cluster, engineAt(chunks.cluster, 0), 'link7')).toMatchObject({ kind: 'link' });
});

it("a purged link's clicks are erased from every object, whether they were folded or not", async () => {
  const erasures = { rewriteAfterMs: 20 * minuteMs, searchEveryMs: 10 * minuteMs };
  const work = { ...longTimeout.work, checkpointAges: checkpointAgesWithin(110 * minuteMs, 60 * minuteMs) };
  const cluster = await ReshardingCluster.start({ collector: { minAgeMs: minuteMs }, erasures, work });
  const { chunks, dependencies } = cluster;
  const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
  const links = newLinksService(dependencies, policy);
  await cluster.write(create('purged', 'https://example.com/'));
  for (let i = 0; i < 8; i++) await cluster.write(create(`link${i}`, `https://example.com/${i}`));
  const series = linkSeries(await during(chunks, links.get('purged', linearizable)));
  const visit = async (referrer: string): Promise<void> => {
    const value = encodeSegment([{ series, cells: new Map([[1, new Map([[`person\n\n${referrer}`, 1]])]]) }]);
    const slotMs = chunks.cluster.nowMs;
    await cluster.write({ type: 'appendClicksOnce', dedup: dedup(), slotMs, series, value, coldLookups: [] });
  };
  const fold = async () =>
    during(chunks, foldPartitions({ ...dependencies, keepDays: 0, pace: async () => {} }, 1, [partitionOf(series)]));
  await visit('row-to-go');
  await fold();
  await visit('segment-to-go');
  await idle(chunks, 40);
  for (const text of ['row-to-go', 'segment-to-go'])
    expect(mentions(await contents(chunks), text)).toContainEqual(expect.stringContaining('/chunks/'));
  await during(chunks, links.purge('purged', timeout));
  // The merge for the purge itself precedes the fold, and keeps the segment.
  await idleFor(chunks, 2 * 60, 5);
  await fold();
  await idleFor(chunks, 4 * 60, 5);
  expect(mentions(await contents(chunks), 'to-go')).toEqual([]);
});

it('expired events are erased from every object, even if no merge is due', async () => {
  const erasures = { rewriteAfterMs: 20 * minuteMs, searchEveryMs: 10 * minuteMs };
  const work = { ...longTimeout.work, checkpointAges: checkpointAgesWithin(110 * minuteMs, 60 * minuteMs) };
  const config = { eventsKeepMs: 120 * minuteMs };
  const cluster = await ReshardingCluster.start({ collector: { minAgeMs: minuteMs }, erasures, work, config });
  const { chunks } = cluster;
  const link = { ...create('a', 'https://example.com/'), actors: [{ name: 'actor-to-go', from: 0 }] };
  await write(chunks.cluster, engineAt(chunks.cluster, 0), link);
  await idle(chunks, 100);
  expect(mentions(await contents(chunks), 'to-go')).toContainEqual(expect.stringContaining('/chunks/'));
  await idleFor(chunks, 4 * 60, 5);
  expect(mentions(await contents(chunks), 'to-go')).toEqual([]);
  expect(await read(chunks.cluster, engineAt(chunks.cluster, 0), 'a')).toMatchObject({ kind: 'link' });
});

it("a link's origin is found once it has expired, even in a chunk whose events have not", async () => {
  const cluster = await ReshardingCluster.start({ config: { eventsKeepMs: 120 * minuteMs }, sealAfterBytes: 2 ** 30 });
  const { chunks } = cluster;
  const startMs = chunks.cluster.nowMs;
  await cluster.write(create('a', 'https://example.com/first'));
  await cluster.upload();
  chunks.cluster.nowMs += 60 * minuteMs;
  await cluster.write({ ...updateLink('a', { url: 'https://example.com/second' }), dedup: dedup() });
  await cluster.upload();
  const { records } = await cluster.lifecycle(1);
  const foundAt = async (minutes: number): Promise<number> => {
    chunks.cluster.nowMs = startMs + minutes * minuteMs;
    return (await during(chunks, findExpiredEvents(cluster.node.context, records.chunks))).length;
  };
  expect([records.chunks.length, await foundAt(110), await foundAt(130)]).toEqual([2, 0, 2]);
});

it.each([
  { cause: 'expiry', keepMinutes: 120 },
  { cause: 'purge', keepMinutes: 10_000 },
])('click events are erased from every object after their $cause', async ({ cause, keepMinutes }) => {
  const erasures = { rewriteAfterMs: 20 * minuteMs, searchEveryMs: 10 * minuteMs };
  const work = { ...longTimeout.work, checkpointAges: checkpointAgesWithin(110 * minuteMs, 60 * minuteMs) };
  // The link's own event outlasts that of its click.
  const config = { eventsKeepMs: 10_000 * minuteMs };
  const cluster = await ReshardingCluster.start({ collector: { minAgeMs: minuteMs }, erasures, work, config });
  const { chunks, dependencies } = cluster;
  const policy = { codeLength: 8, destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() } };
  const links = newLinksService(dependencies, policy);
  await cluster.write(create('a', 'https://example.com/'));
  const link = { ...(await during(chunks, links.get('a', linearizable))), reportClicks: true, externalId: 'id-to-go' };
  const tools = { ...dependencies, eventsKeepMs: keepMinutes * minuteMs };
  await during(chunks, recordVisits(tools, [{ link, visitor: person, atMs: chunks.cluster.nowMs }]));
  await idle(chunks, 100);
  expect(mentions(await contents(chunks), 'to-go')).toContainEqual(expect.stringContaining('/chunks/'));
  if (cause === 'purge') await during(chunks, links.purge('a', timeout));
  await idleFor(chunks, 4 * 60, 5);
  expect(mentions(await contents(chunks), 'to-go')).toEqual([]);
});

it('if messages expire while their shard is idle, they are erased from every object by the deadline', async () => {
  const erasures = { rewriteAfterMs: 20 * minuteMs, searchEveryMs: 10 * minuteMs };
  const work = { ...longTimeout.work, checkpointAges: checkpointAgesWithin(110 * minuteMs, 60 * minuteMs) };
  const chunks = await ChunkCluster.start({ nodes: 1, collector: { minAgeMs: minuteMs }, erasures, work });
  await append(chunks, 'aged', 'to-go');
  await append(chunks, 'whole', 'to-stay');
  await change(chunks, 'aged', { action: 'keep', retention: { ...keepAll, seconds: 10 * 3600 } });
  await idle(chunks, 9 * 60);
  expect(mentions(await contents(chunks), 'to-go')).toContainEqual(expect.stringContaining('/chunks/'));
  await idleFor(chunks, 4 * 60, 5);
  expect(mentions(await contents(chunks), 'to-go')).toEqual([]);
  expect(await textsOf(chunks, 'whole')).toEqual(['to-stay']);
});

it('erasure waits until the disk has space for the merge', async () => {
  const erasures = { rewriteAfterMs: 20 * minuteMs, searchEveryMs: 10 * minuteMs };
  const chunks = await ChunkCluster.start({ nodes: 1, collector: { minAgeMs: minuteMs }, erasures, ...longTimeout });
  for (let i = 0; i < 20; i++) {
    await append(chunks, 'events', `to-go-${i}-${'x'.repeat(100)}`);
    await chunks.round();
  }
  await chunks.until('chunks', () => chunks.objects('/chunks/').length > 1);
  await change(chunks, 'events', { action: 'trim', number: 20 });
  await idle(chunks, 20);
  const { files, events } = defined(chunks.nodes[0], 'node');
  const room = vi.spyOn(files, 'availableBytes').mockReturnValue(0);
  await idle(chunks, 10 * 60);
  expect(events).not.toContain('merged');
  expect(mentions(await contents(chunks), 'to-go-1-').length).toBeGreaterThan(0);
  room.mockRestore();
  await idle(chunks, 10 * 60);
  expect(mentions(await contents(chunks), 'to-go-1-')).toEqual([]);
});

it('if disk space is short, a shard erases deleted messages even from young chunks', async () => {
  const dayMs = 24 * 60 * minuteMs;
  const erasures = { rewriteAfterMs: 300 * dayMs, searchEveryMs: 100 * dayMs };
  const chunks = await ChunkCluster.start({ nodes: 1, collector: { minAgeMs: minuteMs }, erasures, ...longTimeout });
  for (let i = 0; i < 20; i++) {
    await append(chunks, 'events', `to-go-${i}-${'x'.repeat(100)}`);
    await chunks.round();
  }
  await chunks.until('chunks', () => chunks.objects('/chunks/').length > 1);
  await change(chunks, 'events', { action: 'trim', number: 20 });
  await idle(chunks, 5 * 60);
  expect(mentions(await contents(chunks), 'to-go-1-').length).toBeGreaterThan(0);
  chunks.cluster.shortagesByNode.set(0, 'streams');
  await idle(chunks, 5 * 60);
  expect(mentions(await contents(chunks), 'to-go-1-')).toEqual([]);
});

/**
 * Starts a cluster in which `streams.eraseWithinMs` is three hours. That period includes ten minutes for sealing and
 * one hour for garbage collection.
 */
async function erasingWithinThreeHours(): Promise<ChunkCluster> {
  // Checkpoints contain idempotency records, so they would normally be kept until this long idempotency window ends.
  const config = { ...longTimeout.config, idempotencyWindowMs: 7 * 24 * 60 * minuteMs };
  const checkpointAges = checkpointAgesWithin(110 * minuteMs, 60 * minuteMs);
  return ChunkCluster.start({ nodes: 1, config, work: { ...longTimeout.work, checkpointAges } });
}

it('even on an idle shard, a message deleted from the hot tier is erased from old checkpoints by the deadline', async () => {
  const chunks = await erasingWithinThreeHours();
  await append(chunks, 'short', 'one-to-go', 'one-to-stay');
  for (let round = 0; round < 20; round++) await chunks.round();
  expect(mentions(await contents(chunks), 'one-to-go')).toHaveLength(1);
  await change(chunks, 'short', { action: 'erase', number: 1, batch: 1 });
  await idleFor(chunks, 3 * 60, 5);
  const after = await contents(chunks);
  expect(mentions(after, 'one-to-go')).toEqual([]);
  expect(mentions(after, 'one-to-stay')).toHaveLength(1);
  expect(await textsOf(chunks, 'short')).toEqual(['one-to-stay']);
});

it('a deleted message stays in the object store for the retention window, but is erased by the deadline (ST-I6)', async () => {
  // An eight-hour deadline includes ten minutes for sealing, an hour for garbage collection and two hours for the
  // retention window.
  const restMs = 290 * minuteMs;
  const window = { lengthMs: 120 * minuteMs, graceMs: 60 * minuteMs, sweepEveryMs: restMs / 20 };
  const chunks = await ChunkCluster.start({
    nodes: 1,
    collector: { minAgeMs: window.graceMs },
    erasures: { rewriteAfterMs: restMs / 2, searchEveryMs: restMs / 5 },
    work: { ...longTimeout.work, window, checkpointAges: checkpointAgesWithin(restMs, window.graceMs) },
  });
  await append(chunks, 'short', 'one-to-go', 'one-to-stay');
  await checkpointed(chunks);
  await retire(chunks);
  await change(chunks, 'short', { action: 'erase', number: 1, batch: 1 });
  await idleFor(chunks, 2 * 60, 10);
  expect(mentions(await contents(chunks), 'one-to-go')).toHaveLength(2);
  await idleFor(chunks, 6 * 60, 10);
  expect(mentions(await contents(chunks), 'one-to-go')).toEqual([]);
  expect(await textsOf(chunks, 'short')).toEqual(['one-to-stay']);
});

it('even on an idle shard, a message is erased from a checkpoint that was taken just after a seal', async () => {
  const chunks = await erasingWithinThreeHours();
  await checkpointed(chunks);
  await append(chunks, 'short', 'one-to-go');
  await change(chunks, 'short', { action: 'trim', number: 2 });
  await write(chunks.cluster, engineAt(chunks.cluster, 0), { type: 'seal', generation: 1, format: chunkFormat });
  chunks.isHeld = ({ type }) => type === 'digest';
  expect((await checkpointed(chunks)).parts).toMatchObject([
    { kind: 'idempotency' },
    { kind: 'changes', generation: 2 },
  ]);
  chunks.isHeld = () => false;
  const inCheckpoints = async (): Promise<string[]> =>
    mentions(await contents(chunks), 'one-to-go').filter((name) => name.includes('/checkpoint-rows/'));
  expect(await inCheckpoints()).toHaveLength(1);
  await idleFor(chunks, 3 * 60, 5);
  expect(await inCheckpoints()).toEqual([]);
});

it("a deleted message is erased from checkpoints even if the shard's time is ahead of the node's clock", async () => {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9, config: longTimeout.config });
  const { cluster } = chunks;
  cluster.aheadMsByNode.set(0, 365 * 24 * 60 * minuteMs);
  await cluster.run(10);
  await append(chunks, 'orders', 'to-go', 'stays');
  cluster.aheadMsByNode.delete(0);
  await checkpointed(chunks);
  await change(chunks, 'orders', { action: 'erase', number: 1, batch: 1 });
  await retire(chunks);
  const inParts = async (): Promise<string[]> =>
    mentions(await contents(chunks), 'to-go').filter((name) => name.includes('/checkpoint-rows/'));
  expect(await inParts()).not.toEqual([]);
  await idleFor(chunks, 32 * 60, 120);
  expect(await inParts()).toEqual([]);
});
