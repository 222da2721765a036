// SPDX-License-Identifier: Apache-2.0
import { readExactly } from '../../../core/chunk/chunk-source.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import type { BackupStore } from '../backup/documents.ts';
import { ObjectSink } from '../object-store/object-sink.ts';
import { isDamage, objectSource } from '../object-store/object-source.ts';
import { verifyObject } from '../object-store/verify-object.ts';
import { RebuildError } from './rebuild-context.ts';
import type { RebuildContext } from './rebuild-context.ts';

/** Chunks that are copied at the same time. Each needs memory for two parts. */
const parallelCopies = 4;
const pieceBytes = 4 * 1024 * 1024;
const headTimeoutMs = 30_000;

export interface ChunkCopy {
  readonly object: ChunkObject;
  /** Name of the copy. The same as that of the object when no copy is made. */
  readonly to: string;
}

/**
 * Copies the chunks of the old cluster for a rebuild, and checks every row of the copies. Copies of an earlier attempt
 * are only checked.
 * @returns the names of missing or damaged objects, with the reasons.
 */
export async function copyChunks(
  context: RebuildContext,
  copies: readonly ChunkCopy[],
): Promise<ReadonlyMap<string, string>> {
  const damaged = new Map<string, string>();
  const waiting = copies.values();
  let done = 0;
  const worker = async (): Promise<void> => {
    for (const copy of waiting) {
      const problem = await copyOne(context, copy);
      if (problem !== undefined) damaged.set(copy.object.name, problem);
      done++;
      context.onProgress('chunks checked', done, copies.length);
    }
  };
  await Promise.all(Array.from({ length: Math.min(parallelCopies, copies.length) }, worker));
  return damaged;
}

/** Returns what is wrong with the object. @throws RebuildError when only its copy is damaged, which is no reason to lose it */
async function copyOne(context: RebuildContext, { object, to }: ChunkCopy): Promise<string | undefined> {
  const problem = await damageIn(async () => {
    if (to !== object.name) await copyBytes(context, object, to);
    await verify(context, context.to, { ...object, name: to });
  });
  if (problem === undefined || to === object.name) return problem;
  const ofSource = await damageIn(async () => verify(context, context.from, object));
  if (ofSource !== undefined) return ofSource;
  throw new RebuildError(`${object.name} is intact, but its copy is corrupt (${problem}): delete ${to} and try again`);
}

async function damageIn(work: () => Promise<void>): Promise<string | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (isDamage(error)) return error.message;
    throw error;
  }
}

async function verify({ yieldThread }: RebuildContext, store: BackupStore, object: ChunkObject): Promise<void> {
  const paceless = { codec: store.codec, yieldThread, pace: async () => {} };
  await verifyObject(paceless, object, objectSource(store.objects, object.name, object.sizeBytes));
}

async function copyBytes({ from, to, yieldThread }: RebuildContext, object: ChunkObject, name: string): Promise<void> {
  const there = await to.objects.head(name, { timeoutMs: headTimeoutMs });
  if (there?.size === object.sizeBytes) return;
  const source = objectSource(from.objects, object.name, object.sizeBytes);
  const sink = new ObjectSink(to.objects, name, (bytes) => to.codec.crc32(bytes));
  try {
    for (let offset = 0; offset < object.sizeBytes; offset += pieceBytes) {
      sink.push(await readExactly(source, offset, Math.min(pieceBytes, object.sizeBytes - offset)));
      await sink.flush();
      await yieldThread();
    }
    await sink.finish();
  } catch (error) {
    await sink.abort().catch(() => undefined);
    throw error;
  }
}
