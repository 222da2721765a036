// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { defined } from '@shortlink/common/assert.ts';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { createLinks } from '../shortlink/seed-links.ts';
import type { LinkRow, SeededLink } from '../shortlink/seed-links.ts';

/** The links of one chunk, sorted by code, and the chunk's only holder. */
export interface PlacedLinks {
  readonly links: readonly SeededLink[];
  readonly holder: string;
}

interface ChunkList {
  readonly shards: readonly {
    readonly chunks: readonly { readonly lastGeneration: number; readonly holders: readonly string[] }[];
  }[];
}

interface RingStatus {
  readonly nodes: readonly { readonly id: string; readonly name: string }[];
}

/** Creates the links, uploads them as one chunk, and waits until their generation is retired. */
export async function placeLinks(cluster: TestCluster, rows: readonly LinkRow[]): Promise<PlacedLinks> {
  const node = defined(cluster.nodes[0], 'the first node');
  const links = await createLinks(node, rows);
  await runCli(node, 'shard', 'upload', '--all', '--wait');
  const list = JSON.parse(await runCli(node, 'chunk', 'list', '--all', '--output', 'json')) as ChunkList;
  const chunks = list.shards.flatMap((shard) => shard.chunks);
  const newest = defined(chunks.toSorted((a, b) => b.lastGeneration - a.lastGeneration)[0], 'a chunk');
  const ring = JSON.parse(await runCli(node, 'ring', 'status', '--output', 'json')) as RingStatus;
  const names = newest.holders.flatMap((id) => ring.nodes.filter((one) => one.id === id).map(({ name }) => name));
  return {
    links: links.toSorted((a, b) => (a.code < b.code ? -1 : 1)),
    holder: defined(names[0], 'the holder of a chunk'),
  };
}

async function runCli(node: TestNode, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, SHORTLINK_API: node.api };
  const { stdout } = await promisify(execFile)(node.program, [...args], { env, maxBuffer: 64 * 2 ** 20 });
  return stdout;
}

/** Returns one link from each block of the chunk. */
export function oneOfEachBlock({ links }: PlacedLinks, blockRows: number): SeededLink[] {
  return links.filter((_, i) => i % blockRows === 0);
}
