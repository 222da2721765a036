// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { checkpointAgesWithin } from '../../../core/backup/checkpoint-plan.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import { allRows, openBytes } from '../../../core/chunk/testing/chunks.ts';
import { runsOf } from '../../../core/lifecycle/chunk-set.ts';
import type { ChunkRecord } from '../../../core/lifecycle/types.ts';
import { encodeSegment, partitionOf } from '../../../core/links/clicks/rows/click-records.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { latin1 } from '../../../core/statemachine/rows/point-id.ts';
import { decodeRecordRow, unexpired } from '../../../core/statemachine/rows/record-row.ts';
import { keepAll } from '../../../core/statemachine/rows/stream-retention.ts';
import { createLink, dedup, deleteLink, updateLink } from '../../../core/statemachine/testing/commands.ts';
import { appendStream, changeStream } from '../../../core/statemachine/testing/stream-commands.ts';
import { foldPartitions } from '../../../services/analytics/clicks/fold/fold-partitions.ts';
import { pageOf } from '../../../services/data/streams/stream-page.ts';
import { linkSeries } from '../../../services/shared/link-series.ts';
import { proposeCommand } from '../../../services/shared/propose-command.ts';
import { restore, servicesOf, start } from '../../recovery/restore/testing/restored-cluster.ts';
import type { Started } from '../../recovery/restore/testing/restored-cluster.ts';
import { linearizable, splitAt, timeout } from '../../resharding/testing/resharding-cluster.ts';
import type { ChunkClusterOptions } from '../testing/chunk-cluster.ts';
import { contents, mentions } from '../testing/stored-text.ts';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const deadlineMs = 3 * hourMs;

function settings(eventsKeepMs: number, targetBytes: number, supportedLevel = 13): Partial<ChunkClusterOptions> {
  return {
    config: { maxHotBytes: 2 ** 30, historyMs: 30 * dayMs, eventsKeepMs, supportedLevel },
    merges: { maxCandidates: 5, targetBytes },
    collector: { minAgeMs: minuteMs, orphanMinAgeMs: minuteMs },
    erasures: { rewriteAfterMs: 20 * minuteMs, searchEveryMs: 10 * minuteMs },
    work: { checkpointAges: checkpointAgesWithin(110 * minuteMs, hourMs) },
    backups: undefined,
  };
}

/** Advances time in steps of ten minutes, and lets the merges of each step finish. */
async function pass({ cluster }: Started, durationMs: number): Promise<void> {
  const { chunks } = cluster;
  for (let passedMs = 0; passedMs < durationMs; passedMs += 10 * minuteMs) {
    chunks.cluster.nowMs += 10 * minuteMs;
    let idleRounds = 0;
    const isIdle = (): boolean => {
      idleRounds = isMerging(cluster) ? 0 : idleRounds + 1;
      return idleRounds > 4;
    };
    await chunks.until('the end of the merges', isIdle, 2000);
  }
}

function isMerging({ node }: Started['cluster']): boolean {
  return node.driver.watch.latest.some(({ records }) => records.merge !== undefined);
}

async function chunksOf({ cluster }: Started, shard = 1): Promise<readonly ChunkRecord[]> {
  return (await cluster.lifecycle(shard)).records.chunks;
}

/** Returns the newest version of each row in the chunks, except for streams and what no reader sees at `timeMs`. */
async function visibleRows(started: Started, timeMs: number): Promise<ReadonlyMap<string, string>> {
  const { ids, chunks } = started.cluster;
  const expiring = new Set<number | undefined>([namespaces.record, namespaces.trash, namespaces.eventByTime]);
  const visible = new Map<string, string>();
  for (const shard of ids) {
    const oldestFirst = runsOf(await chunksOf(started, shard))
      .flatMap((run) => run.chunks)
      .toReversed();
    for (const { object } of oldestFirst)
      for (const { key, value } of await allRows(await openBytes(defined(chunks.bucket.get(object.name), 'chunk')))) {
        const isHidden =
          key[0] === namespaces.stream ||
          (key[0] !== namespaces.link && describeStateRow(key, value).tombstone) ||
          (expiring.has(key[0]) && unexpired(decodeRecordRow(value), timeMs) === undefined);
        if (isHidden) visible.delete(`${shard} ${latin1(key)}`);
        else visible.set(`${shard} ${latin1(key)}`, latin1(value));
      }
  }
  return visible;
}

