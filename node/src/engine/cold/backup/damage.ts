// SPDX-License-Identifier: Apache-2.0
// Tells a damaged or missing object of a backup from an object store that fails.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { describeCheckpointRow } from '../../../core/backup/describe-checkpoint-row.ts';
import type { BackupDocument } from '../../../core/backup/manifests.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { ObjectMissingError, isDamage, objectSource } from '../object-store/object-source.ts';
import type { Pacing } from '../object-store/paced-source.ts';
import { verifyObject } from '../object-store/verify-object.ts';
import { getDocument } from './documents.ts';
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

/**
 * Reads a document. Returns what is wrong with it instead when it is damaged or missing.
 * @throws ObjectStoreError
 */
export async function documentOrDamage<K extends BackupDocument['kind']>(
  store: BackupStore,
  expected: { readonly kind: K; readonly clusterId: ClusterId; readonly name: string },
): Promise<Extract<BackupDocument, { readonly kind: K }> | Error> {
  try {
    const document = await getDocument(store, expected);
    return document ?? new ObjectMissingError(`${expected.name} is not in the object store`);
  } catch (error) {
    if (error instanceof DecodeError) return error;
    throw error;
  }
}
