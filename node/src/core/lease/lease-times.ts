// SPDX-License-Identifier: Apache-2.0
// The times of read leases, which all nodes of a cluster must have in common.

/** How long a lease lasts at most. A new leader releases no change before this time has passed. */
export const leaseLengthMs = 2_000;

/**
 * Holders end their leases so much earlier, because clocks do not run at the same speed: one that NTP corrects may run 8.3 %
 * faster or slower (chrony's `maxslewrate`), so two of them differ by 18 %.
 */
export const earlyMs = leaseLengthMs * 0.2;

/** How often a replica asks for a longer lease. */
export const renewIntervalMs = 400;

/** A replica that has kept a change waiting for this long gets no longer lease until it has caught up. */
export const patienceMs = 200;
