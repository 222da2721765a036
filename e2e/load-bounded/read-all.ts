// SPDX-License-Identifier: Apache-2.0
import type { TestCluster } from '../harness/test-cluster.ts';
import { asStream } from '../load-real/cluster/restart.ts';
import { readLinkFile } from '../load-real/load/link-file.ts';
import type { CreatedLink } from '../load-real/load/link-file.ts';
import { readBack } from '../load-real/load/read-back.ts';
import type { ReadBackResult } from '../load-real/load/read-back.ts';

/**
 * Reads all links from the file and sorts them by code. In this order, links in the same chunk block are requested
 * together, so each block is loaded only once.
 */
export async function linksByCode(linkFile: string): Promise<readonly CreatedLink[]> {
  const links: CreatedLink[] = [];
  for await (const link of readLinkFile(linkFile)) links.push(link);
  return links.sort((a, b) => (a.code < b.code ? -1 : 1));
}

/** Follows every link through every node. */
export async function readThroughAll(
  cluster: TestCluster,
  links: readonly CreatedLink[],
  onProgress: (read: number) => void,
): Promise<ReadBackResult> {
  const redirects = cluster.nodes.map(({ redirect }) => redirect);
  const listenerOf = ({ api }: CreatedLink): number => api;
  return readBack(throughEach(links, redirects.length), { redirects, listenerOf, onProgress });
}

/** Follows every link once, choosing nodes round-robin. */
export async function readOnce(
  cluster: TestCluster,
  links: readonly CreatedLink[],
  onProgress: (read: number) => void,
): Promise<ReadBackResult> {
  const redirects = cluster.nodes.map(({ redirect }) => redirect);
  let turn = 0;
  const listenerOf = (): number => turn++ % redirects.length;
  return readBack(asStream(links), { redirects, listenerOf, onProgress });
}

async function* throughEach(links: readonly CreatedLink[], nodes: number): AsyncGenerator<CreatedLink> {
  for (const link of links) for (let api = 0; api < nodes; api++) yield { ...link, api };
}

/** Repeatedly follows the sampled links through the given redirect listeners for `durationMs`. */
export async function readFor(
  redirects: readonly string[],
  sample: readonly CreatedLink[],
  durationMs: number,
): Promise<ReadBackResult> {
  const endMs = performance.now() + durationMs;
  async function* again(): AsyncGenerator<CreatedLink> {
    for (let i = 0; performance.now() < endMs; i++) {
      const link = sample[i % sample.length];
      if (link !== undefined) yield { ...link, api: i % redirects.length };
    }
  }
  return readBack(again(), { redirects, listenerOf: ({ api }) => api, onProgress: () => undefined });
}
