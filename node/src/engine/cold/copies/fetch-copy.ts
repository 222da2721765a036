// SPDX-License-Identifier: Apache-2.0
import { readExactly } from '../../../core/chunk/chunk-source.ts';
import type { ChunkSource } from '../../../core/chunk/chunk-source.ts';
import { ChunkCorruptError } from '../../../core/chunk/format/chunk-corrupt-error.ts';
import type { HeldObject } from '../../../core/lifecycle/plan-holdings.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import { ChunkDiskFullError } from '../../../ports/chunk-files.ts';
import type { ChunkFileWriter } from '../../../ports/chunk-files.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { checkObjectBytes, passes } from '../object-store/verify-object.ts';
import { remoteSource } from './nearest-source.ts';

const pieceBytes = 1024 * 1024;

/**
 * Downloads a chunk from another holder, or else from the object store. The copy is used and reported only after its
 * checksums, which cover every byte, have been verified. Its rows were verified when the chunk was created, and decoding
 * them again would make a repair many times slower.
 *
 * The download is skipped if the chunk does not fit, and abandoned if the disk fills up. If a generation needs this
 * copy in order to retire, the download may use the reserved disk space, because retiring the generation frees space.
 * @returns `damaged` if no source had an intact copy
 */
export async function fetchChunk(context: ChunkContext, held: HeldObject): Promise<'copied' | 'damaged' | 'skipped'> {
  const { object, holders, freesRows = false } = held;
  try {
    const availableBytes = context.files.availableBytes();
    if (!freesRows && object.sizeBytes > availableBytes)
      throw new ChunkDiskFullError(
        `it needs ${object.sizeBytes} bytes, but only ${availableBytes} are available on disk`,
      );
    // A holder's copy may be silently damaged, so fall back to the object store, whose object was verified after its
    // upload.
    const isCopied =
      (await tryFetch(context, { object, holders })) || (await tryFetch(context, { object, holders: [] }));
    if (isCopied) context.copied(object.name);
    return isCopied ? 'copied' : 'damaged';
  } catch (error) {
    if (!(error instanceof ChunkDiskFullError)) throw error;
    context.observer.count('diskFull');
    context.observer.failed(`copying ${object.name}`, error);
    return 'skipped';
  }
}

async function tryFetch(context: ChunkContext, chunk: HeldObject): Promise<boolean> {
  const { object } = chunk;
  const file = await context.files.create(object.name);
  try {
    await copy(context, chunk, file);
    const isValid = await isIntact(context, object, file);
    await (isValid ? file.finish() : file.abort());
    context.observer.count(isValid ? 'fetched' : 'corrupt', object.sizeBytes);
    return isValid;
  } catch (error) {
    await file.abort();
    throw error;
  }
}

async function copy(context: ChunkContext, chunk: HeldObject, file: ChunkFileWriter): Promise<void> {
  const { sizeBytes } = chunk.object;
  const source = remoteSource(context, chunk);
  for (let offset = 0; offset < sizeBytes; offset += pieceBytes) {
    const length = Math.min(pieceBytes, sizeBytes - offset);
    await context.pace(length);
    await file.append(await readExactly(source, offset, length));
  }
}

async function isIntact(context: ChunkContext, object: ChunkObject, file: ChunkFileWriter): Promise<boolean> {
  const source: ChunkSource = {
    read: async (offset, length) => {
      const bytes = await file.read(offset, length);
      if (bytes === undefined) throw new ChunkCorruptError(`the copy of ${object.name} cannot be read`);
      return bytes;
    },
  };
  return passes(checkObjectBytes(context, object, source));
}
