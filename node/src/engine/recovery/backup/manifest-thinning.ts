// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import { retentionMs, splitAtAnchor } from '../../../core/backup/retention-window.ts';
import type { ListedManifest } from '../../../core/backup/thin-manifests.ts';
import { thinManifests } from '../../../core/backup/thin-manifests.ts';
import { isRetentionHeld } from '../../../core/cluster/retention-hold.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { listSequence } from '../../cold/object-store/documents.ts';

const deleteTimeoutMs = 20_000;
/** Old manifests are deleted each time this many new manifests have been published. */
const thinEveryManifests = 16;

/** Deletes old manifests under one prefix, so that they do not accumulate as the cluster ages. */
export class ManifestThinning {
  readonly #context: ChunkContext;
  readonly #prefix: string;
  readonly #keptDays: number;
  #sinceThinned: number;

  /** `sequence` numbers the first manifest, so that processes which each publish only a few still take turns. */
  constructor(context: ChunkContext, prefix: string, { keptDays = Infinity, sequence = 0 } = {}) {
    this.#sinceThinned = sequence % thinEveryManifests;
    this.#keptDays = keptDays;
    this.#context = context;
    this.#prefix = prefix;
  }

  /**
   * Call this method after publishing a manifest. `mayDelete` is called only if there is something to delete.
   * @throws ObjectStoreError
   */
  async published(mayDelete: () => Promise<boolean>): Promise<void> {
    if (++this.#sinceThinned < thinEveryManifests) return;
    this.#sinceThinned = 0;
    const manifests = await listSequence(this.#context, this.#prefix);
    const needed = await this.#inWindow(manifests);
    const thinned = thinManifests(manifests, this.#context.clock.nowMs(), this.#keptDays);
    const names = thinned.filter((name) => !needed.has(name)).slice(0, limits.objectListMaxNames);
    if (isRetentionHeld(this.#context.shards.map(), this.#context.clock.nowMs())) return;
    if (names.length === 0 || !(await mayDelete())) return;
    for (const name of names) {
      await this.#context.objects.delete(name, { timeoutMs: deleteTimeoutMs });
      this.#context.observer.count('garbageDeleted');
    }
  }

  async #inWindow(manifests: readonly ListedManifest[]): Promise<ReadonlySet<string>> {
    const { window, shards, storeClock } = this.#context;
    const map = shards.map();
    const keepMs = retentionMs(window);
    if (map === undefined || keepMs === 0) return new Set();
    const nowMs = await storeClock.nowMs(map.clusterId, manifests);
    const { kept } = splitAtAnchor(manifests, nowMs - keepMs, nowMs);
    return new Set(kept.map(({ name }) => name));
  }
}
