// SPDX-License-Identifier: Apache-2.0
// Decompresses zstd frames. `zstdDecompressSync` creates a context and copies the dictionary in every call, which takes
// longer than decompressing a small block. This module keeps a stream for each recent dictionary, and calls its native
// handle as zstd-compress.ts does. After any unexpected result it discards the stream, and lets that function decide.
import { constants, createZstdDecompress, zstdDecompressSync } from 'node:zlib';
import type { NativeStream } from './zstd-stream.ts';

/**
 * Limits the zstd window to 8 MiB, because no chunk block is larger. Frames with a larger window are rejected before
 * memory is allocated.
 */
const params = { [constants.ZSTD_d_windowLogMax]: 23 };
/** The limit for each thread. A stream takes about 200 KB with its copy of the dictionary. */
const streamsMax = 32;
/** Replacing a stream costs more than a call without one, so at the limit only one in this many misses does it. */
const missesPerReplacement = 16;

/** The references are weak, so that a stream is freed together with its chunk's dictionary. */
const streams = new WeakMap<Uint8Array, NativeStream>();
const oldestFirst: WeakRef<NativeStream>[] = [];
let misses = 0;

/**
 * A dictionary must not be modified after its first use. The result may be a view of `scratch`.
 * @throws Error if the frame is invalid, or holds more than `rawLength` bytes.
 */
export function zstdDecompress(
  bytes: Uint8Array,
  rawLength: number,
  dictionary: Uint8Array | undefined,
  scratch?: Uint8Array,
): Uint8Array {
  const stream = dictionary && streamOf(dictionary);
  const raw = stream && decompressWith(stream, bytes, rawLength, scratch);
  if (raw !== undefined) return raw;
  const output = zstdDecompressSync(bytes, {
    params,
    maxOutputLength: Math.max(1, rawLength),
    chunkSize: Math.max(constants.Z_MIN_CHUNK, rawLength),
    ...(dictionary && { dictionary }),
  });
  return new Uint8Array(output.buffer, output.byteOffset, output.length);
}

function decompressWith(
  stream: NativeStream,
  bytes: Uint8Array,
  rawLength: number,
  scratch: Uint8Array | undefined,
): Uint8Array | undefined {
  const { _handle: handle, _writeState: state } = stream;
  if (handle?.writeSync === undefined || state === undefined) return undefined;
  // The spare byte reveals a frame that is too long.
  const output = scratch !== undefined && scratch.length > rawLength ? scratch : Buffer.allocUnsafeSlow(rawLength + 1);
  handle.writeSync(constants.ZSTD_e_end, bytes, 0, bytes.length, output, 0, rawLength + 1);
  if (!stream.destroyed && state[0] === 1 && state[1] === 0)
    return new Uint8Array(output.buffer, output.byteOffset, rawLength);
  stream.destroy();
  return undefined;
}

function streamOf(dictionary: Uint8Array): NativeStream | undefined {
  const known = streams.get(dictionary);
  if (known?.destroyed === false) return known;
  if (oldestFirst.length === streamsMax && ++misses % missesPerReplacement !== 0) return undefined;
  const stream = createZstdDecompress({ params, dictionary, chunkSize: constants.Z_MIN_CHUNK });
  // An error destroys the stream at once, which `decompressWith` checks.
  stream.on('error', () => {});
  streams.set(dictionary, stream);
  oldestFirst.push(new WeakRef(stream));
  if (oldestFirst.length > streamsMax) oldestFirst.shift()?.deref()?.destroy();
  return stream;
}
