// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { noFaults } from '../../../../sim/object-store/object-faults.ts';
import type { ObjectFaults, ObjectOperation } from '../../../../sim/object-store/object-faults.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { create, engineAt, write } from '../../testing/engine-client.ts';

const nodes = 3;
const checkpointEveryMs = 1000;
const checkpoints = 20;

/**
 * Counts object store requests. Requests for cluster map manifests are excluded, because their number depends on how
 * often the map changes.
 */
class RequestCount implements ObjectFaults {
  readonly #counts = new Map<ObjectOperation, number>();

  next(operation: ObjectOperation, name: string) {
    if (!name.includes('/manifests/cluster/')) this.#counts.set(operation, (this.#counts.get(operation) ?? 0) + 1);
    return noFaults.next(operation, name);
  }

  /** Returns the request counts since the previous call. */
  take(): Partial<Record<ObjectOperation, number>> {
    const taken = Object.fromEntries(this.#counts);
    this.#counts.clear();
    return taken;
  }
}

/** Starts a cluster that seals no generations, so that all object store requests come from checkpoints. */
async function start(requests: RequestCount): Promise<ChunkCluster> {
  const chunks = await ChunkCluster.start({ nodes, sealAfterBytes: 1e9, checkpointEveryMs, faults: requests });
  await addLink(chunks, 'first');
  await chunks.until('a checkpoint', () => chunks.objects('/checkpoints/').length > 0);
  for (let i = 0; i < 3; i++) await chunks.round();
  requests.take();
  return chunks;
}

async function addLink({ cluster }: ChunkCluster, code: string): Promise<void> {
  await write(cluster, engineAt(cluster, 0), create(code, `https://x/${code}`));
}

// bench/README.md extrapolates these figures to a month.
it('a checkpoint costs four puts, two gets, a listing and a deletion, in addition to the polls', async () => {
  const requests = new RequestCount();
  const chunks = await start(requests);
  const startMs = chunks.cluster.nowMs;
  for (let i = 0; i < checkpoints; i++) {
    const before = chunks.objects('/checkpoints/').length;
    await addLink(chunks, `a${i}`);
    await chunks.until('a checkpoint', () => chunks.objects('/checkpoints/').length > before);
  }
  const intervals = Math.ceil((chunks.cluster.nowMs - startMs) / checkpointEveryMs);
  const { put = 0, get = 0, list = 0, head = 0, delete: deletions = 0, ...others } = requests.take();
  expect(put).toBe(4 * checkpoints);
  expect(get).toBeLessThanOrEqual(2 * checkpoints + 2 * nodes * intervals);
  expect(list).toBeLessThanOrEqual(checkpoints + nodes * intervals);
  expect(head).toBeLessThanOrEqual(nodes * intervals);
  // A few tokens are left from the start.
  expect(deletions).toBeLessThanOrEqual(checkpoints + nodes);
  expect(others).toEqual({});
});

it('in an idle cluster, each node polls with at most three requests, and writes nothing', async () => {
  const requests = new RequestCount();
  const chunks = await start(requests);
  const endMs = chunks.cluster.nowMs + checkpoints * checkpointEveryMs;
  while (chunks.cluster.nowMs < endMs) await chunks.round();
  const { get = 0, list = 0, head = 0, ...others } = requests.take();
  expect(Math.max(get, list, head)).toBeLessThanOrEqual(nodes * (checkpoints + 1));
  expect(others).toEqual({});
});
