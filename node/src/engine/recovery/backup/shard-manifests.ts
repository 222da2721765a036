// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { equalBytes } from '@shortlink/common/bytes.ts';
import { shardManifestName, shardManifestPrefix } from '../../../core/backup/backup-names.ts';
import { decodeDocument, documentVersion } from '../../../core/backup/manifests.ts';
import type { ShardManifest } from '../../../core/backup/manifests.ts';
import { readLifecycle } from '../../../core/statemachine/reads/read-lifecycle.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { getDocumentBytes, listSequence, putDocument } from '../../cold/object-store/documents.ts';
import { ObjectMissingError } from '../../cold/object-store/object-source.ts';
import { readDocumentOrError } from './damage.ts';
import { positionOf } from './led-shard.ts';
import type { LedShard } from './led-shard.ts';
import type { ShardHistory } from './shard-history.ts';
import type { ShardSnapshot } from './shard-snapshot.ts';

/** Builds a shard's manifest from a snapshot of its rows. */
export function shardManifest(
  { clusterId, info, policy }: Pick<LedShard, 'clusterId' | 'info' | 'policy'>,
  snapshot: ShardSnapshot,
): ShardManifest {
  const view = defined(readLifecycle(snapshot, snapshot.scope, noVersion), 'state of a snapshot');
  const { generations, chunks, garbage, merge } = defined(view.records, 'records of a snapshot');
  return {
    kind: 'shard',
    version: documentVersion,
    clusterId,
    ...positionOf(snapshot),
    range: { start: info.start, end: info.end },
    policy,
    chunks: chunks.map(({ object, firstGeneration, lastGeneration, level, addedVersion }) => ({
      object,
      firstGeneration,
      lastGeneration,
      level,
      addedVersion,
    })),
    exported: generations.flatMap(({ id: generation, object }) =>
      object === undefined ? [] : [{ generation, object }],
    ),
    merging: (merge?.result?.outputs ?? []).map(({ object }) => object),
    garbage,
  };
}

/** A version that never matches, so that all lifecycle records are read. */
const noVersion = -1;
const deleteTimeoutMs = 20_000;

/** Backs up a shard's chunk list to the object store, with one manifest for each version that its leader observes. */
export class ShardManifests {
  readonly #context: ChunkContext;
  readonly #history: ShardHistory;
  readonly #mayDelete: () => Promise<boolean>;
  readonly #onReplaced: () => void;
  #newest: { readonly name: string; readonly version: number } | undefined;
  /** The manifest that was reported as damaged and has not been repaired yet. */
  #damagedName: string | undefined;
  /** True if a request to delete a damaged manifest has been sent since the last manifest was published. */
  #hasDeleted = false;

  /**
   * `onReplaced` must schedule another check of the manifest, because a timed-out deletion may still remove the new
   * manifest later.
   */
  constructor(context: ChunkContext, history: ShardHistory, mayDelete: () => Promise<boolean>, onReplaced: () => void) {
    this.#context = context;
    this.#history = history;
    this.#mayDelete = mayDelete;
    this.#onReplaced = onReplaced;
  }

  /**
   * The highest published chunk set version, or -1 if no manifest is published or the newest manifest is damaged. The
   * garbage collector relies on this value.
   */
  get published(): number {
    return this.#newest?.version ?? -1;
  }

  /** The object name of the newest published manifest. */
  get newestName(): string | undefined {
    return this.#newest?.name;
  }

