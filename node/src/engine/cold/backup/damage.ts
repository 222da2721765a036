// SPDX-License-Identifier: Apache-2.0
// Tells a damaged or missing object of a backup from an object store that fails.
import { describeCheckpointRow } from '../../../core/backup/describe-checkpoint-row.ts';
import { ChunkCorruptError } from '../../../core/chunk/format/chunk-corrupt-error.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { ObjectMissingError, objectSource } from '../object-store/object-source.ts';
import type { Pacing } from '../object-store/paced-source.ts';
import { verifyObject } from '../object-store/verify-object.ts';
import type { BackupStore } from './documents.ts';

const headTimeoutMs = 30_000;

/**
 * Reads and checks every row of a part of a checkpoint. Undefined when it is undamaged.
 * @throws ObjectStoreError
 */
export async function damageOfPart(context: BackupStore & Pacing, object: ChunkObject): Promise<Error | undefined> {
  try {
    const source = objectSource(context.objects, object.name, object.sizeBytes);
    await verifyObject(context, object, source, describeCheckpointRow);
    return undefined;
  } catch (error) {
    return asDamage(context, object, error);
  }
}

/** Returns the error of a read if it says that the object is damaged or missing, and throws it otherwise. */
export async function asDamage({ objects }: BackupStore, object: ChunkObject, error: unknown): Promise<Error> {
  if (error instanceof ChunkCorruptError || error instanceof ObjectMissingError) return error;
  // An object that ends early fails like bytes that were damaged on their way.
  if (error instanceof ObjectStoreError && error.kind === 'corrupt') {
    const head = await objects.head(object.name, { timeoutMs: headTimeoutMs });
    if (head !== undefined && head.size < object.sizeBytes)
      return new ChunkCorruptError(`${object.name} has ${head.size} of its ${object.sizeBytes} bytes`);
  }
  throw error;
}
