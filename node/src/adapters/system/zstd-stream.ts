// SPDX-License-Identifier: Apache-2.0
import type { Transform } from 'node:stream';

type Span = [bytes: Uint8Array, offset: number, length: number];

/** The internals of a zstd stream through which Node.js calls it synchronously. A release of Node.js may lack them. */
export interface NativeStream extends Transform {
  /** Null once the stream has been destroyed. */
  readonly _handle?: { writeSync?(...args: [flush: number, ...input: Span, ...output: Span]): void } | null;
  /** The number of unused output bytes and of unread input bytes after a write. */
  readonly _writeState?: Uint32Array;
}
