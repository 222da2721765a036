// SPDX-License-Identifier: Apache-2.0
import { zlibChunkCodec } from '../../src/adapters/system/zlib-chunk-codec.ts';
import type { ChunkCodec } from '../../src/core/chunk/format/chunk-codec.ts';

/** The simulator uses the production compression and digests, because they are deterministic. */
export const simCodec: ChunkCodec = zlibChunkCodec;
