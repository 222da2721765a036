// SPDX-License-Identifier: Apache-2.0
// Folds the entries of some series, in steps. A step must take consecutive entries, and all rows that they change must
// fit into one command. Steps are as large as that allows, because imported visits change the same rows in each of them.
import { defined } from '@shortlink/common/assert.ts';
import type { SeriesFold } from '../../../../core/links/clicks/commands/fold-clicks.ts';
import type { StoredEntry } from '../../../../core/links/clicks/rows/click-records.ts';
import type { ClickHead, StoredClicks } from '../../click-storage/stored-clicks.ts';
import { batchesOf } from './batches.ts';
import { mergeRows } from './merge-rows.ts';
import type { RowPolicy } from './merge-rows.ts';

/** The entries of one step. */
const stepMaxBytes = 2 * 1024 * 1024;
/** The rows of one step, which is enough for a full row on each day of a year. */
const foldMaxBytes = 3 * 1024 * 1024;
/** Smaller folds share a command up to this size. */
const commandBytes = 1024 * 1024;

/** The entries of one series that remain to be folded. */
class Backlog {
  readonly #entries: readonly StoredEntry[];
  #start = 0;
  #end = 0;
  #stepBytes = stepMaxBytes;

  constructor(entries: readonly StoredEntry[]) {
    this.#entries = entries;
  }

  get isAtLastStep(): boolean {
    return this.#end === this.#entries.length;
  }

  nextStep({ isErased, position }: ClickHead): readonly StoredEntry[] {
    const { length } = this.#entries;
    while (this.#start < length && (isErased || this.#at(this.#start).position <= position)) this.#start++;
    let bytes = 0;
    for (this.#end = this.#start; this.#end < length && bytes < this.#stepBytes; this.#end++)
      bytes += this.#at(this.#end).bytes.length;
    this.#stepBytes = Math.min(this.#stepBytes, bytes);
    return this.#entries.slice(this.#start, this.#end);
  }

  /** Adapts the size of steps to the result of the last one. Returns false if that step must be repeated. */
  accepts(fold: SeriesFold): boolean {
    const bytes = bytesOf(fold);
    // The rows of a single entry always fit into a proposal.
    const fits = bytes <= foldMaxBytes || this.#end - this.#start === 1;
    if (!fits) this.#stepBytes = Math.ceil(this.#stepBytes / 4);
    else if (bytes <= foldMaxBytes / 2) this.#stepBytes = Math.min(stepMaxBytes, 2 * this.#stepBytes);
    return fits;
  }

  #at(index: number): StoredEntry {
    return defined(this.#entries[index], 'an entry');
  }
}

/** Yields the folds of each command, which must be committed before the next is requested. @throws ServiceError */
export async function* seriesFolds(
  stored: StoredClicks,
  batch: readonly (readonly [series: string, entries: readonly StoredEntry[]])[],
  policy: RowPolicy,
): AsyncGenerator<readonly SeriesFold[]> {
  const backlogs = new Map(batch.map(([series, entries]) => [series, new Backlog(entries)]));
  const backlogOf = (series: string): Backlog => defined(backlogs.get(series), 'the backlog of a series');
  for (let rest = [...backlogs.keys()]; rest.length > 0;) {
    const steps = (await stored.heads(rest))
      .map((head) => ({ head, entries: backlogOf(head.series).nextStep(head) }))
      .filter(({ entries }) => entries.length > 0);
    const accepted: SeriesFold[] = [];
    rest = [];
    for (const fold of await mergeRows(stored, steps, policy)) {
      const backlog = backlogOf(fold.series);
      const fits = backlog.accepts(fold);
      if (fits) accepted.push(fold);
      if (!fits || !backlog.isAtLastStep) rest.push(fold.series);
    }
    yield* batchesOf(accepted, commandBytes, bytesOf);
  }
}

function bytesOf({ rows }: SeriesFold): number {
  // A row costs more to apply than its size suggests.
  return rows.reduce((sum, { value }) => sum + 2048 + value.length, 0);
}
