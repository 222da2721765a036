// SPDX-License-Identifier: Apache-2.0
import { dayMs } from '@shortlink/common/durations.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { readDocumentOrError, verifyPart } from './damage.ts';
import { Recurrence } from './recurrence.ts';
import type { Published, ShardCheckpoints } from './shard-checkpoints.ts';
import type { ShardManifests } from './shard-manifests.ts';

interface Check {
  readonly name: string;
  /** Resolves with undefined if the object is intact. */
  readonly damage: () => Promise<Error | undefined>;
  /** The number of failed attempts to read the object. */
  readonly failures?: number;
}

const everyMs = dayMs;
/**
 * After this many failed reads, a checkpoint object is replaced as if it were damaged, because a restore could not read
 * it either.
 */
const failuresMax = 3;

/**
 * Verifies a shard's newest manifest and newest checkpoint once a day, and schedules damaged objects for replacement.
 * Each checkpoint depends on the manifest and reuses earlier parts without reading them, so one damaged object would
 * invalidate all later checkpoints.
 */
export class CheckpointChecks {
  readonly #context: ChunkContext;
  readonly #checkpoints: ShardCheckpoints;
  readonly #manifests: ShardManifests;
  readonly #recurrence: Recurrence;
  /** The checks that remain in the current pass. */
  #waiting: Check[] = [];
  #hasCheckedAll = false;

  constructor(context: ChunkContext, checkpoints: ShardCheckpoints, manifests: ShardManifests) {
    this.#context = context;
    this.#checkpoints = checkpoints;
    this.#manifests = manifests;
    this.#recurrence = new Recurrence(context.clock, everyMs);
  }

  /** True once every object has been checked since the term began or `restart` was called. */
  get hasCheckedAll(): boolean {
    return this.#hasCheckedAll;
  }

  get isDue(): boolean {
    return this.#recurrence.isDue && this.#checkpoints.newest !== undefined;
  }

  /**
   * Checks a single object, so that the requests are spread across rounds and stop when the term ends.
   * @throws ObjectStoreError
   */
  async checkNext(): Promise<void> {
    const { newest } = this.#checkpoints;
    if (newest === undefined) return;
    if (this.#waiting.length === 0) this.#waiting = this.#checksOf(newest);
    const waiting = this.#waiting;
    const check = waiting.shift();
    if (check !== undefined && this.#needs(check.name)) await this.#run(check, waiting);
    if (waiting !== this.#waiting || waiting.length > 0) return;
    this.#hasCheckedAll = true;
    this.#recurrence.done();
  }

  /** Schedules a new pass over all objects, as at the start of a term. */
  restart(): void {
    this.#waiting = [];
    this.#hasCheckedAll = false;
    this.#recurrence.pause();
  }

  async #run(check: Check, waiting: Check[]): Promise<void> {
    const damage = await check.damage().catch((error: unknown) => {
      const failures = (check.failures ?? 0) + 1;
      // Move the check to the end of the queue, so that an unreadable object does not block the remaining checks.
      if (failures < failuresMax) waiting.push({ ...check, failures });
      else if (this.#checkpoints.needs(check.name)) this.#checkpoints.replace(check.name);
      this.#recurrence.pause();
      throw error;
    });
    // The object may have been replaced and deleted during the check.
    if (damage === undefined || !this.#needs(check.name)) return;
    if (check.name === this.#manifests.newestName) return this.#manifests.damaged(check.name, damage);
    this.#context.observer.count('corrupt');
    this.#context.observer.failed(`reading ${check.name}`, damage);
    this.#checkpoints.replace(check.name);
  }

  #needs(name: string): boolean {
    return name === this.#manifests.newestName || this.#checkpoints.needs(name);
  }

  #checksOf({ name, manifest: { clusterId, parts } }: Published): Check[] {
    const { newestName } = this.#manifests;
    return [
      ...(newestName === undefined ? [] : [this.#checkOfDocument('shard', clusterId, newestName)]),
      this.#checkOfDocument('checkpoint', clusterId, name),
      ...parts.map(({ object }) => ({ name: object.name, damage: async () => verifyPart(this.#context, object) })),
    ];
  }

  #checkOfDocument(kind: 'shard' | 'checkpoint', clusterId: ClusterId, name: string): Check {
    const damage = async (): Promise<Error | undefined> => {
      const found = await readDocumentOrError(this.#context, { kind, clusterId, name });
      return found instanceof Error ? found : undefined;
    };
    return { name, damage };
  }
}
