// SPDX-License-Identifier: Apache-2.0
// Lets a new leader release changes (make them visible) without waiting for the leases granted by earlier leaders to
// expire.
import type { ReplicaId } from '@shortlink/common/ids.ts';
import type { GroupKnowledge } from './lease-grantor.ts';
import { leaseLengthMs } from './lease-times.ts';

/** The replica's view of Raft membership. */
export interface GroupMembers extends Pick<GroupKnowledge, 'ackedIndex'> {
  members(): Iterable<ReplicaId>;
}

/**
 * A new leader does not know which leases earlier leaders granted, but only members and their gateways can hold one. A
 * change is therefore safe to release once every member has acknowledged it and has no gateways left, provided that no
 * member left recently.
 */
export class EarlierLeases {
  readonly #group: GroupMembers;
  #members: ReadonlySet<ReplicaId> = new Set();
  /** Former members may hold a lease until this time. */
  #leftUntilMs: number;
  /** Members that reported, in this leader's term, that they hold no lease. */
  readonly #leaseFreeMembers = new Set<ReplicaId>();
  /** Members that reported, in this leader's term, that all gateway leases from their own terms have ended. */
  readonly #gatewayFreeMembers = new Set<ReplicaId>();

  /**
   * @param nowMs the time at which this replica started. The replica cannot know which members left the group before
   * then, so it assumes that a former member may still hold a lease.
   */
  constructor(group: GroupMembers, nowMs: number) {
    this.#group = group;
    this.#leftUntilMs = nowMs + leaseLengthMs;
    this.#members = new Set(group.members());
  }

  /** Call when the group's configuration changes. */
  reconfigured(nowMs: number): void {
    const members = new Set(this.#group.members());
    if ([...this.#members].some((member) => !members.has(member))) this.#leftUntilMs = nowMs + leaseLengthMs;
    this.#members = members;
  }

  /**
   * Call when a snapshot replaces the group's configuration. A snapshot may skip intermediate configurations, so a
   * member may have joined and left without this replica noticing.
   */
  replaced(nowMs: number): void {
    this.#members = new Set(this.#group.members());
    this.#leftUntilMs = nowMs + leaseLengthMs;
  }

  /** Call when this replica becomes leader. */
  becomeLeader(): void {
    this.#leaseFreeMembers.clear();
    this.#gatewayFreeMembers.clear();
  }

  markGatewayFree(replica: ReplicaId): void {
    this.#gatewayFreeMembers.add(replica);
  }

  /** Records that a replica holds no lease and can no longer obtain one from an earlier leader. */
  markLeaseFree(replica: ReplicaId): void {
    this.#leaseFreeMembers.add(replica);
  }

  /** The highest index acknowledged by every replica that might hold an earlier leader's lease. */
  ackedByAll(nowMs: number): number {
    if (nowMs < this.#leftUntilMs) return 0;
    let index = Number.POSITIVE_INFINITY;
    for (const member of this.#group.members()) {
      if (!this.#gatewayFreeMembers.has(member)) return 0;
      if (!this.#leaseFreeMembers.has(member)) index = Math.min(index, this.#group.ackedIndex(member) ?? 0);
    }
    return index;
  }
}
