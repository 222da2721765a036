// SPDX-License-Identifier: Apache-2.0
import { MemoryBucket } from '../../../node/sim/object-store/memory-bucket.ts';
import { clusterOfName, parseChunkName } from '../../../node/src/core/lifecycle/chunk-names.ts';
import type { PutOutcome } from '../../../node/src/ports/object-store.ts';

/** A store that counts the bytes of the first shard's chunks, and ignores checkpoints and manifests. */
export class ChunkBucket extends MemoryBucket {
  writtenBytes = 0;
  /** The part of `writtenBytes` whose generation was already in an earlier chunk. */
  rewrittenBytes = 0;
  #newestGeneration = -1;

  get storedBytes(): number {
    const { objects } = this.list({ prefix: '', limit: Infinity });
    return objects.reduce((sum, { name, size }) => sum + (generationOf(name) === undefined ? 0 : size), 0);
  }

  override put(name: string, body: Uint8Array, nowMs: number): PutOutcome {
    const outcome = super.put(name, body, nowMs);
    const generation = generationOf(name);
    if (generation === undefined) return outcome;
    this.writtenBytes += body.length;
    if (generation <= this.#newestGeneration) this.rewrittenBytes += body.length;
    else this.#newestGeneration = generation;
    return outcome;
  }
}

function generationOf(name: string): number | undefined {
  const cluster = clusterOfName(name);
  return cluster === undefined ? undefined : parseChunkName(cluster, 1, name)?.generation;
}
