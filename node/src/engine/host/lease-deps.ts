// SPDX-License-Identifier: Apache-2.0
import type { ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import type { LeaseMessage } from '../../core/lease/lease-message.ts';
import type { RawNode } from '../../core/raft/raw-node.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LeaseBoard } from '../contract/lease-board.ts';
import type { LinkVersions } from '../contract/link-versions.ts';
import type { Machine } from '../machines/machine.ts';
import type { GroupLog } from '../storage/group-log.ts';

/** The replica that the leases belong to. */
export interface LeasedReplica {
  readonly shard: ShardId;
  readonly replicaId: ReplicaId;
  readonly raw: Pick<RawNode, 'basicStatus' | 'members' | 'ackedIndex' | 'quorumValue' | 'termAt' | 'isReconfiguring'>;
  readonly log: Pick<GroupLog, 'hardState'>;
  readonly machine: Machine;
  readonly healthy: boolean;
}

/** Dependencies shared by all replicas on a node. */
export interface LeaseDeps {
  readonly clock: Clock;
  readonly linkVersions: LinkVersions;
  readonly leaseBoard: LeaseBoard;
  /** False if this node neither requests nor grants leases. It still honours other nodes' leases. */
  readonly hasLeases: boolean;
  /** The clock that reads use for expiry; 0 while it is not trusted. */
  readonly readNowMs: () => number;
  /** Returns whether two replicas of a shard are in different regions. */
  readonly areCrossRegion: (shard: ShardId, one: ReplicaId, other: ReplicaId) => boolean;
  readonly sendLease: (shard: ShardId, message: LeaseMessage) => void;
}
