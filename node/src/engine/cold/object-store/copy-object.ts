// SPDX-License-Identifier: Apache-2.0
import { readExactly } from '../../../core/chunk/chunk-source.ts';
import type { ChunkSource } from '../../../core/chunk/chunk-source.ts';
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';
import { ObjectSink } from './object-sink.ts';
import { objectSource } from './object-source.ts';
import type { Pacing } from './paced-source.ts';

const pieceBytes = 4 * 1024 * 1024;
const headTimeoutMs = 30_000;

interface Copying extends Pacing {
  readonly from: { readonly objects: ObjectStore };
  readonly to: { readonly objects: ObjectStore; readonly codec: ChunkCodec };
}

/**
 * Copies an object in pieces, unless the target already has one with the same name and size. It does not verify the
 * copy.
 * @throws ObjectMissingError, ChunkCorruptError, ObjectStoreError
 */
export async function copyObject(copying: Copying, object: ChunkObject, name: string): Promise<void> {
  const { from, to } = copying;
  const existing = await to.objects.head(name, { timeoutMs: headTimeoutMs });
  if (existing?.size === object.sizeBytes) return;
  await uploadObject(copying, objectSource(from.objects, object.name, object.sizeBytes), { ...object, name });
}

/** Creates an object from the bytes of `source`. It throws like `copyObject`. */
export async function uploadObject(
  { to, pace, yieldThread }: Omit<Copying, 'from'>,
  source: ChunkSource,
  object: ChunkObject,
): Promise<void> {
  const sink = new ObjectSink(to.objects, object.name, (bytes) => to.codec.crc32(bytes));
  try {
    for (let offset = 0; offset < object.sizeBytes; offset += pieceBytes) {
      const piece = await readExactly(source, offset, Math.min(pieceBytes, object.sizeBytes - offset));
      sink.push(piece);
      await sink.flush();
      await pace(piece.length);
      await yieldThread();
    }
    await sink.finish();
  } catch (error) {
    await sink.abort().catch(() => undefined);
    throw error;
  }
}
