// SPDX-License-Identifier: Apache-2.0
// Compresses zstd frames. `zstdCompressSync` indexes the dictionary again in every call, which takes many times longer
// than compressing a small block. A stream indexes it once and then writes any number of identical frames, but Node.js
// has no public method to call a stream synchronously. This module therefore calls the stream's native handle, as
// `zstdCompressSync` does, and falls back to that function if a release of Node.js lacks the handle.
import { constants, createZstdCompress, zstdCompressSync } from 'node:zlib';
import type { ZstdOptions } from 'node:zlib';
import { assert } from '@shortlink/common/assert.ts';
import { newBytes } from '@shortlink/common/bytes.ts';
import type { CompressOptions } from '../../core/chunk/format/chunk-codec.ts';
import type { NativeStream } from './zstd-stream.ts';

/** The stream for the most recent dictionary. */
let latest: (CompressOptions & { readonly stream: NativeStream }) | undefined;

/** A dictionary must not be modified after its first use. */
export function zstdCompress(bytes: Uint8Array, { level, dictionary }: CompressOptions): Uint8Array {
  if (dictionary === undefined) return zstdCompressSync(bytes, optionsOf(level));
  if (latest?.dictionary !== dictionary || latest.level !== level) {
    latest?.stream.destroy();
    latest = { level, dictionary, stream: createZstdCompress({ ...optionsOf(level), dictionary }) };
  }
  const { _handle: handle, _writeState: state } = latest.stream;
  if (handle?.writeSync === undefined || state === undefined)
    return zstdCompressSync(bytes, { ...optionsOf(level), dictionary });
  // This exceeds ZSTD_COMPRESSBOUND, so one write completes the frame.
  const output = newBytes(bytes.length + (bytes.length >>> 8) + 128);
  handle.writeSync(constants.ZSTD_e_end, bytes, 0, bytes.length, output, 0, output.length);
  const [unused = 0, unread] = state;
  assert(latest.stream.errored === null && unused > 0 && unread === 0, 'zstd did not complete a frame');
  return output.subarray(0, output.length - unused);
}

function optionsOf(level: number): ZstdOptions {
  return { params: { [constants.ZSTD_c_compressionLevel]: level, [constants.ZSTD_c_checksumFlag]: 0 } };
}
