// SPDX-License-Identifier: Apache-2.0
// Lists the guarantees that an object store must provide, and tests whether a store is safe to use.
import { unfinishedCheck } from '@shortlink/common/admin/store-check-messages.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';
import type { Random } from '../../../ports/random.ts';
import { Bench } from './bench.ts';
import type { Effort, Finding } from './bench.ts';
import { checkOverwrite, checkPutRace, checkUploadOverwrite, checkUploadRace } from './creation-checks.ts';
import { checkAbort, checkChecksums, checkStaleUploads } from './hygiene-checks.ts';
import { checkLists, checkNames, checkPages, checkUnusualNames } from './list-checks.ts';
import { checkLargeUploads, checkRanges, checkReadAfterWrite, checkUploads } from './read-checks.ts';

interface GuaranteeCheck {
  readonly id: string;
  readonly title: string;
  /**
   * Whether data could be lost without this guarantee. These checks decide the verdict, and every scope runs all of
   * them. The others run only in the `full` scope.
   */
  readonly isNeeded: boolean;
  readonly run: (bench: Bench) => Promise<Finding>;
}

export const largeUploadsId = 'large-uploads';

const promises: readonly GuaranteeCheck[] = [
  { id: 'create-once', title: 'only one concurrent create succeeds', isNeeded: true, run: checkPutRace },
  { id: 'no-overwrite', title: 'an object is never replaced', isNeeded: true, run: checkOverwrite },
  { id: 'upload-once', title: 'only one concurrent upload succeeds', isNeeded: true, run: checkUploadRace },
  { id: 'upload-no-overwrite', title: 'uploads never overwrite an object', isNeeded: true, run: checkUploadOverwrite },
  { id: 'upload-whole', title: 'uploads become visible atomically', isNeeded: true, run: checkUploads },
  { id: 'ranges', title: 'range reads return the requested bytes', isNeeded: true, run: checkRanges },
  { id: 'read-after-write', title: 'reads are strongly consistent', isNeeded: true, run: checkReadAfterWrite },
  { id: 'list-after-write', title: 'listings are strongly consistent', isNeeded: true, run: checkLists },
  { id: 'pages', title: 'paginated listings are complete and sorted', isNeeded: true, run: checkPages },
  { id: 'names', title: 'object names are preserved', isNeeded: true, run: checkNames },
  { id: 'checksums', title: 'data corrupted in transit is rejected', isNeeded: false, run: checkChecksums },
  { id: 'abort', title: 'an aborted upload leaves nothing', isNeeded: false, run: checkAbort },
  { id: 'stale-uploads', title: 'incomplete uploads can be listed', isNeeded: false, run: checkStaleUploads },
  { id: 'any-name', title: 'long and case-sensitive names work', isNeeded: false, run: checkUnusualNames },
  // Nodes verify what they upload, so they lose no data if large uploads fail.
  { id: largeUploadsId, title: 'large uploads succeed', isNeeded: false, run: checkLargeUploads },
];

export const longestTitle = Math.max(...promises.map(({ title }) => title.length));

const efforts: Readonly<Record<CheckScope, Effort>> = {
  short: { rounds: 3, writers: 8 },
  full: { rounds: 10, writers: 32 },
};

export type CheckScope = 'short' | 'full';

export interface GuaranteeReport {
  readonly id: string;
  readonly title: string;
  readonly isNeeded: boolean;
  /** `unknown` means that a store call failed, so the guarantee could not be checked. */
  readonly verdict: 'kept' | 'broken' | 'unknown';
  readonly detail: string;
}

export interface StoreReport {
  /**
   * `unsafe` means that the store could lose data. `unknown` means that no required guarantee was violated, but some
   * could not be checked.
   */
  readonly verdict: 'safe' | 'unsafe' | 'unknown';
  readonly promises: readonly GuaranteeReport[];
  /** The error that prevented deleting the test objects, or undefined if all were deleted. */
  readonly leftBehind: string | undefined;
}

export interface CheckOptions {
  readonly scope: CheckScope;
  /** The timeout for each store call. */
  readonly timeoutMs: number;
  /** Called before each guarantee is checked. */
  readonly onProgress?: ((done: number, total: number) => void) | undefined;
  /** Called after each guarantee is checked. */
  readonly onResult?: ((report: GuaranteeReport, index: number) => void) | undefined;
}

