// SPDX-License-Identifier: Apache-2.0
// The statuses by which links are searched. A link has exactly one.

/** The statuses of links that exist. */
export const liveStatuses = ['active', 'scheduled', 'usedUp', 'disabled', 'blocked'] as const;

/** An expired link can be found until its retention ends, and a deleted link until its history expires. */
export const linkStatuses = [...liveStatuses, 'expired', 'deleted'] as const;
/** Searches and counts cover these by default, because deleted links are in the trash. */
export const listedStatuses = [...liveStatuses, 'expired'] as const;

export type LinkStatus = (typeof linkStatuses)[number];

export function isLive(status: LinkStatus): boolean {
  return status !== 'expired' && status !== 'deleted';
}

/** The creator ID of an expired link that still redirects, but whose stored row has no owner. */
export const unownedCreatorId = 'unowned';
