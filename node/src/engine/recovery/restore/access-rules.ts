// SPDX-License-Identifier: Apache-2.0
// Decides what remains of a key, person, team, shared report or webhook, given its restored and its newer version. What
// remains has only the access that both versions have. Each function returns the restored version itself if that is all of it.
import { includesRole } from '@shortlink/common/people/included-roles.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { normalAddress } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../../core/access/stored-key.ts';
import type { Report } from '../../../core/access/stored-report.ts';
import type { Team } from '../../../core/access/stored-team.ts';
import type { Invited, StoredUser } from '../../../core/access/stored-user.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import { common, either, lower, newerIf, newerValue, remaining } from './field-rules.ts';
import type { Versions } from './field-rules.ts';

/** Returns the highest role that both include. A viewer and a member have none. */
function commonRole(restored: Role, newer: Role): Role | undefined {
  return roles.findLast((role) => includesRole(restored, role) && includesRole(newer, role));
}

function commonKeyRole({ restored, newer }: Versions<ApiKey>): ApiKey['role'] | undefined {
  return restored.role === 'custom' || newer.role === 'custom' ? restored.role : commonRole(restored.role, newer.role);
}

/** A key that was detached from a person has lost that person's links. Any other change of its owner is a transfer. */
const ifDetached = newerIf<ApiKey>(({ newer }) => newer.creatorId === `key:${newer.id}`);

export const remainingKey = remaining<ApiKey>({
  role: (role, _, both) => commonKeyRole(both) ?? role,
  expiresAtMs: (restored, newer, both) => (commonKeyRole(both) ? lower(restored, newer) : both.restored.createdAtMs),
  revokedAtMs: either,
  requestsPerMinute: lower,
  holderId: either,
  creatorId: ifDetached,
  grants: ifDetached,
  isApplication: 'rolledBack',
  hashes: 'rolledBack',
  id: 'rolledBack',
  name: 'rolledBack',
  userId: 'rolledBack',
  ownerId: 'rolledBack',
  managedRegion: 'rolledBack',
  createdAtMs: 'rolledBack',
  createdBy: 'rolledBack',
  lastUsedAtMs: 'rolledBack',
});

const remainingInvited = remaining<Invited>({
  role: (restored, newer) => commonRole(restored, newer) ?? restored,
  sessionEpoch: newerValue,
  externalId: newerIf(({ newer }) => newer.externalId !== undefined),
  issuer: newerIf(({ newer }) => newer.externalId !== undefined),
  // Every invitation names its cluster's restore count, so no invitation is valid after a restore, regardless of its issuer.
  invitation: 'rolledBack',
  invitedBy: 'rolledBack',
});

function hasSameAddress({ restored, newer }: Versions<StoredUser>): boolean {
  return normalAddress(restored.email ?? '') === normalAddress(newer.email ?? '');
}

/** Whether the person's later account is theirs in the restored state too. A changed address may have led to an intruder's. */
function keepsAccount(both: Versions<StoredUser>): boolean {
  const { restored, newer } = both;
  if (newer.invited !== undefined) return false;
  return restored.subject === newer.subject || (hasSameAddress(both) && newer.isEmailUnverified !== true);
}

/** Whether an invited person has later lost their role, without a replacement that the restored state allows. */
function hasLostRole(both: Versions<StoredUser>): boolean {
  const { restored, newer } = both;
  if (restored.invited === undefined) return false;
  return newer.invited ? commonRole(restored.invited.role, newer.invited.role) === undefined : !keepsAccount(both);
}

const remainingUser = remaining<StoredUser>({
  disabled: (restored, newer, both) => restored || newer || hasLostRole(both),
  suspendedAtMs: either,
  keysLapseAtMs: lower,
  // Below feature level 13, a suspension moves this time back.
  lastSignInAtMs: lower,
  groups: common,
  invited(restored, newer, both) {
    if (keepsAccount(both)) return undefined;
    return restored && newer ? remainingInvited(restored, newer) : restored;
  },
  issuer: newerIf(keepsAccount),
  subject: newerIf(keepsAccount),
  objectId: newerIf(keepsAccount),
  email: 'rolledBack',
  // A former address may be someone else's by now, whose first single sign-on must not continue this person.
  isEmailConfirmed: (restored, _, both) => (hasSameAddress(both) ? restored : false),
  isEmailUnverified: (restored, newer, both) => (hasSameAddress(both) ? (restored ?? newer) : restored),
  id: 'rolledBack',
  name: 'rolledBack',
  createdAtMs: 'rolledBack',
  creatorId: 'rolledBack',
  revokedKeyIds: 'rolledBack',
  accountIds: 'rolledBack',
  formerIds: 'rolledBack',
  formerCreatorIds: 'rolledBack',
  unfinishedMerge: 'rolledBack',
  mergedInto: 'rolledBack',
  isTombstone: 'rolledBack',
  endedElsewhere: 'rolledBack',
});

