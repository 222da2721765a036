// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import type { Command } from '../../core/statemachine/commands/table.ts';
import { create, engineAt, write } from '../testing/engine-client.ts';
import { digestOf, during, incompressibleBytes, servingThread } from '../testing/large-messages.ts';
import { ChunkCluster } from './testing/chunk-cluster.ts';

const mib = 2 ** 20;
const options = { deadlineMs: Infinity, timeoutMs: 20_000 };
const query = { ...options, consistency: 'linearizable' } as const;
const settings = { contentType: 'video/mp4', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };

it(
  'a large message can be read from chunks, and deleting it frees its space in the object store',
  { tags: ['slow'] },
  async () => {
    const chunks = await ChunkCluster.start({
      nodes: 3,
      sealAfterBytes: mib,
      merges: { maxCandidates: 2, targetBytes: 64 * mib },
      collector: { minAgeMs: 1000, orphanMinAgeMs: 5000 },
    });
    const { cluster } = chunks;
    const storedBytes = (): number =>
      chunks.bucket
        .list({ prefix: '', limit: 10_000 })
        .objects.filter(({ name }) => name.includes('/chunks/'))
        .reduce((sum, { size }) => sum + size, 0);
    /** Fills a generation with zeros, which take almost no space in a chunk. */
    const fill = async (): Promise<void> => {
      for (let i = 0; i < 5; i++) {
        const { dedup } = create('unused', 'https://a.example/') as Extract<Command, { readonly type: 'createLink' }>;
        const row = { key: utf8(`filler${i}`), value: new Uint8Array(mib / 4), ifRevision: undefined };
        await write(chunks, engineAt(cluster, 0), { type: 'kvPut', dedup, ...row });
      }
    };
    const hotGenerations = (): number =>
      Math.max(...chunks.nodes.map(({ driver }) => driver.watch.latest[0]?.view.generations.length ?? 9));

    const threads = cluster.engines.map((_, i) => servingThread(engineAt(cluster, i), chunks.nodes[i]?.cold));
    const { streams, large } = defined(threads[1], 'serving thread');
    const message = { headers: [], pieces: incompressibleBytes(5 * mib) };
    const appended = large.append('films', { create: settings }, message, options);
    expect(await during(chunks, appended)).toMatchObject({ verdict: 'done' });
    await fill();
    await chunks.until('all parts to be in chunks', () => hotGenerations() === 1 && storedBytes() > 0);
    const page = await during(chunks, streams.read('films', 0, query));
    const found = defined(page?.messages[0], 'message');
    const digest = await during(chunks, digestOf(large.valueOf('films', found, { ...query, pageTimeoutMs: 20_000 })));
    expect(digest).toBe(await digestOf(incompressibleBytes(5 * mib)));
    expect(chunks.nodes[1]?.tiers).not.toEqual([]);

    const before = storedBytes();
    await during(chunks, streams.change('films', { action: 'erase', number: 1 }, options));
    for (const { janitor } of threads) await during(chunks, janitor.round());
    for (let i = 0; i < 3; i++) {
      await fill();
      await chunks.until('the filled generation to retire', () => hotGenerations() === 1);
    }
    await chunks.until('object store space to be freed', () => storedBytes() < before / 4, 600);
  },
);