  /** Reports a damaged or missing manifest. No version counts as published until a new manifest is stored. */
  damaged(name: string, damage: Error): void {
    this.#newest = undefined;
    if (this.#damagedName === name) return;
    this.#damagedName = name;
    this.#context.observer.count('corrupt');
    this.#context.observer.failed(`reading ${name}`, damage);
  }

  /**
   * Ensures that the manifest of the snapshot's chunk set is in the object store.
   * @throws SupersededError, DivergedError, ObjectStoreError
   */
  async publish(led: LedShard, snapshot: ShardSnapshot): Promise<void> {
    const { chunkSetVersion } = snapshot.state;
    if (chunkSetVersion <= this.published) return;
    const { clusterId, scope } = led;
    const manifest = { ...shardManifest(led, snapshot), writtenAtMs: this.#context.clock.nowMs() };
    const name = shardManifestName(clusterId, scope.shard, chunkSetVersion);
    try {
      await this.#store({ ...manifest, history: await this.#history.stamp(manifest.index) }, name);
    } catch (error) {
      // Report the original failure, not one from this lookup.
      if (error instanceof ObjectStoreError) await this.#learn(manifest).catch(() => undefined);
      throw error;
    }
    this.#newest = { name, version: chunkSetVersion };
    this.#damagedName = undefined;
    if (this.#hasDeleted) this.#onReplaced();
    this.#hasDeleted = false;
  }

  /**
   * Finds the newest manifest that earlier leaders published, so that garbage can be deleted even if the store is too
   * full for a new manifest.
   */
  async #learn(manifest: ShardManifest): Promise<void> {
    if (this.#newest !== undefined) return;
    const { clusterId, shard, chunkSetVersion } = manifest;
    const [listed] = await listSequence(this.#context, shardManifestPrefix(clusterId, shard));
    if (listed === undefined || listed.sequence > chunkSetVersion) return;
    const { name, sequence: version } = listed;
    const existing = await readDocumentOrError(this.#context, { kind: 'shard', clusterId, name });
    if (!(existing instanceof Error) && isAncestorOf(existing, manifest)) this.#newest = { name, version };
  }

  /**
   * Stores a manifest. An existing manifest of the same version must list the same chunks, because every leader of this
   * shard sees the same chunk set.
   */
  async #store(manifest: ShardManifest, name: string): Promise<void> {
    if (await this.#create(manifest, name)) return;
    const existing = await this.#read(manifest, name);
    if (existing === undefined) {
      this.damaged(name, new ObjectMissingError(`${name} is not in the object store`));
      if (!(await this.#create(manifest, name))) throw new Error(`${name} exists, but could not be read`);
    } else if (existing instanceof Error) {
      this.damaged(name, existing);
      await this.#replace(manifest, name);
    } else if (setOf(existing) !== setOf(manifest)) {
      await this.#history.reportDivergence(`${name} does not match this cluster’s chunks`);
    }
  }

  /**
   * Reads a manifest, or returns undefined if it is missing. Data can be corrupted in transit, so the object counts as
   * damaged only if two reads return the same bytes.
   * @throws ObjectStoreError
   */
  async #read({ clusterId }: ShardManifest, name: string): Promise<ShardManifest | DecodeError | undefined> {
    const decode = (bytes: Uint8Array): ShardManifest | DecodeError => {
      try {
        return decodeDocument(bytes, { kind: 'shard', clusterId, name }, (input) =>
          this.#context.codec.sha256Of(input),
        );
      } catch (error) {
        if (error instanceof DecodeError) return error;
        throw error;
      }
    };
    const firstBytes = await getDocumentBytes(this.#context, name);
    if (firstBytes === undefined) return undefined;
    const first = decode(firstBytes);
    if (!(first instanceof DecodeError)) return first;
    const secondBytes = await getDocumentBytes(this.#context, name);
    if (secondBytes === undefined) return undefined;
    const second = decode(secondBytes);
    if (!(second instanceof DecodeError) || equalBytes(firstBytes, secondBytes)) return second;
    throw new ObjectStoreError('corrupt', `two reads of ${name} returned different data`);
  }

  /**
   * Deletes a damaged manifest and recreates it under the same name. No other name is available, because each version
   * has a single name and an idle shard's version never changes.
   */
  async #replace(manifest: ShardManifest, name: string): Promise<void> {
    if (await this.#mayDelete()) {
      this.#hasDeleted = true;
      await this.#context.objects.delete(name, { timeoutMs: deleteTimeoutMs });
      if (await this.#create(manifest, name)) return;
    }
    throw new Error(`${name} was not replaced because the shard’s leader changed`);
  }

  async #create(manifest: ShardManifest, name: string): Promise<boolean> {
    if ((await putDocument(this.#context, name, manifest)) === 'exists') return false;
    this.#context.observer.count('manifestPublished');
    return true;
  }
}

function setOf({ chunks }: ShardManifest): string {
  return chunks
    .map(({ object }) => object.name)
    .toSorted()
    .join();
}

/**
 * Returns whether every chunk of `earlier` is still in the chunk set, or was moved to the garbage list after
 * `earlier.chunkSetVersion`. A manifest from a copy of this cluster fails this check.
 */
function isAncestorOf(earlier: ShardManifest, { chunks, garbage }: ShardManifest): boolean {
  const left = garbage.filter(({ unlinkedVersion }) => unlinkedVersion > earlier.chunkSetVersion);
  const known = new Set([...chunks.map(({ object }) => object.name), ...left.map(({ name }) => name)]);
  return earlier.chunks.every(({ object }) => known.has(object.name));
}
