// SPDX-License-Identifier: Apache-2.0
// The dependencies of services, such as shards and a clock, and their common call options.
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Random } from '../../ports/random.ts';
import type { Scrypt } from '../../ports/scrypt.ts';
import type { CallOptions, ReadOptions, Shards } from '../../ports/shards.ts';
import type { Blocklist } from '../links/blocklist/blocklist.ts';

export type Sha256 = (bytes: Uint8Array) => Uint8Array;

/** Everything that a service may use besides its arguments. */
export interface ServiceDependencies {
  readonly shards: Shards;
  readonly clock: Clock;
  readonly random: Random;
  readonly sha256: Sha256;
  /** Needed only to set the password of a link. */
  readonly scrypt?: Scrypt | undefined;
  /** This node's region. Undefined stands for the first home region. */
  readonly region?: string | undefined;
  /** The maximum size of one stream. Undefined means no limit. */
  readonly streamMaxBytes?: number | undefined;
  /** Set if the Kubernetes operator runs this node. Returns the words in `node.declaredFile`. */
  readonly declared?: (() => readonly string[]) | undefined;
  /** Undefined unless `links.blocklistFile` is set. */
  readonly blocklist?: Blocklist | undefined;
}

/** Decides which people a client can name as an owner. */
export interface Viewer {
  /** Whether the caller may list people. */
  readonly seesPeople: boolean;
  /** Whether the caller may read all links, and so name any enabled person by address. Others can name only themselves. */
  readonly seesColleagues?: boolean;
  /** Set unless the caller is a person or has an admin token. */
  readonly isProgram?: boolean;
  readonly userId?: string | undefined;
}

/** The client that requests a write. */
export interface Caller {
  /** The name of the client's token, which is recorded in the log. */
  readonly name: string;
  /** Identifies the key, token or session in the audit log. */
  readonly credential?: string | undefined;
  /**
   * The namespace of the client's idempotency keys. If undefined, the client uses the namespace that all scope-based
   * tokens share.
   */
  readonly keySpace?: string | undefined;
  /** Set if the client may access only the links of this creator. */
  readonly owner?: string | undefined;
  /** Set if the client may change only the links of this creator. If `owner` is set, the two are equal. */
  readonly writeOwner?: string | undefined;
  /** The default creator ID for the client's new links. */
  readonly creatorId?: string | undefined;
  /** Set if the client acts for a team: its own creator ID. */
  readonly memberId?: string | undefined;
  /** The creator ID of the selected team. */
  readonly selectedOwner?: string | undefined;
  /** Set for a signed token: the creator ID of the credential that requested it. */
  readonly issuerCreatorId?: string | undefined;
  /** The creator ID of the person behind the credential, even if it is bound to a team. */
  readonly personCreatorId?: string | undefined;
  readonly isAdmin?: boolean | undefined;
  /** Set if the client uses the key or static token of an application directly, and acts as that application. */
  readonly isApplication?: boolean | undefined;
  /** Set for the calls of the Kubernetes operator. */
  readonly isOperator?: boolean | undefined;
  /** Set if the client may read all links. The grants of other clients name exact creator IDs. */
  readonly viewer?: Viewer | undefined;
  /** Set if the request waits for more replicas than a quorum. Each write adds its shard to this set. */
  readonly writtenShards?: Set<ShardId> | undefined;
  /** Collects the warnings of a unary gRPC call. */
  readonly warnings?: string[] | undefined;
  /** Set by `trackingWrites`. */
  readonly writes?: RequestWrites | undefined;
}

export interface RequestWrites {
  /** The number of writes that are in flight or may have been applied. */
  count: number;
  /** The request has been reported as not applied, so steps that are still running must not write. */
  isRejected: boolean;
}

export interface WriteOptions extends CallOptions {
  /** Undefined for internal writes. */
  readonly actor?: Caller | undefined;
}

export interface MutationOptions extends WriteOptions {
  /**
   * The client's idempotency key. If undefined, the service generates one, so that retries within this call are safe.
   */
  readonly idempotencyKey?: string | undefined;
  /** The routing hint of a create. It is part of the request's identity, so retries must repeat it. */
  readonly near?: string | undefined;
}

export type QueryOptions = ReadOptions;

/** Returns the options of a linearizable read with the same deadline. */
export function linearizable({ deadlineMs }: CallOptions): QueryOptions {
  return { deadlineMs, consistency: 'linearizable' };
}

/** The options of a read of unbounded length. Each page has its own deadline. */
export interface PagedOptions extends Omit<QueryOptions, 'deadlineMs'> {
  readonly pageTimeoutMs: number;
}
