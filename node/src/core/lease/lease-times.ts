// SPDX-License-Identifier: Apache-2.0
// Read lease timing. These values must be identical on all nodes.

/** The maximum lease duration, and therefore the longest time that a new leader waits for earlier leases to expire. */
export const leaseLengthMs = 2_000;

/**
 * Lease holders treat their leases as expired this much earlier, to allow for clock drift. NTP can slew a clock by 8.3%
 * in either direction (chrony's `maxslewrate`), so two clocks can differ in rate by 18%.
 */
export const driftMarginMs = leaseLengthMs * 0.2;

/** How often a replica renews its lease. */
export const renewIntervalMs = 400;

/** A replica that delays a change for this long cannot renew its lease until it catches up. */
export const slowReplicaMs = 200;

/**
 * The longest supported round trip between regions. A replica in another region may lag by this much more than a
 * replica in the leader's region.
 */
export const maxRoundTripMs = 300;

/**
 * The renewal interval for replicas in other regions. Their grants arrive up to a round trip later, so the normal
 * interval would leave gaps between leases.
 */
export const remoteRenewIntervalMs = 150;

/** How long the leader keeps a gateway's poll waiting. A lease starts at the poll, so it must span two intervals. */
export const gatewayRenewIntervalMs = 300;
