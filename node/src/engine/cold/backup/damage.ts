// SPDX-License-Identifier: Apache-2.0
// Tells a damaged or missing object of a backup from an object store that fails.
import { describeCheckpointRow } from '../../../core/backup/describe-checkpoint-row.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { isDamage, objectSource } from '../object-store/object-source.ts';
import type { Pacing } from '../object-store/paced-source.ts';
import { verifyObject } from '../object-store/verify-object.ts';
import type { BackupStore } from './documents.ts';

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
    if (isDamage(error)) return error;
    throw error;
  }
}
