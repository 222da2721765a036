// SPDX-License-Identifier: Apache-2.0
// Decides which partitions a member of a consumer group keeps, claims and releases. Each member plans only for itself,
// so no rebalance ever stops the whole group.

export interface Holding {
  readonly partition: number;
  readonly epoch: number;
}

/** The stored state of one partition. */
export interface Claim {
  readonly holder: string | undefined;
  readonly epoch: number | undefined;
}

export interface AssignmentPlan {
  readonly keep: readonly number[];
  /** Partitions beyond the member's share. The member still holds them, so that it can commit its last messages. */
  readonly revoke: readonly number[];
  readonly claim: readonly number[];
  readonly release: readonly number[];
}

/**
 * @param members the IDs of the members with an unexpired lease, oldest first.
 * @param held the partitions that the member reports that it is consuming. A partition is missing from this list if the
 * member wants to release it or has restarted.
 */
export function planAssignment(
  member: string,
  members: readonly string[],
  claims: readonly Claim[],
  held: readonly Holding[],
): AssignmentPlan {
  const hasExtra = members.indexOf(member) < claims.length % members.length;
  const share = Math.floor(claims.length / members.length) + Number(hasExtra);
  const where = (matches: (claim: Claim, partition: number) => boolean): number[] =>
    claims.flatMap((claim, partition) => (matches(claim, partition) ? [partition] : []));
  const active = where(
    ({ holder, epoch }, partition) =>
      holder === member && held.some((one) => one.partition === partition && one.epoch === epoch),
  );
  const unused = where(({ holder }, partition) => holder === member && !active.includes(partition));
  const free = where(({ holder }) => holder === undefined || !members.includes(holder));
  const claim = [...unused, ...free].slice(0, Math.max(0, share - active.length));
  return {
    keep: active.slice(0, share),
    revoke: active.slice(share),
    claim,
    release: unused.filter((partition) => !claim.includes(partition)),
  };
}
