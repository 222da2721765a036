// SPDX-License-Identifier: Apache-2.0
import { assert, defined } from '@shortlink/common/assert.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { detectionMs } from '../../../../core/backup/backup-evidence.ts';
import { chooseSource } from '../../../../core/backup/restore/choose-source.ts';
import { RestoreError } from '../../../../core/backup/restore/restore-error.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import type { ChunkContext } from '../../../cold/base/chunk-context.ts';
import { readListing } from '../../restore/read-inventory.ts';

/** The check lists the whole object store, and the operator and the console poll the status. */
const reuseMs = { success: detectionMs, failure: 60_000 };

const remedy = 'give each cluster a prefix of its own, and remove the objects of one that has stopped permanently';

/** Checks, for status requests, that a restore from the object store would choose the running cluster. */
export class SourceCheck {
  readonly #context: ChunkContext;
  #warning: string | undefined = 'the clusters in the object store have not been listed yet; try again';
  #dueAtMs = -Infinity;
  #running: Promise<void> | undefined;

  constructor(context: ChunkContext) {
    this.#context = context;
  }

  /** Returns the result of the previous check if a new one takes longer than `waitMs`. */
  async warning(waitMs: number): Promise<string | undefined> {
    const { clock, timers, shards, onFatal } = this.#context;
    if (clock.monotonicMs() < this.#dueAtMs) return this.#warning;
    this.#running ??= this.#check(defined(shards.map(), 'the cluster map').clusterId).catch(onFatal);
    const expiry = Promise.withResolvers<void>();
    const cancel = timers.after(waitMs, expiry.resolve);
    await Promise.race([this.#running, expiry.promise]);
    cancel();
    return this.#warning;
  }

  async #check(clusterId: ClusterId): Promise<void> {
    const advice = `a restore from the object store needs --cluster ${clusterId}`;
    try {
      // Among several current clusters, a restore may take the one with the last checkpoint, which any write can change.
      // The backups are therefore left out.
      const source = await readListing(this.#context, 'source');
      const chosen = chooseSource(
        { source, target: source, backups: undefined, backupsUrl: undefined },
        { cluster: undefined },
      );
      if (chosen instanceof Error) throw chosen;
      assert('clusterId' in chosen, 'an inventory without backups leads to a cluster');
      this.#warning =
        chosen.clusterId === clusterId ? undefined : `${advice}, because it would choose cluster ${chosen.clusterId}`;
    } catch (error) {
      if (error instanceof RestoreError)
        this.#warning = `${advice}, because ${error.message.split(/[;\n]/, 1).join()}; ${remedy}`;
      else if (error instanceof ObjectStoreError) this.#warning = `cannot list the object store: ${error.message}`;
      else throw error;
    }
    this.#dueAtMs = this.#context.clock.monotonicMs() + reuseMs[this.#warning === undefined ? 'success' : 'failure'];
    this.#running = undefined;
  }
}
