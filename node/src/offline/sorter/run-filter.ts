// SPDX-License-Identifier: Apache-2.0
// Finds the runs that may contain a key. Each group of consecutive runs has a Bloom filter. The filters of 32 groups are
// interleaved in a table, each in one bit of every word, so that a single memory access probes all of them.
import type { KeyHash } from '../../core/chunk/format/key-hash.ts';

const groupsPerTable = 32;
/** With these numbers, a group's false positive rate is about 1 in 25,000. */
const bitsPerKey = 24;
const probes = 8;
const noRuns: readonly number[] = [];

export class RunFilter {
  readonly #groupKeys: number;
  readonly #words: number;
  readonly #groupsMax: number;
  readonly #tables: Int32Array[] = [];
  /** The numbers of the complete runs in each group. */
  readonly #groups: number[][] = [];
  #group = 0;
  #keys = 0;

  /** Once the tables take `maxBytes`, new runs join earlier groups, which raises their false positive rate. */
  constructor(groupKeys: number, maxBytes: number) {
    this.#groupKeys = groupKeys;
    this.#words = groupKeys * bitsPerKey;
    this.#groupsMax = groupsPerTable * Math.max(1, Math.floor(maxBytes / (4 * this.#words)));
  }

  /** Adds a key to the run that is being collected. */
  add(hash: KeyHash): void {
    const table = (this.#tables[Math.floor(this.#group / groupsPerTable)] ??= new Int32Array(this.#words));
    const bit = 1 << (this.#group % groupsPerTable);
    for (let probe = 0; probe < probes; probe++) {
      const word = this.#wordOf(hash, probe);
      table[word] = (table[word] ?? 0) | bit;
    }
    this.#keys++;
  }

  endRun(number: number): void {
    (this.#groups[this.#group] ??= []).push(number);
    // Runs of large rows have few keys, so several of them share a filter.
    if (this.#keys < 0.6 * this.#groupKeys) return;
    this.#group = (this.#group + 1) % this.#groupsMax;
    this.#keys = 0;
  }

  /** Returns the numbers of all complete runs that contain the key, and rarely of others. */
  runsOf(hash: KeyHash): readonly number[] {
    let runs = noRuns;
    let firstGroup = 0;
    for (const table of this.#tables) {
      let matches = -1;
      for (let probe = 0; probe < probes && matches !== 0; probe++) matches &= table[this.#wordOf(hash, probe)] ?? 0;
      for (; matches !== 0; matches &= matches - 1)
        runs = runs.concat(this.#groups[firstGroup + 31 - Math.clz32(matches & -matches)] ?? noRuns);
      firstGroup += groupsPerTable;
    }
    return runs;
  }

  #wordOf({ first, second }: KeyHash, probe: number): number {
    return ((first + Math.imul(probe, second)) >>> 1) % this.#words;
  }
}
