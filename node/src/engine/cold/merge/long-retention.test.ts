// SPDX-License-Identifier: Apache-2.0
// Runs many generations of messages through seals and merges. Set `STREAM_GENERATIONS=1000` to print the figures cited
// in ADR 0039.
import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { bytesOf } from '../../../core/lifecycle/choose-merge.ts';
import { runsOf } from '../../../core/lifecycle/chunk-set.ts';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { keepAll } from '../../../core/statemachine/rows/stream-retention.ts';
import type { Retention } from '../../../core/statemachine/rows/stream-retention.ts';
import { appendStream, changeStream } from '../../../core/statemachine/testing/stream-commands.ts';
import { retire, watched } from '../../recovery/backup/testing/checkpoints.ts';
import { engineAt, write } from '../../testing/engine-client.ts';
import { ChunkCluster } from '../testing/chunk-cluster.ts';
import { TestStream } from '../testing/test-stream.ts';

const requestedGenerations = process.env['STREAM_GENERATIONS'];
const generations = Number(requestedGenerations ?? 60);
const generationMs = 3_600_000;
const [batchMessages, generationMessages, messageBytes] = [10, 50, 200];
const keptGenerations = 20;
const keptMessages = keptGenerations * generationMessages;
const maxCandidates = 4;

const retentions = {
  count: { ...keepAll, messages: keptMessages },
  age: { ...keepAll, seconds: (keptGenerations * generationMs) / 1000 },
  bytes: { ...keepAll, bytes: keptMessages * messageBytes },
  all: keepAll,
} satisfies Record<string, Retention>;
type Name = keyof typeof retentions;

/** Returns text that compresses equally well in small and large chunks. */
function textOf(name: Name, number: number): string {
  return createHash('shake256', { outputLength: 0.75 * messageBytes })
    .update(`${name} ${number}`)
    .digest('base64');
}

async function startShard(names: readonly Name[]) {
  const chunks = await ChunkCluster.start({
    nodes: 1,
    sealAfterBytes: 1e9,
    checkpointEveryMs: 1e12,
    merges: { maxCandidates, targetBytes: 1 << 20 },
    collector: { minAgeMs: 60_000 },
  });
  /** Rows and bytes that were written to chunks. */
  const [sealed, merged] = [
    { rows: 0, bytes: 0 },
    { rows: 0, bytes: 0 },
  ];
  const counted = new Set<string>();
  chunks.isHeld = (command) => {
    if (command.type !== 'exported' && command.type !== 'merged') return false;
    const [sum, objects] = command.type === 'merged' ? [merged, command.outputs] : [sealed, [command.object]];
    for (const { name, rows, sizeBytes } of objects.filter((object) => !counted.has(object.name))) {
      counted.add(name);
      sum.rows += rows;
      sum.bytes += sizeBytes;
    }
    return false;
  };
  for (const name of names) {
    await done(chunks, appendStream(name, []));
    await done(chunks, changeStream(name, 'keep', { retention: retentions[name] }));
  }
  return { chunks, sealed, merged };
}

async function done({ cluster }: ChunkCluster, command: Command): Promise<void> {
  expect(await write(cluster, engineAt(cluster, 0), command)).toMatchObject({ verdict: 'done' });
}

async function fillGeneration(chunks: ChunkCluster, name: Name, last: number): Promise<void> {
  for (let number = last - generationMessages + 1; number <= last; number += batchMessages)
    await done(
      chunks,
      appendStream(
        name,
        Array.from({ length: batchMessages }, (_, i) => textOf(name, number + i)),
      ),
    );
}

async function expectKept(chunks: ChunkCluster, name: Name, last: number): Promise<void> {
  const stream = new TestStream(chunks, 1, name);
  const texts: string[] = [];
  for (let page = await stream.textsFrom(1); page.length > 0;) {
    texts.push(...page);
    page = await stream.textsFrom(Number.parseInt(page.at(-1) ?? '', 10) + 1);
  }
  const first = last - texts.length + 1;
  expect(texts).toEqual(texts.map((_, i) => `${first + i} ${textOf(name, first + i)}`));
  const promised = name === 'all' ? last : Math.min(last, keptMessages);
  // The count is approximate for two reasons: a byte limit includes message framing, and retention samples are taken at
  // intervals of 1/16 of the limit.
  expect(texts.length).toBeGreaterThanOrEqual(name === 'bytes' ? 0.98 * promised : promised);
  expect(texts.length).toBeLessThanOrEqual(name === 'count' ? promised : 1.1 * promised);
}

it.each<{ names: readonly Name[] }>([
  { names: ['count'] },
  { names: ['age'] },
  { names: ['bytes'] },
  { names: ['all'] },
  { names: ['count', 'age', 'bytes', 'all'] },
])(
  'streams stay readable, and their chunks take less than twice the size of the retained data (retention: $names)',
  { tags: ['slow'] },
  async ({ names }) => {
    const { chunks, sealed, merged } = await startShard(names);
    let worstRatio = 0;
    for (let generation = 1; generation <= generations; generation++) {
      const last = generation * generationMessages;
      chunks.cluster.nowMs += generationMs;
      for (const name of names) await fillGeneration(chunks, name, last);
      await retire(chunks);
      const kept = names.reduce((sum, name) => sum + (name === 'all' ? last : Math.min(last, keptMessages)), 0);
      const keptBytes = (sealed.bytes * kept) / (last * names.length);
      worstRatio = Math.max(worstRatio, bytesOf(watched(chunks).records) / keptBytes);
      await chunks.until('merges', () => runsOf(watched(chunks).records.chunks).length < maxCandidates);
      // The stream without a limit is checked only at the end, because a message lost in any merge would still be
      // missing then.
      for (const name of names)
        if (generation === generations || (name !== 'all' && generation % 5 === 0))
          await expectKept(chunks, name, last);
    }
    const figures = { worstRatio, rowRewrites: merged.rows / sealed.rows, byteRewrites: merged.bytes / sealed.bytes };
    if (requestedGenerations !== undefined) process.stdout.write(`${names.join(', ')}: ${JSON.stringify(figures)}\n`);
    expect(chunks.nodes[0]?.failures).toEqual([]);
    expect(worstRatio).toBeLessThan(2);
    // The bound is the estimate from ADR 0020. It assumes three runs and no deleted rows.
    expect(figures.byteRewrites).toBeLessThan(0.75 * Math.cbrt(6 * generations));
  },
);
