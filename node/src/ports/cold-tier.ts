// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { TailData } from '../core/chunk/tail/chunk-tail.ts';
import type { HeldObject } from '../core/lifecycle/plan-holdings.ts';
import type { ColdFound, ColdNeed } from '../core/statemachine/reads/base/cold-overlay.ts';

/** A query for rows in one shard's chunks, at a specific version of its chunk set. */
export interface ColdQuery {
  readonly shard: ShardId;
  /** The storage slot of the local replica, whose rows contain the list of chunks. */
  readonly slot: number;
  readonly version: number;
  readonly needs: readonly ColdNeed[];
}

export type ColdResponse =
  /** One result per entry of `needs`, in order. If any lookup fails, the whole response is `unavailable` instead. */
  | { readonly kind: 'found'; readonly found: readonly ColdFound[] }
  /** The chunk set version has changed or the slot no longer exists. Retry the read with a new view. */
  | { readonly kind: 'stale' }
  | { readonly kind: 'unavailable'; readonly message: string };

/** Reads the chunks of this node's replicas from the local disk, another node or the object store. */
export interface ColdTier {
  /** Resolves within `timeoutMs`. Storage and network failures are returned as `unavailable`, not thrown. */
  query(query: ColdQuery, timeoutMs: number): Promise<ColdResponse>;
}

/** A chunk's tail, with its filter and index in shared memory. */
export interface SharedTail {
  readonly data: TailData;
  /** Its only element becomes 1 when the cold thread drops the tail. The data stays valid, but should be released. */
  readonly isRevoked: Int32Array<SharedArrayBuffer>;
}

/** Lets other threads use the filters and indexes that the cold thread has cached. */
export interface TailSharing {
  /** Resolves with undefined if the tail cannot be read or cached. */
  shareTail(chunk: HeldObject): Promise<SharedTail | undefined>;
}

/** For nodes without an object store. */
export const noColdTier: ColdTier = {
  query: async () => ({ kind: 'unavailable', message: 'this node has no object store; set objectStore.url' }),
};
