// SPDX-License-Identifier: Apache-2.0
// Distinguishes a damaged or missing backup object from an object store failure.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { BackupObject } from '../../../core/backup/backup-contents.ts';
import { describeCheckpointRow } from '../../../core/backup/describe-checkpoint-row.ts';
import type { BackupDocument, ExpectedDocument } from '../../../core/backup/manifests.ts';
import { describeStateRow } from '../../../core/chunk/rows/describe-state-row.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { getDocument } from '../../cold/object-store/documents.ts';
import type { BackupStore } from '../../cold/object-store/documents.ts';
import { isDamage, ObjectMissingError, objectSource } from '../../cold/object-store/object-source.ts';
import type { Pacing } from '../../cold/object-store/paced-source.ts';
import { checkObjectBytes, verifyObject } from '../../cold/object-store/verify-object.ts';

/** Like `damageOf`, for a checkpoint part. */
export async function verifyPart(context: BackupStore & Pacing, object: ChunkObject): Promise<Error | undefined> {
  return damageOf(context, { kind: 'part', object });
}

/**
 * Verifies every row of a chunk or checkpoint part. Returns the damage as an error, or undefined if the object is
 * intact.
 * @throws ObjectStoreError
 */
export async function damageOf(
  context: BackupStore & Pacing,
  { kind, object }: BackupObject,
): Promise<Error | undefined> {
  const source = objectSource(context.objects, object.name, object.sizeBytes);
  return damageIn(async () =>
    verifyObject(context, object, source, kind === 'part' ? describeCheckpointRow : describeStateRow),
  );
}

/**
 * Verifies the checksums of a chunk or checkpoint part. Returns the damage as an error, or undefined if the object is
 * intact.
 * @throws ObjectStoreError
 */
export async function damageOfBytes(context: BackupStore & Pacing, object: ChunkObject): Promise<Error | undefined> {
  return damageIn(async () =>
    checkObjectBytes(context, object, objectSource(context.objects, object.name, object.sizeBytes)),
  );
}

/**
 * Runs `work`. If `work` throws an error that indicates a damaged or missing object, returns that error. Other errors
 * are rethrown.
 */
export async function damageIn(work: () => Promise<void>): Promise<Error | undefined> {
  try {
    await work();
    return undefined;
  } catch (error) {
    if (isDamage(error)) return error;
    throw error;
  }
}

/** Returns the error if it is a failure of the store. Throws all others. */
export function failureOrThrow(error: unknown): ObjectStoreError {
  if (error instanceof ObjectStoreError) return error;
  throw error;
}

/** Returns the error if the store has rejected a request permanently, as for an archived object. Throws all others. */
export function rejectionOrThrow(error: unknown): ObjectStoreError {
  if (error instanceof ObjectStoreError && !error.retryable) return error;
  throw error;
}

/**
 * Returns a document, or an error if it is damaged or missing.
 * @throws ObjectStoreError
 */
export async function readDocumentOrError<K extends BackupDocument['kind']>(
  store: BackupStore,
  expected: ExpectedDocument<K>,
): Promise<Extract<BackupDocument, { readonly kind: K }> | Error> {
  try {
    const document = await getDocument(store, expected);
    return document ?? new ObjectMissingError(`${expected.name} is not in the object store`);
  } catch (error) {
    if (error instanceof DecodeError) return error;
    throw error;
  }
}
