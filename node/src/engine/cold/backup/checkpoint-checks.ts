// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { ObjectMissingError } from '../object-store/object-source.ts';
import { damageOfPart } from './damage.ts';
import { getDocument } from './documents.ts';
import { Recurrence } from './recurrence.ts';
import type { Published, ShardCheckpoints } from './shard-checkpoints.ts';

interface Check {
  readonly name: string;
  /** Resolves with undefined when the object is undamaged. */
  readonly damage: () => Promise<Error | undefined>;
  /** How often the store has not handed out the object. */
  readonly failures?: number;
}

const everyMs = 24 * 60 * 60_000;
/** After this many, an object is replaced like a damaged one: a rebuild could not read it either. */
const failuresMax = 3;

/**
 * Reads the objects of a shard's newest checkpoint once a day, and has damaged ones replaced. Checkpoints take over parts
 * without reading them, so one such part would spoil them all.
 */
export class CheckpointChecks {
  readonly #context: ChunkContext;
  readonly #checkpoints: ShardCheckpoints;
  readonly #recurrence: Recurrence;
  /** What is left of the checks of this day. */
  #waiting: Check[] = [];

  constructor(context: ChunkContext, checkpoints: ShardCheckpoints) {
    this.#context = context;
    this.#checkpoints = checkpoints;
    this.#recurrence = new Recurrence(context.clock, everyMs);
  }

  get isDue(): boolean {
    return this.#recurrence.isDue && this.#checkpoints.newest !== undefined;
  }

  /**
   * Checks one object, so that requests are spread over rounds and end with the term.
   * @throws ObjectStoreError
   */
  async checkNext(): Promise<void> {
    const { newest } = this.#checkpoints;
    if (newest === undefined) return;
    if (this.#waiting.length === 0) this.#waiting = this.#checksOf(newest);
    const waiting = this.#waiting;
    const check = waiting.shift();
    if (check !== undefined && this.#checkpoints.needs(check.name)) await this.#run(check, waiting);
    if (waiting === this.#waiting && waiting.length === 0) this.#recurrence.done();
  }

  /** Checks all objects soon, as in a new term. */
  beginAnew(): void {
    this.#waiting = [];
    this.#recurrence.pause();
  }

  async #run(check: Check, waiting: Check[]): Promise<void> {
    const damage = await check.damage().catch((error: unknown) => {
      const failures = (check.failures ?? 0) + 1;
      // At the end, so that an object that cannot be read does not hide the others.
      if (failures < failuresMax) waiting.push({ ...check, failures });
      else if (this.#checkpoints.needs(check.name)) this.#checkpoints.replace(check.name);
      this.#recurrence.pause();
      throw error;
    });
    // The object may have been replaced and deleted meanwhile.
    if (damage === undefined || !this.#checkpoints.needs(check.name)) return;
    this.#context.observer.count('corrupt');
    this.#context.observer.failed(`reading ${check.name}`, damage);
    this.#checkpoints.replace(check.name);
  }

  #checksOf(newest: Published): Check[] {
    const parts = newest.manifest.parts.map(({ object }) => ({
      name: object.name,
      damage: async () => damageOfPart(this.#context, object),
    }));
    return [{ name: newest.name, damage: async () => this.#damageOfDocument(newest) }, ...parts];
  }

  async #damageOfDocument({ name, manifest: { clusterId } }: Published): Promise<Error | undefined> {
    try {
      const found = await getDocument(this.#context, { kind: 'checkpoint', clusterId, name });
      return found === undefined ? new ObjectMissingError(`${name} is not in the object store`) : undefined;
    } catch (error) {
      if (error instanceof DecodeError) return error;
      throw error;
    }
  }
}