/**
 * Tests the guarantees of a store, using temporary objects that are deleted afterwards. An `unsafe` verdict is
 * conclusive. A `safe` verdict is not, because a faulty store can pass the race tests by chance.
 * @throws ObjectStoreError if the store cannot be used at all
 */
export async function checkObjectStore(
  store: ObjectStore,
  random: Random,
  options: CheckOptions,
): Promise<StoreReport> {
  return new RepeatedCheck(random, options).run(store);
}

/** Checks one store repeatedly, but writes no new test objects until the previous ones have been deleted. */
export class RepeatedCheck {
  readonly #random: Random;
  readonly #options: CheckOptions;
  #previous: { readonly bench: Bench; readonly report: StoreReport } | undefined;

  constructor(random: Random, options: CheckOptions) {
    this.#random = random;
    this.#options = options;
  }

  /** Like `checkObjectStore`, but returns the previous report while its objects cannot be deleted. */
  async run(store: ObjectStore): Promise<StoreReport> {
    if (this.#previous?.report.leftBehind !== undefined) {
      const leftBehind = await tryCleanUp(this.#previous.bench);
      if (leftBehind !== undefined) return { ...this.#previous.report, leftBehind };
    }
    this.#previous = undefined;
    const { scope, timeoutMs } = this.#options;
    const bench = new Bench(store, this.#random, efforts[scope], { timeoutMs });
    const report = await runChecks(bench, this.#options);
    this.#previous = { bench, report };
    return report;
  }
}

async function runChecks(bench: Bench, { scope, onProgress, onResult }: CheckOptions): Promise<StoreReport> {
  const chosen = promises.filter((guarantee) => scope === 'full' || guarantee.isNeeded);
  const reports: GuaranteeReport[] = [];
  try {
    await bench.list(bench.newDirectory());
    for (const [i, guarantee] of chosen.entries()) {
      onProgress?.(i, chosen.length);
      const report = await reportOn(guarantee, bench);
      reports.push(report);
      onResult?.(report, i);
    }
  } catch (error) {
    await tryCleanUp(bench);
    throw error;
  }
  return { verdict: overall(reports), promises: reports, leftBehind: await tryCleanUp(bench) };
}

/** Summarizes a report in one line. Unless the verdict is `safe`, it includes the details of the first problem. */
export function verdictLine({ verdict, promises: reports }: StoreReport): string {
  const withVerdict = (wanted: GuaranteeReport['verdict']) =>
    reports.filter((report) => report.isNeeded && report.verdict === wanted);
  const broken = withVerdict('broken');
  switch (verdict) {
    case 'safe':
      return 'safe: the store provides all required guarantees';
    case 'unsafe':
      return `UNSAFE: the store would lose data. Failed checks: ${broken.map(({ title }) => title).join('; ')}. Details: ${broken[0]?.detail}`;
    case 'unknown':
      // Omit the titles of unfinished checks. Each title states a guarantee, so it could be mistaken for a confirmed
      // result.
      return `unknown: ${unfinishedCheck}: ${withVerdict('unknown')[0]?.detail}`;
  }
}

async function reportOn({ id, title, isNeeded, run }: GuaranteeCheck, bench: Bench): Promise<GuaranteeReport> {
  try {
    const { isPassed, detail } = await run(bench);
    return { id, title, isNeeded, verdict: isPassed ? 'kept' : 'broken', detail };
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    return { id, title, isNeeded, verdict: isViolation(error, isNeeded) ? 'broken' : 'unknown', detail: error.message };
  }
}

/**
 * Only an unimplemented call, or wrong or truncated data, proves a store unsafe. A safe store may also reject requests,
 * for example while its encryption key is disabled. Such a rejection does show that an optional feature is unusable.
 */
function isViolation({ kind }: ObjectStoreError, isNeeded: boolean): boolean {
  return kind === 'unsupported' || kind === 'corrupt' || (kind === 'invalid' && !isNeeded);
}

function overall(reports: readonly GuaranteeReport[]): StoreReport['verdict'] {
  const needed = reports.filter((report) => report.isNeeded).map((report) => report.verdict);
  if (needed.includes('broken')) return 'unsafe';
  return needed.includes('unknown') ? 'unknown' : 'safe';
}

async function tryCleanUp(bench: Bench): Promise<string | undefined> {
  try {
    await bench.cleanUp();
    return undefined;
  } catch (error) {
    if (!(error instanceof ObjectStoreError)) throw error;
    return error.message;
  }
}
