// SPDX-License-Identifier: Apache-2.0
// The feature levels below `minimumLevel` that stored data still depends on. A replica replays log entries that were
// committed at any level, and must compute the same state as the replicas that applied them first. Each constant is the
// lowest level at which an entry has the described effect. No request may depend on one of them.

// Entries of the meta group. A command that is "accepted" at a level is rejected without effect below it.

/** `denyTokens` is accepted. */
export const signedTokenLevel = 3;

/** The commands that define and assign caches are accepted. */
export const cacheLevel = 4;

/** `putDomain` and `deleteDomain` are accepted. */
export const domainLevel = 4;

/** `setRegions` and a `putNode` with a region are accepted. */
export const regionLevel = 4;

/** `setBan` is accepted. */
export const banLevel = 6;

/** The clock commands are accepted, `raiseLevel` starts the map's `clock`, and `denyTokens` sets `tokensEndedMs`. */
export const clockLevel = 9;

/** The commands for hosts and visitor pages are accepted, and a domain command keeps `retiredHosts`. */
export const domainHostLevel = 9;

/** A domain retires the hosts that it drops, and releases the reserved hosts that it takes. */
export const hostMoveLevel = 10;

/** `raiseLevel` and a restore move `hostsToRetire` to `retiredHosts`. */
export const restoredHostLevel = 10;

/** `recordTime` stores the longest gap of a retention hold. */
export const shortHoldLevel = 10;

/** `correctClock` sets `eventsAgeFromMs`. */
export const eventAgeLevel = 10;

/** A host that the default domain drops is unassigned, instead of becoming a former host. */
export const defaultHostDropLevel = 11;

// Entries of shards.

/** Replicas hold read leases, and changes to links wait for them. Every leader of a shard must agree on this. */
export const leaseLevel = 2;

/** A chunk merge records the time as of which it reads the heads of streams. */
export const streamLevel = 3;

/**
 * `kvBatch` records the key range that it spans, and the meta group accepts `planSuccession`. It is also the initial
 * level of the targets of a split or merge.
 */
export const reshardingLevel = 4;

/** The tombstone of an expired link keeps its fields, and commands can change the link. */
export const expiredLinkLevel = 6;

/** A link that expires in a chunk is collected like any other, which records its `link.expired` event. */
export const coldExpiryLevel = 7;

/** The result of `purgeLink`, which is stored for retries, names the link's click series. */
export const clickResetLevel = 9;

/** The event of a link records its owners and its external ID. */
export const clickEventLevel = 12;

/** The refresh of a stream adds `ttlMarginMs`, and an append keeps that margin. */
export const ttlMarginLevel = 12;
