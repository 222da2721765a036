// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId } from '@shortlink/common/ids.ts';

interface BetweenReplicas {
  readonly from: ReplicaId;
  readonly to: ReplicaId;
  /** The Raft term of the sender. */
  readonly term: number;
}

/** A replica asks its leader for a lease, or for a longer one. */
export interface LeaseRequest extends BetweenReplicas {
  readonly kind: 'ask';
  /** Chosen by the asker; it remembers when it asked. 0: it wants no lease, and only to know what is released. */
  readonly ask: number;
  /** The newest round of this leader that has arrived here; 0 before the first one. */
  readonly round: number;
}

/** The leader's answer. */
export interface LeaseGrant extends BetweenReplicas {
  readonly kind: 'grant';
  readonly ask: number;
  /** Numbers the leader's answers; it remembers when it sent each. */
  readonly round: number;
  /** How long the lease lasts, counted from the moment of the ask; 0 when there is none. */
  readonly durationMs: number;
  /** The last index of the leader's log: the lease counts once the asker has applied it and knows it as released. */
  readonly lastIndex: number;
  readonly released: number;
}

/** The leader has released changes. */
export interface ReleasedNotice extends BetweenReplicas {
  readonly kind: 'released';
  readonly released: number;
}

/** A replica that stops gives the lease back that it got for this ask. */
export interface LeaseReturn extends BetweenReplicas {
  readonly kind: 'return';
  readonly ask: number;
}

/** What the replicas of a shard tell each other about read leases. */
export type LeaseMessage = LeaseRequest | LeaseGrant | ReleasedNotice | LeaseReturn;
