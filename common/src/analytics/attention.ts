// SPDX-License-Identifier: Apache-2.0
// The vocabulary of the Needs attention list.

/** The statuses in which a link counts the visitors that it turns away. These names are persisted. */
export const turnAwayReasons = ['expired', 'usedUp', 'disabled', 'deleted', 'scheduled'] as const;
export type TurnAwayReason = (typeof turnAwayReasons)[number];

export const attentionKinds = ['unknownCode', 'turnedAway', 'deadDestination', 'expiring'] as const;
export type AttentionKind = (typeof attentionKinds)[number];

export const attentionFixes = ['addAlias', 'createLink', 'restore', 'changeExpiry', 'edit'] as const;
export type AttentionFix = (typeof attentionFixes)[number];

export const attentionViews = ['all', 'mine', 'fixable', 'unknownCodes'] as const;
export type AttentionView = (typeof attentionViews)[number];

/** Why a link without visitors is in use. */
export type UnusedWarning = 'scheduled' | 'new' | 'changed' | 'requested';

/** The list covers this many UTC days, including today. Dismissals and the results of link checks last as long. */
export const attentionDays = 30;

export const attentionMaxEntries = 200;

export const checksPerReport = 250;

/** A search for unused links examines at most this many links for a page, and as many for its total. */
export const unusedCandidatesMax = 5000;
