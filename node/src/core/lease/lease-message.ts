// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';

interface BetweenReplicas {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  /** The Raft term of the sender. */
  readonly term: number;
}

interface ToLeader extends BetweenReplicas {
  /** True while gateway leases that the sender granted as a leader may be active. */
  readonly hasGateways?: boolean;
}

/** Asks the leader to grant or renew a lease. */
export interface LeaseRequest extends ToLeader {
  readonly kind: 'ask';
  /**
   * The request number, which the sender later uses to look up the time at which it sent the request. The value 0 asks
   * only for the released index, and not for a lease.
   */
  readonly ask: number;
  /** The latest round number received from this leader, or 0 if none has been received yet. */
  readonly round: number;
}

/** The leader's response to a `LeaseRequest`. */
export interface LeaseGrant extends BetweenReplicas {
  readonly kind: 'grant';
  readonly ask: number;
  /**
   * The round number, which identifies this response. When a later request echoes the number, the leader uses it to
   * look up the time at which the response was sent.
   */
  readonly round: number;
  /** The lease duration, measured from when the request was sent; 0 if no lease is granted. */
  readonly durationMs: number;
  /**
   * The leader's last log index. The lease becomes active once the requester has applied the log up to this index, and
   * knows that the leader has released the changes up to this index (made them visible).
   */
  readonly lastIndex: number;
  readonly released: number;
}

/** Notifies a replica that the leader has released changes. */
export interface ReleasedNotice extends BetweenReplicas {
  readonly kind: 'released';
  readonly released: number;
}

/**
 * Sent by a replica that is shutting down, to give back its lease. `ask` is the number of the request for which the
 * lease was granted.
 */
export interface LeaseReturn extends ToLeader {
  readonly kind: 'return';
  readonly ask: number;
}

/** The messages of the read lease protocol. */
export type LeaseMessage = LeaseRequest | LeaseGrant | ReleasedNotice | LeaseReturn;
