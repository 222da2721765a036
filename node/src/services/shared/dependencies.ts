// SPDX-License-Identifier: Apache-2.0
// Declares what services need, such as shards and a clock, and the options of their calls.
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Random } from '../../ports/random.ts';
import type { Scrypt } from '../../ports/scrypt.ts';
import type { CallOptions, ReadOptions, Shards } from '../../ports/shards.ts';

export type Sha256 = (bytes: Uint8Array) => Uint8Array;

/** Everything that a service may use beside its arguments. */
export interface ServiceDependencies {
  readonly shards: Shards;
  readonly clock: Clock;
  readonly random: Random;
  readonly sha256: Sha256;
  /** Needed only to set the password of a link. */
  readonly scrypt?: Scrypt | undefined;
  /** The region of this node; undefined for the first home. */
  readonly region?: string | undefined;
  /** What one stream may hold; undefined: as much as it likes. */
  readonly streamMaxBytes?: number | undefined;
}

/** The client that asks for a write. */
export interface Caller {
  /** Of its token; the log keeps it. */
  readonly name: string;
  /** Its idempotency keys meet only those of the same space; undefined: the one that all tokens of a scope share. */
  readonly keySpace?: string | undefined;
  /** Set if the client may access only the links of this creator. */
  readonly owner?: string | undefined;
  /** The creator of new links that name none. */
  readonly creatorId?: string | undefined;
  /** Set if the request waits for more than a quorum. Every write adds its shard. */
  readonly writtenShards?: Set<ShardId> | undefined;
}

export interface WriteOptions extends CallOptions {
  /** Undefined: no client asks. */
  readonly actor?: Caller | undefined;
}

export interface MutationOptions extends WriteOptions {
  /** The client's key; undefined: the service makes one, so that retries within this call are safe. */
  readonly idempotencyKey?: string | undefined;
  /** The routing hint of a create. It is part of the request's identity, so retries must repeat it. */
  readonly near?: string | undefined;
}

export type QueryOptions = ReadOptions;