async function expectSameRowsAfter(started: Started, durationMs: number): Promise<void> {
  await started.cluster.upload();
  const endMs = started.cluster.chunks.cluster.nowMs + durationMs + hourMs;
  const before = await visibleRows(started, endMs);
  await pass(started, durationMs);
  expect(await visibleRows(started, endMs)).toEqual(before);
}

async function writeAs({ cluster, run }: Started, name: string, command: Command): Promise<void> {
  await run(proposeCommand(cluster.shards, command, { ...timeout, actor: { name } }));
}

const codes = ['a0', 'b1', 'c2', 'x3', 'y4', 'z5'];
/** The messages of the last stream expire after an hour. */
const streams = ['{b}', '{y}', '{aged}'];

/** Applies steps to a cluster, and records which of the unique texts that it has stored must be erased. */
class History {
  readonly erased: string[] = [];
  /** The current URL of each live link. */
  readonly urls = new Map<string, string>();
  /** By message number, starting at 1. A deleted message is undefined. */
  readonly messages = new Map<string, (string | undefined)[]>(streams.map((name) => [name, []]));
  readonly #textsByCode = new Map<string, string[]>();
  readonly #settings: Partial<ChunkClusterOptions>;
  started: Started;
  #count = 0;

  constructor(started: Started, options: Partial<ChunkClusterOptions>) {
    this.started = started;
    this.#settings = options;
  }