/** `target` is the person into whom the newer state has merged this one, directly or through others. */
export function remainingPerson(restored: StoredUser, newer: StoredUser, target: StoredUser | undefined): StoredUser {
  if (restored.isTombstone === true) return (restored.mergedInto === undefined && laterPerson(newer)) || restored;
  if (newer.isTombstone !== true) return remainingUser(restored, newer);
  if (newer.mergedInto === undefined) return newer;
  // The merge is undone, but it has ended the role of an invitation, and the target's offboarding covers the source.
  const hasEnded = restored.invited !== undefined || target?.disabled !== false;
  return hasEnded && !restored.disabled ? { ...restored, disabled: true } : restored;
}

/**
 * Returns what is kept of a person who came later. Without a record, one who was disabled could sign in again, and the
 * migration would give the holder of restored keys the highest of the `keyRoles`.
 */
export function laterPerson(newer: StoredUser, keyRoles: readonly Role[] = []): StoredUser | undefined {
  const { invited, isTombstone } = newer;
  const limits = (role: Role): boolean =>
    invited === undefined ||
    newer.suspendedAtMs !== undefined ||
    invited.externalId !== undefined ||
    !includesRole(invited.role, role);
  if (!keyRoles.some(limits) && (!newer.disabled || isTombstone === true)) return undefined;
  const unmerged = {
    mergedInto: undefined,
    unfinishedMerge: undefined,
    formerIds: undefined,
    formerCreatorIds: undefined,
  };
  return { ...newer, ...unmerged };
}

export const remainingTeam = remaining<Team>({ groups: common, members: common, name: 'rolledBack' });

/** The earlier selection may be another client's, so the newer one is kept. */
const selectionRules = {
  code: newerValue,
  createRevision: newerValue,
  tag: newerValue,
  utmCampaign: newerValue,
  creatorId: newerValue,
};

function isMoved({ restored, newer }: Versions<Report>): boolean {
  return (Object.keys(selectionRules) as (keyof Report)[]).some((name) => restored[name] !== newer[name]);
}

export const remainingReport = remaining<Report>({
  ...selectionRules,
  domain: newerIf((both) => isMoved(both) || both.newer.domain !== undefined),
  // A report shows only what its sender may see, so the earlier sender could revive it.
  issuerId: newerValue,
  createdBy: newerValue,
  heirId: (restored, newer) => (restored === newer ? restored : undefined),
  hash: 'rolledBack',
  title: 'rolledBack',
  brandDomain: 'rolledBack',
  view: 'rolledBack',
  createdAtMs: 'rolledBack',
});

/** The earlier receiver has lost these events, and an intruder may have chosen the later one. */
function hasLostAllEvents({ restored, newer }: Versions<Webhook>): boolean {
  const hasOtherOwner = either(restored.creatorId, newer.creatorId) !== either(newer.creatorId, restored.creatorId);
  return newer.url !== restored.url || hasOtherOwner || common(restored.types, newer.types).length === 0;
}

const ifRotated = newerIf<Webhook>(({ restored, newer }) => newer.key !== restored.key);

/** A header is a secret of its URL. The earlier URL must not get the later header, and has lost the earlier one. */
function remainingAuthorization({ restored, newer }: Versions<Webhook>): string | undefined {
  return newer.url === restored.url ? newer.authorization : undefined;
}

const remainingWebhook = remaining<Webhook>({
  types: (restored, newer) => (common(restored, newer).length === 0 ? restored : common(restored, newer)),
  creatorId: either,
  paused: (restored, newer, both) => (newer === 'manual' || hasLostAllEvents(both) ? 'manual' : restored),
  key: newerValue,
  rotation: ifRotated,
  rotatedBy: ifRotated,
  authorization: (_restored, _newer, both) => remainingAuthorization(both),
  urlChangedBy: newerIf<Webhook>(
    (both) => ![undefined, both.restored.authorization].includes(remainingAuthorization(both)),
  ),
  url: 'rolledBack',
  id: 'rolledBack',
  createdAtMs: 'rolledBack',
  createdBy: 'rolledBack',
  rebuilds: 'rolledBack',
  version: 'rolledBack',
  lastTest: 'rolledBack',
});

export function remainingWebhooks(restored: readonly Webhook[], newer: readonly Webhook[]): readonly Webhook[] {
  const kept = restored.flatMap((webhook) => {
    const later = newer.find(({ id }) => id === webhook.id);
    return later === undefined ? [] : remainingWebhook(webhook, later);
  });
  return restored.every((webhook, i) => kept[i] === webhook) ? restored : kept;
}
