// SPDX-License-Identifier: Apache-2.0
import type { ChunkSource } from '../../../core/chunk/chunk-source.ts';
import { ChunkCorruptError } from '../../../core/chunk/format/chunk-corrupt-error.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';

const timeoutMs = 20_000;

/** The object does not exist. Either the chunk set has changed meanwhile, or a chunk is lost. */
export class ObjectMissingError extends Error {
  override readonly name = 'ObjectMissingError';
}

/** Returns whether the error of a read says that the object is damaged or missing, and not that the store fails. */
export function isDamage(error: unknown): error is ChunkCorruptError | ObjectMissingError {
  return error instanceof ChunkCorruptError || error instanceof ObjectMissingError;
}

/**
 * Reads ranges of an object in the object store, and notices when the object is missing or cut off. Reads throw
 * ObjectMissingError, ChunkCorruptError and ObjectStoreError.
 */
export function objectSource(store: ObjectStore, name: string, sizeBytes: number): ChunkSource {
  return {
    read: async (offset, length) => {
      if (offset + length > sizeBytes)
        throw new ChunkCorruptError(`cannot read ${length} bytes at offset ${offset} of ${name}`);
      try {
        const bytes = await store.getRange(name, { offset, length }, { timeoutMs });
        if (bytes === undefined) throw new ObjectMissingError(`${name} is not in the object store`);
        return bytes;
      } catch (error) {
        // An object that ends early fails like bytes that were damaged on their way. Its size tells the two apart.
        if (error instanceof ObjectStoreError && error.kind === 'corrupt') await checkSize(store, name, sizeBytes);
        throw error;
      }
    },
  };
}

async function checkSize(store: ObjectStore, name: string, sizeBytes: number): Promise<void> {
  const head = await store.head(name, { timeoutMs });
  if (head !== undefined && head.size < sizeBytes)
    throw new ChunkCorruptError(`${name} has ${head.size} of its ${sizeBytes} bytes`);
}
