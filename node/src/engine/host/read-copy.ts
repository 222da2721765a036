// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ChunkCopies, ChunkCopyRange } from '../../ports/chunk-peers.ts';
import { decodeChunkCopyRange } from '../wire/chunk-copy-range-codec.ts';
import { errorPayload } from '../wire/respond.ts';
import type { Respond } from '../wire/respond.ts';

/** Serves a range of a local chunk copy to another node. */
export function readCopy(copies: ChunkCopies, payload: Uint8Array, respond: Respond): void {
  const range = rangeOf(payload);
  if (range === undefined) return respond('refused', errorPayload('malformed chunk copy request'));
  const { name, offset, length } = range;
  void copies.read(name, offset, length).then((bytes) => {
    if (bytes === undefined) respond('unavailable', errorPayload(`this node has no copy of ${name}`));
    else respond('ok', bytes);
  });
}

function rangeOf(payload: Uint8Array): ChunkCopyRange | undefined {
  try {
    return decodeChunkCopyRange(payload);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
