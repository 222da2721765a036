// SPDX-License-Identifier: Apache-2.0
import type {
  CallOutcome,
  FaultRates,
  ObjectFault,
  ObjectFaults,
  ObjectOperation,
} from '../object-store/object-faults.ts';
import { SeededFaults } from '../object-store/object-faults.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';

export const chunkFaultNames = [
  'object store fails',
  'object store unavailable',
  'object store slow',
  'crash during chunk work',
  'lost copies',
  'damaged copy',
  'disk full of copies',
] as const;
export type ChunkFaultName = (typeof chunkFaultNames)[number];

const second = 1_000_000;
const allObjectFaults: readonly ObjectFault[] = [
  'timeoutBefore',
  'timeoutAfter',
  'torn',
  'lostResponse',
  'throttled',
  'conflict',
  'existsAfterOwn',
  'flippedByte',
  'staleList',
];
/** The background fault rates of a flaky object store. These rates apply throughout the run. */
const flaky: FaultRates = { probability: 0.03, faults: allObjectFaults, maxDelayMs: 30 };
const none: FaultRates = { probability: 0, faults: [], maxDelayMs: 0 };

/** Runs a repair after a delay, or as soon as the run heals all faults, whichever comes first. */
export type RepairLater = (delayUs: number, repair: () => void) => void;

/**
 * Injects faults into the object store and into the chunk copies on disks. The faults include outages, lost copies and
 * full disks.
 */
export class ChunkFaults implements ObjectFaults {
  readonly #random: SimRandom;
  readonly #rates: SeededFaults;
  readonly #defaults: FaultRates;

  constructor(random: SimRandom, isFlaky: boolean) {
    this.#random = random;
    this.#defaults = isFlaky ? flaky : { ...flaky, probability: 0 };
    this.#rates = new SeededFaults(random.split('object store'), this.#defaults);
  }

  /**
   * Chooses the fault of a call. Only puts that upload a chunk are corrupted. Corrupting another object would be
   * harmless: its checksum would reveal the corruption, and its next version would replace it.
   */
  next(operation: ObjectOperation, name: string): CallOutcome {
    const outcome = this.#rates.next(operation);
    const isHarmless = operation === 'put' && outcome.fault === 'flippedByte' && !name.includes('/chunks/');
    return isHarmless ? { ...outcome, fault: undefined } : outcome;
  }

  /**
   * Injects a fault.
   * @returns false if the fault cannot be injected now.
   */
  inject(name: ChunkFaultName, node: SimNode, repairLater: RepairLater): boolean {
    const random = this.#random;
    const { copies, process } = node;
    switch (name) {
      case 'object store fails':
        return this.#change(repairLater, {
          probability: random.pick([0.2, 0.5]),
          faults: random.shuffle(allObjectFaults).slice(0, 4),
          maxDelayMs: 200,
        });
      case 'object store unavailable':
        return this.#change(repairLater, {
          probability: 1,
          faults: ['timeoutBefore', 'torn', 'throttled'],
          maxDelayMs: 20,
        });
      case 'object store slow':
        return this.#change(repairLater, { ...this.#defaults, maxDelayMs: random.pick([2_000, 12_000]) });
      case 'crash during chunk work':
        process?.crashInChunkWork(random.int(12));
        return true;
      case 'lost copies':
        for (const lost of copies.files.keys()) if (random.chance(0.7)) copies.files.delete(lost);
        return true;
      case 'damaged copy':
        return this.#damage(node);
      case 'disk full of copies':
        copies.maxBytes = 0;
        repairLater(random.between(second, 20 * second), () => (copies.maxBytes = Number.POSITIVE_INFINITY));
        return true;
    }
  }

  stop(): void {
    this.#rates.rates = none;
  }

  #change(repairLater: RepairLater, rates: FaultRates): boolean {
    this.#rates.rates = rates;
    repairLater(this.#random.between(second, 25 * second), () => {
      if (this.#rates.rates === rates) this.#rates.rates = this.#defaults;
    });
    return true;
  }

  /** Silently corrupts a copy by flipping a bit, truncating the copy or substituting bytes from another file. */
  #damage({ copies }: SimNode): boolean {
    const names = [...copies.files.keys()];
    if (names.length === 0) return false;
    const name = this.#random.pick(names);
    const bytes = copies.files.get(name) ?? new Uint8Array(0);
    const other = copies.files.get(this.#random.pick(names)) ?? bytes;
    const offset = this.#random.int(Math.max(1, bytes.length));
    const damages = [
      () => void copies.corrupt(name, offset),
      () => void copies.files.set(name, bytes.slice(0, offset)),
      () => bytes.set(other.subarray(offset, bytes.length), offset),
    ];
    this.#random.pick(damages)();
    return true;
  }
}
