// SPDX-License-Identifier: Apache-2.0
// Searches the objects of a test cluster for text that should have been erased.
import { defined } from '@shortlink/common/assert.ts';
import { allRows, openBytes } from '../../../core/chunk/testing/chunks.ts';
import { latin1 } from '../../../core/statemachine/rows/point-id.ts';
import type { ChunkCluster } from './chunk-cluster.ts';

/** Returns the decoded contents of every object in the bucket, by name. */
export async function contents(chunks: ChunkCluster): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const name of chunks.objects('')) {
    const bytes = defined(chunks.bucket.get(name), name);
    const rows = name.endsWith('.chunk') ? await allRows(await openBytes(bytes)) : [{ key: bytes, value: bytes }];
    found.set(name, rows.map(({ key, value }) => latin1(key) + latin1(value)).join('\n'));
  }
  return found;
}

export function mentions(objects: ReadonlyMap<string, string>, text: string): string[] {
  return [...objects].filter(([, content]) => content.includes(text)).map(([name]) => name);
}
