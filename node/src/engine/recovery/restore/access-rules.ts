// SPDX-License-Identifier: Apache-2.0
// Decides what remains of a key, person, team, shared report or webhook, given its restored and its newer version. A rule returns
// the restored version itself if nothing was withdrawn, and never gives more access than the newer version does.
// The types name only the stored fields that the rules read. All other fields are preserved.
import { includesRole } from '@shortlink/common/people/included-roles.ts';
import { roles } from '@shortlink/common/people/roles.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { hasFields, isCount, isFlag, isListOf, isOneOf, isOptional, isText } from '@shortlink/common/shape.ts';

export interface Key {
  readonly name: string;
  readonly role: Role | 'custom';
  readonly creatorId: string;
  readonly holderId?: string | undefined;
  readonly isApplication?: boolean | undefined;
  readonly expiresAtMs?: number | undefined;
  readonly revokedAtMs?: number | undefined;
}

interface Invited {
  readonly role: Role;
  readonly sessionEpoch: string;
  readonly externalId?: string | undefined;
  readonly issuer?: string | undefined;
}

export interface Person {
  readonly id: string;
  readonly issuer: string;
  readonly subject: string;
  readonly objectId?: string | undefined;
  readonly name: string;
  readonly email?: string | undefined;
  readonly isEmailUnverified?: boolean | undefined;
  readonly isEmailConfirmed?: boolean | undefined;
  readonly groups: readonly string[];
  readonly disabled: boolean;
  readonly suspendedAtMs?: number | undefined;
  readonly invited?: Invited | undefined;
  readonly isTombstone?: boolean | undefined;
  readonly mergedInto?: string | undefined;
  readonly unfinishedMerge?: string | undefined;
  readonly formerIds?: readonly string[] | undefined;
  readonly formerCreatorIds?: readonly string[] | undefined;
}

export interface Team {
  readonly groups: readonly string[];
  readonly members: readonly string[];
}

export interface Report {
  readonly code?: string | undefined;
  readonly createRevision?: number | undefined;
  readonly tag?: string | undefined;
  readonly utmCampaign?: string | undefined;
  readonly creatorId?: string | undefined;
  readonly domain?: string | undefined;
}

export interface Webhook {
  readonly id: string;
  readonly url: string;
  readonly types: readonly string[];
  readonly creatorId?: string | undefined;
  readonly key: string;
  readonly rotation?: object | undefined;
  readonly paused?: string | undefined;
}

export const isKey = hasFields<Key>({
  name: isText,
  role: isOneOf(...roles, 'custom'),
  creatorId: isText,
  holderId: isOptional(isText),
  isApplication: isOptional(isFlag),
  expiresAtMs: isOptional(isCount),
  revokedAtMs: isOptional(isCount),
});

export const isPerson = hasFields<Person>({
  id: isText,
  issuer: isText,
  subject: isText,
  objectId: isOptional(isText),
  name: isText,
  email: isOptional(isText),
  isEmailUnverified: isOptional(isFlag),
  isEmailConfirmed: isOptional(isFlag),
  groups: isListOf(isText),
  disabled: isFlag,
  suspendedAtMs: isOptional(isCount),
  invited: isOptional(
    hasFields<Invited>({
      role: isOneOf(...roles),
      sessionEpoch: isText,
      externalId: isOptional(isText),
      issuer: isOptional(isText),
    }),
  ),
  isTombstone: isOptional(isFlag),
  mergedInto: isOptional(isText),
  unfinishedMerge: isOptional(isText),
  formerIds: isOptional(isListOf(isText)),
  formerCreatorIds: isOptional(isListOf(isText)),
});

export const isTeam = hasFields<Team>({ groups: isListOf(isText), members: isListOf(isText) });
export const isReport = hasFields<Report>({
  code: isOptional(isText),
  createRevision: isOptional(isCount),
  tag: isOptional(isText),
  utmCampaign: isOptional(isText),
  creatorId: isOptional(isText),
  domain: isOptional(isText),
});
export const isWebhookList = isListOf(
  hasFields<Webhook>({
    id: isText,
    url: isText,
    types: isListOf(isText),
    creatorId: isOptional(isText),
    key: isText,
    rotation: isOptional(hasFields<object>({})),
    paused: isOptional(isText),
  }),
);

/** Undoes a promotion, and keeps any other change. */
function remainingRole(restored: Role, newer: Role): Role {
  return includesRole(newer, restored) ? restored : newer;
}

