// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { compareBytes, toHex } from '@shortlink/common/bytes.ts';
import type { ChunkRow } from '../../../core/chunk/format/chunk-row.ts';
import { ContentDigest } from '../../../core/chunk/rows/content-digest.ts';
import type { ChunkObject, DroppedRows, MergeResult } from '../../../core/lifecycle/types.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { isDamage, objectSource } from '../object-store/object-source.ts';
import { verifyObject } from '../object-store/verify-object.ts';
import { MergedRows, MergeStoppedError } from './merged-rows.ts';
import type { MergeSources } from './merged-rows.ts';

/** A description of the problem with a merge, or undefined if the merge is correct. */
export type MergeProblem = string | undefined;

/**
 * Verifies that a merge lost no rows. Each output in the object store must match its record. The inputs are then merged
 * again, which must reproduce both the outputs' rows and the recorded dropped rows.
 * @throws MergeStoppedError, ObjectStoreError, or ChunkCorruptError if an input is damaged. After any of these errors,
 * it is unknown whether the merge is correct.
 */
export async function verifyMerge(
  context: ChunkContext,
  sources: MergeSources,
  { outputs, dropped }: MergeResult,
): Promise<MergeProblem> {
  const objects = outputs.map(({ object }) => object);
  const yieldThread = async (): Promise<void> => {
    await context.yieldThread();
    if (!sources.isWanted()) throw new MergeStoppedError('the merge is no longer active');
  };
  for (const object of objects) {
    const problem = await problemOfObject({ ...context, yieldThread }, object);
    if (problem !== undefined) return problem;
  }
  const rows = new MergedRows(context, sources);
  const expected = new ExpectedRows(context, objects);
  for await (const some of rows.read()) for (const row of some) expected.add(row);
  return expected.finish() ?? problemOfDropped(rows.dropped, dropped);
}

async function problemOfObject(context: ChunkContext, object: ChunkObject): Promise<MergeProblem> {
  try {
    await verifyObject(context, object, objectSource(context.objects, object.name, object.sizeBytes));
    return undefined;
  } catch (error) {
    if (isDamage(error)) return error.message;
    throw error;
  }
}

function problemOfDropped(actual: DroppedRows, expected: DroppedRows): MergeProblem {
  if (actual.rows === expected.rows && actual.checksum === expected.checksum) return undefined;
  return `this node drops ${actual.rows} rows instead of ${expected.rows}`;
}

/** Splits sorted rows at the outputs' boundaries, and compares the digest of each range with its output. */
class ExpectedRows {
  readonly #context: ChunkContext;
  readonly #outputs: readonly ChunkObject[];
  #position = 0;
  #digest: ContentDigest;
  #problem: MergeProblem;

  constructor(context: ChunkContext, outputs: readonly ChunkObject[]) {
    this.#context = context;
    this.#outputs = outputs;
    this.#digest = new ContentDigest(context.codec);
  }

  add(row: ChunkRow): void {
    if (this.#problem !== undefined) return;
    const output = this.#outputs[this.#position];
    if (output === undefined) {
      this.#problem = 'input rows are missing from the outputs';
      return;
    }
    if (compareBytes(row.key, output.lastKey) <= 0) {
      this.#digest.add(row);
      return;
    }
    this.#endOutput();
    this.add(row);
  }

  finish(): MergeProblem {
    while (this.#problem === undefined && this.#position < this.#outputs.length) this.#endOutput();
    return this.#problem;
  }

  #endOutput(): void {
    const { name, contentDigest } = defined(this.#outputs[this.#position], 'output');
    if (toHex(this.#digest.finish()) !== contentDigest)
      this.#problem = `the rows of ${name} differ from those of the inputs`;
    this.#position++;
    this.#digest = new ContentDigest(this.#context.codec);
  }
}
