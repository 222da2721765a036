// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';

/** A range of bytes of a node's copy of a chunk. `name` is the name of its object. */
export interface ChunkCopyRange {
  readonly name: string;
  readonly offset: number;
  readonly length: number;
}

/** Exactly the range; `late` after the timeout; undefined when the node has no such copy, or cannot be asked. */
export type CopyAnswer = Uint8Array | 'late' | undefined;

/** Reads copies of chunks on other nodes. */
export interface ChunkPeers {
  /** Returns whether a node is in another region. */
  isRemote?(node: NodeId): boolean;
  /** Never rejects. */
  read(node: NodeId, range: ChunkCopyRange, timeoutMs: number): Promise<CopyAnswer>;
}

/** Reads copies of chunks on this node, for other nodes. */
export interface ChunkCopies {
  /** Resolves with undefined when there is no such copy, or it cannot be read. */
  read(name: string, offset: number, length: number): Promise<Uint8Array | undefined>;
}

/** For nodes without an object store. */
export const noChunkCopies: ChunkCopies = { read: async () => undefined };
