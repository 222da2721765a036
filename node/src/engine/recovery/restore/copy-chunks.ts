// SPDX-License-Identifier: Apache-2.0
import type { ClusterId } from '@shortlink/common/ids.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import type { StoredCluster } from '../../../core/backup/restore/stored-state.ts';
import { nameInCluster } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { copyObject, uploadObject } from '../../cold/object-store/copy-object.ts';
import type { Pacing } from '../../cold/object-store/paced-source.ts';
import { damageIn, damageOfBytes } from '../backup/damage.ts';
import { irreparableDamage, isReplaced, sourceOf } from './intact-copies.ts';
import type { RestoreContext } from './restore-context.ts';

/** The number of chunks copied concurrently. Each needs memory for two upload parts. */
const parallelCopies = 4;
const deleteTimeoutMs = 20_000;

/** Returns the problem with a chunk that is lost. */
type ChunkStep = (context: RestoreContext & Pacing, object: ChunkObject) => Promise<string | undefined>;

/** Like `copyChunks`, but only reads the source. */
export async function verifyChunks(
  context: RestoreContext,
  stored: StoredCluster,
  skipDamaged: boolean,
): Promise<ReadonlyMap<string, string>> {
  return eachChunk(context, stored, { reads: 1, skipDamaged }, verifyOne);
}

/**
 * Copies the old cluster's chunks to the prefix of `copyTo`, and verifies every byte of the copies. Copies left by an
 * earlier attempt are only verified. If `copyTo` is undefined, the chunks are verified and repaired in place.
 * @returns the names of the skipped chunks, with the reasons.
 * @throws RestoreError if chunks are damaged and `skipDamaged` is not set.
 */
export async function copyChunks(
  context: RestoreContext,
  stored: StoredCluster,
  { copyTo, skipDamaged }: { readonly copyTo: ClusterId | undefined; readonly skipDamaged: boolean },
): Promise<ReadonlyMap<string, string>> {
  // Each object is read once to verify it, and once more if it is copied.
  return eachChunk(context, stored, { reads: copyTo === undefined ? 1 : 2, skipDamaged }, async (paced, object) =>
    copyOne(paced, object, copyTo === undefined ? object.name : nameInCluster(object.name, copyTo)),
  );
}

async function eachChunk(
  context: RestoreContext,
  { shards }: StoredCluster,
  { reads, skipDamaged }: { readonly reads: number; readonly skipDamaged: boolean },
  step: ChunkStep,
): Promise<ReadonlyMap<string, string>> {
  const objects = shards.flatMap(({ manifest }) => manifest?.chunks.map(({ object }) => object) ?? []);
  const total = objects.reduce((sum, { sizeBytes }) => sum + sizeBytes * reads, 0);
  let done = 0;
  const pace = async (bytes: number): Promise<void> => {
    done = Math.min(total, done + bytes);
    context.onProgress('chunk bytes read', done, total);
  };
  const damaged = new Map<string, string>();
  const waiting = objects.values();
  const worker = async (): Promise<void> => {
    for (const object of waiting) {
      const problem = await step({ ...context, pace }, object);
      if (problem !== undefined) damaged.set(object.name, problem);
    }
  };
  await Promise.all(Array.from({ length: Math.min(parallelCopies, objects.length) }, worker));
  if (damaged.size === 0 || skipDamaged) return damaged;
  const list = [...damaged].map(([name, problem]) => `\n${name}: ${problem}`).join('');
  throw new RestoreError(
    (names) =>
      `${damaged.size} of ${objects.length} chunks are missing or corrupt; restore them from a copy of the bucket, ` +
      `or pass ${names.skipDamaged}, which loses their links and may allow deleted codes to be reused${list}`,
  );
}

async function verifyOne(context: RestoreContext & Pacing, object: ChunkObject): Promise<string | undefined> {
  return (await irreparableDamage({ ...context, ...context.from }, object))?.message;
}

/** @throws RestoreError if only the copy is damaged, because an intact chunk must not be skipped. */
async function copyOne(context: RestoreContext & Pacing, object: ChunkObject, to: string): Promise<string | undefined> {
  const wasReplaced = isReplaced(context.from, object);
  const copying = await damageIn(async () => {
    if (wasReplaced) {
      await context.to.objects.delete(to, { timeoutMs: deleteTimeoutMs });
      await uploadObject(context, sourceOf(context.from, object), { ...object, name: to });
    } else if (to !== object.name) await copyObject(context, object, to);
  });
  const problem = copying ?? (await damageOfBytes({ ...context, ...context.to }, { ...object, name: to }));
  if (problem === undefined) return undefined;
  const ofSource = await verifyOne(context, object);
  if (ofSource !== undefined) return ofSource;
  if (!wasReplaced && isReplaced(context.from, object)) return copyOne(context, object, to);
  const advice = to === object.name ? 'try again' : `delete ${to} and try again`;
  throw new RestoreError(`${object.name} is intact, but its copy is corrupt (${problem.message}): ${advice}`);
}