export function remainingKey(restored: Key, newer: Key): Key {
  const role =
    restored.role === 'custom' || newer.role === 'custom' ? restored.role : remainingRole(restored.role, newer.role);
  const endsSooner = (newer.expiresAtMs ?? Infinity) < (restored.expiresAtMs ?? Infinity);
  return withFields(restored, {
    role,
    expiresAtMs: (endsSooner ? newer : restored).expiresAtMs,
    revokedAtMs: restored.revokedAtMs ?? newer.revokedAtMs,
  });
}

/** `target` is the person into whom the newer state has merged this one, directly or through others. */
export function remainingPerson(restored: Person, newer: Person, target: Person | undefined): Person {
  if (restored.isTombstone === true) return (restored.mergedInto === undefined && laterPerson(newer)) || restored;
  if (newer.isTombstone === true) {
    if (newer.mergedInto === undefined) return newer;
    // The merge is undone, but it has ended the role of an invitation, and the target's offboarding covers the source.
    const hasEnded = restored.invited !== undefined || target?.disabled !== false;
    return withFields(restored, { disabled: restored.disabled || hasEnded });
  }
  const person = withFields(restored, {
    disabled: restored.disabled || newer.disabled,
    suspendedAtMs: restored.suspendedAtMs ?? newer.suspendedAtMs,
  });
  if (newer.invited === undefined) return withProfile(person, newer);
  if (restored.invited === undefined) return person;
  const invited = withFields(restored.invited, {
    role: remainingRole(restored.invited.role, newer.invited.role),
    sessionEpoch: newer.invited.sessionEpoch,
    externalId: newer.invited.externalId ?? restored.invited.externalId,
    issuer: (newer.invited.externalId === undefined ? restored.invited : newer.invited).issuer,
  });
  // The former address may be someone else's, whose sign-in would continue this person.
  return withFields(person, { invited, email: newer.email });
}

/** The provider's account decides a person's role and their deactivation, and the next sign-in would replace it anyway. */
function withProfile(person: Person, newer: Person): Person {
  const { issuer, subject, objectId, email, isEmailUnverified, isEmailConfirmed, groups } = newer;
  const changed = withFields(person, { issuer, subject, objectId, email, isEmailUnverified, invited: undefined });
  const hasLostGroup = person.groups.some((group) => !groups.includes(group));
  return changed !== person || hasLostGroup ? { ...changed, groups, isEmailConfirmed } : person;
}

/**
 * Returns what is kept of a person who came later. Without a record, one who was disabled could sign in again, and the
 * migration would give the holder of restored keys the highest of the `keyRoles`.
 */
export function laterPerson(newer: Person, keyRoles: readonly Role[] = []): Person | undefined {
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

/** A deleted team returns without members. */
export function remainingTeam(restored: Team, newer: Team = { groups: [], members: [] }): Team {
  const common = (list: keyof Team): readonly string[] => {
    const kept = restored[list].filter((entry) => newer[list].includes(entry));
    return kept.length < restored[list].length ? kept : restored[list];
  };
  return withFields(restored, { groups: common('groups'), members: common('members') });
}

/** The earlier selection may be another client's, so the newer one is kept. Only the removal of a domain's limit is undone. */
export function remainingReport(restored: Report, newer: Report): Report {
  const { code, createRevision, tag, utmCampaign, creatorId, domain } = newer;
  const moved = withFields(restored, { code, createRevision, tag, utmCampaign, creatorId });
  return moved === restored && domain === undefined ? restored : withFields(moved, { domain });
}

export function remainingWebhooks(restored: readonly Webhook[], newer: readonly Webhook[]): readonly Webhook[] {
  const kept = restored.flatMap((webhook) => {
    const later = newer.find(({ id }) => id === webhook.id);
    return later === undefined ? [] : remainingWebhook(webhook, later);
  });
  return restored.every((webhook, i) => kept[i] === webhook) ? restored : kept;
}

function remainingWebhook(restored: Webhook, newer: Webhook): Webhook {
  const types = restored.types.filter((type) => newer.types.includes(type));
  const creatorId = restored.creatorId ?? newer.creatorId;
  // The earlier receiver has lost these events, and an intruder may have chosen the later one.
  const hasLostAll = newer.url !== restored.url || types.length === 0 || (newer.creatorId ?? creatorId) !== creatorId;
  const limited = withFields(restored, {
    types: types.length === 0 || types.length === restored.types.length ? restored.types : types,
    creatorId,
    paused: hasLostAll || newer.paused === 'manual' ? 'manual' : restored.paused,
  });
  return newer.key === restored.key ? limited : { ...limited, key: newer.key, rotation: newer.rotation };
}

/** Returns `value` itself if it already has these fields. */
function withFields<T extends object>(value: T, fields: Partial<T>): T {
  const isSame = (Object.keys(fields) as (keyof T)[]).every((name) => fields[name] === value[name]);
  return isSame ? value : { ...value, ...fields };
}