  async write(i: number): Promise<void> {
    const code = pick(codes, i);
    if (this.#textsByCode.has(code) && !this.urls.has(code)) return;
    const url = `https://example.com/${this.#text(code)}`;
    const actor = this.#text();
    // An update's actor also stays in the link's history.
    if (this.#settings.config?.eventsKeepMs === hourMs && !this.urls.has(code)) this.erased.push(actor);
    await writeAs(this.started, actor, (this.urls.has(code) ? updateLink : createLink)(code, { url }));
    this.urls.set(code, url);
  }

  async click(i: number): Promise<void> {
    const code = pick(codes, i);
    if (!this.urls.has(code)) return;
    const { cluster, links, run } = this.started;
    const series = linkSeries(await run(links.get(code, linearizable)));
    const value = encodeSegment([{ series, cells: new Map([[1, new Map([[`person\n\n${this.#text(code)}`, 1]])]]) }]);
    const slotMs = cluster.chunks.cluster.nowMs;
    await cluster.write({ type: 'appendClicksOnce', dedup: dedup(), slotMs, series, value, coldLookups: [] });
  }

  async fold(): Promise<void> {
    const { cluster, run } = this.started;
    const partitions = [...new Set(codes.map((code) => partitionOf(linkSeries({ code, createRevision: 1 }))))];
    const tools = { ...cluster.dependencies, keepDays: 0, pace: async () => {} };
    for (const shard of cluster.ids)
      await run(
        foldPartitions(
          tools,
          shard,
          partitions.toSorted((a, b) => a - b),
        ),
      );
  }

  async delete(i: number): Promise<void> {
    if (this.urls.delete(pick(codes, i))) await this.started.cluster.write(deleteLink(pick(codes, i)));
  }

  async purge(i: number): Promise<void> {
    const code = pick(codes, i);
    const texts = this.#textsByCode.get(code);
    if (texts === undefined) return;
    await this.started.run(this.started.links.purge(code, timeout));
    this.urls.delete(code);
    this.erased.push(...texts);
  }

  async append(i: number): Promise<void> {
    const name = pick(streams, i);
    const texts = [this.#text(), this.#text()];
    const { cluster } = this.started;
    await cluster.write(appendStream(name, texts));
    defined(this.messages.get(name), name).push(...texts);
    if (name !== '{aged}') return;
    await cluster.write(changeStream(name, 'keep', { retention: { ...keepAll, seconds: 3600 } }));
    this.erased.push(...texts);
  }

  async trim(i: number): Promise<void> {
    await this.#deleteMessages(i, 'trim');
  }

  async erase(i: number): Promise<void> {
    await this.#deleteMessages(i, 'erase');
  }

  async upload(): Promise<void> {
    const { cluster } = this.started;
    await cluster.upload();
  }

  async wait(i: number): Promise<void> {
    await expectSameRowsAfter(this.started, (1 + (i % 5)) * 10 * minuteMs);
  }

  /** Cuts the power a few rounds after erasures have become due. */
  async kill(i: number): Promise<void> {
    const { chunks } = this.started.cluster;
    await this.upload();
    for (const minutes of [20, 10]) {
      chunks.cluster.nowMs += minutes * minuteMs;
      for (let round = 0; round < 3 + (i % 6); round++) await chunks.round();
    }
    this.started.cluster.node.driver.stop();
    chunks.cluster.crash(0, i);
    const engine = chunks.cluster.start(0);
    chunks.restarted(0);
    await chunks.untilAtRest('the restart', () => engine.health().ready);
    this.started = servicesOf(this.started.cluster);
  }

  async split(): Promise<void> {
    const { cluster } = this.started;
    if (cluster.ids.length === 1) await cluster.complete(splitAt(pick(cluster.ids, 0), 'm'));
  }

  async restore(): Promise<void> {
    const old = this.started;
    await old.stop();
    this.started = await restore(old, old.cluster.chunks.bucket, new MemoryBucket(), {}, this.#settings);
  }

  async #deleteMessages(i: number, action: 'trim' | 'erase'): Promise<void> {
    const name = pick(streams, i);
    const messages = defined(this.messages.get(name), name);
    const at = Math.floor(i / streams.length) % messages.length;
    if (messages[at] === undefined) return;
    const fields = action === 'trim' ? { number: at + 2 } : { number: at + 1, batch: at + 1 - (at % 2) };
    await this.started.cluster.write(changeStream(name, action, fields));
    const from = action === 'trim' ? 0 : at;
    this.erased.push(...messages.slice(from, at + 1).filter((text) => text !== undefined));
    messages.fill(undefined, from, at + 1);
  }

  #text(code?: string): string {
    const text = `text-${++this.#count}-end`;
    if (code !== undefined) this.#textsByCode.set(code, [...(this.#textsByCode.get(code) ?? []), text]);
    return text;
  }
}

function pick<Item>(items: readonly Item[], i: number): Item {
  return defined(items[i % items.length], 'item');
}

const weights = {
  write: 6,
  click: 4,
  append: 5,
  upload: 4,
  fold: 1,
  delete: 1,
  purge: 2,
  trim: 1,
  erase: 2,
  wait: 2,
  kill: 1,
  split: 1,
  restore: 1,
};
const step = fc.tuple(
  fc.constantFrom(
    ...(Object.keys(weights) as (keyof typeof weights)[]).flatMap((name) =>
      Array.from({ length: weights[name] }, () => name),
    ),
  ),
  fc.nat(60),
);

it.each([
  { level: 13, numRuns: 8 },
  { level: 12, numRuns: 2 },
])(
  'CL-I16: at level $level, no erased text survives and no other row changes, across kills, splits and restores',
  { tags: ['slow'] },
  async ({ level, numRuns }) => {
    const steps = fc.noBias(fc.array(step, { minLength: 50, maxLength: 70 }));
    const sizes = fc.constantFrom(60, 400, 1e6);
    const property = fc.asyncProperty(
      steps,
      fc.constantFrom(hourMs, dayMs),
      sizes,
      async (list, keepMs, targetBytes) => {
        const options = settings(keepMs, targetBytes, level);
        const history = new History(await start(options), options);
        for (const [name, i] of list) await history[name](i);
        await history.fold();
        await expectSameRowsAfter(history.started, hourMs + deadlineMs);
        const { cluster, link } = history.started;
        const objects = await contents(cluster.chunks);
        expect(history.erased.flatMap((text) => mentions(objects, text).map((name) => `${text} in ${name}`))).toEqual(
          [],
        );
        for (const [code, url] of history.urls) expect(await link(code)).toMatchObject({ url });
        for (const [name, messages] of history.messages) {
          const result = await cluster.read({ type: 'stream', name, from: 0, maxBytes: 1e6 });
          const texts =
            result?.kind === 'streamRead' ? pageOf(result, 0).messages.map(({ value }) => fromUtf8(value)) : [];
          expect(texts).toEqual(messages.filter((text) => text !== undefined && !history.erased.includes(text)));
        }
      },
    );
    await fc.assert(property, { numRuns, endOnFailure: true });
  },
);

const hasOnlyLinks = ({ object }: ChunkRecord): boolean => object.lastKey[0] === namespaces.link;

/** Starts with one chunk that has links and their events, like those of earlier releases, and lets the events expire. */
async function withExpiredEvents(): Promise<Started> {
  const started = await start(settings(hourMs, 1000));
  const url = (i: number): string => `https://example.com/destination-${i}-end`;
  await started.cluster.write(...Array.from({ length: 400 }, (_, i) => createLink(`link${i}`, { url: url(i) })));
  await started.cluster.upload();
  expect((await chunksOf(started)).map(hasOnlyLinks)).toEqual([false]);
  await pass(started, 2 * hourMs);
  expect((await chunksOf(started)).filter(hasOnlyLinks).length).toBeGreaterThan(2);
  return started;
}

/** Returns the chunks that leave the set until the deadline. */
async function rewritten(started: Started): Promise<readonly ChunkRecord[]> {
  const before = await chunksOf(started);
  await pass(started, deadlineMs);
  const after = new Set((await chunksOf(started)).map(({ object }) => object.name));
  return before.filter(({ object }) => !after.has(object.name));
}

it('expiring events rewrite no chunk that holds only links, even in their own run', async () => {
  const started = await withExpiredEvents();
  const { cluster } = started;
  await writeAs(started, 'actor-to-go', createLink('new'));
  await cluster.upload();
  const { records, chunkSetVersion } = await cluster.lifecycle(1);
  const inputs = records.chunks.map(({ object }) => object.name);
  await started.run(
    cluster.shards.write(1, [{ type: 'merge', node: cluster.node.context.self, inputs, chunkSetVersion }], timeout),
  );
  await pass(started, 10 * minuteMs);
  expect(runsOf(await chunksOf(started))).toHaveLength(1);
  expect(mentions(await contents(cluster.chunks), 'to-go')).toContainEqual(expect.stringContaining('/chunks/'));
  expect((await rewritten(started)).map(({ object }) => object.firstKey[0] === namespaces.link)).toEqual([false]);
  expect(mentions(await contents(cluster.chunks), 'to-go')).toEqual([]);
});

it('a purge rewrites only the chunk of links that has its link, once, and needs disk space only for that', async () => {
  const started = await withExpiredEvents();
  const { cluster, links, run } = started;
  const sizes = (await chunksOf(started)).map(({ object }) => object.sizeBytes);
  vi.spyOn(cluster.node.files, 'availableBytes').mockReturnValue(Math.max(...sizes));
  const holders = mentions(await contents(cluster.chunks), 'destination-200-end');
  await run(links.purge('link200', timeout));
  await cluster.upload();
  expect((await rewritten(started)).filter(hasOnlyLinks).map(({ object }) => object.name)).toEqual(holders);
  expect(mentions(await contents(cluster.chunks), 'destination-200-end')).toEqual([]);
  expect(await rewritten(started)).toEqual([]);
});
