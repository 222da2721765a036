// SPDX-License-Identifier: Apache-2.0
// Describes for the restore's output how a record differs from the restored one. Undefined stands for an absent record, and
// for a change that is not worth listing.
import { userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { ApiKey } from '../../../core/access/stored-key.ts';
import type { Report } from '../../../core/access/stored-report.ts';
import type { Team } from '../../../core/access/stored-team.ts';
import type { StoredUser } from '../../../core/access/stored-user.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';

function sentence(subject: string, changes: readonly (string | false)[]): string | undefined {
  const found = changes.filter((change) => change !== false);
  return found.length === 0 ? undefined : `${subject} ${found.join(' and ')}`;
}

export function keyText(id: string, before?: ApiKey, after?: ApiKey): string | undefined {
  if (before === undefined || before.revokedAtMs !== undefined) return undefined;
  if (after === undefined || after.revokedAtMs !== undefined) return `${id} (${before.name}) is revoked`;
  return sentence(`${id} (${before.name})`, [
    after.role !== before.role && `has the role ${after.role}`,
    after.expiresAtMs !== before.expiresAtMs && `is valid until ${new Date(after.expiresAtMs ?? 0).toISOString()}`,
    after.requestsPerMinute !== before.requestsPerMinute && 'keeps its lower rate limit',
    after.creatorId !== before.creatorId && `no longer acts as ${before.creatorId}`,
    after.holderId !== before.holderId && `is held by ${userPrefix}${after.holderId}`,
  ]);
}

export function nameOf({ name, email }: StoredUser): string {
  return email ?? name;
}

export function personText(id: string, stored?: StoredUser, after?: StoredUser): string | undefined {
  if (after === undefined) return undefined;
  const before = stored?.isTombstone === true ? undefined : stored;
  const name = nameOf(before ?? after);
  if (after.isTombstone === true) return `${name || userPrefix + id} is deleted`;
  if (after.disabled) return before?.disabled === true ? undefined : `${name} is disabled`;
  const hasEarlierLapse =
    after.lastSignInAtMs < (before?.lastSignInAtMs ?? 0) || (after.keysLapseAtMs ?? 0) < (before?.keysLapseAtMs ?? 0);
  return sentence(name, [
    after.suspendedAtMs !== before?.suspendedAtMs && 'is suspended',
    ...roleTexts(before, after),
    hasEarlierLapse && 'has keys that lapse earlier',
    after.isEmailConfirmed !== (before ?? after).isEmailConfirmed &&
      'has this former address again, which is not confirmed',
  ]);
}

function roleTexts(before: StoredUser | undefined, after: StoredUser): readonly (string | false)[] {
  const { invited } = after;
  if (invited === undefined)
    return [
      (after.groups !== before?.groups || after.subject !== before.subject) && 'must sign in to update their groups',
    ];
  return [
    invited.externalId !== before?.invited?.externalId && 'is deactivated',
    invited.role !== before?.invited?.role && `has the role ${invited.role}`,
    invited.sessionEpoch !== (before?.invited ?? invited).sessionEpoch && 'is signed out',
  ];
}

export function teamText(id: string, before?: Team, after?: Team): string {
  const entries = (team: Team | undefined): readonly string[] => (team ? [...team.members, ...team.groups] : []);
  return `${id} lacks ${entries(before)
    .filter((entry) => !entries(after).includes(entry))
    .join(', ')}`;
}

export function reportText(id: string, before?: Report, after?: Report): string | undefined {
  if (before === undefined || after === undefined) return `${id} is revoked`;
  const selectionOf = ({ code, tag, utmCampaign, creatorId, domain }: Report): string =>
    [code, tag, utmCampaign, creatorId, domain].filter((part) => part !== undefined).join(', ');
  return sentence(id, [
    after === before && 'keeps its earlier expiry',
    selectionOf(after) !== selectionOf(before) && `is limited to ${selectionOf(after)}`,
    after.issuerId !== before.issuerId && `stays taken over by ${after.createdBy}`,
  ]);
}

/** One record has all webhooks, so this returns a line for each. */
export function webhooksText(_: string, all: readonly Webhook[] = [], kept: readonly Webhook[] = []): string {
  const textOf = (before: Webhook): string | undefined => {
    const after = kept.find(({ id }) => id === before.id);
    if (after === undefined) return `${before.id} is deleted`;
    return sentence(before.id, [
      after.key !== before.key && 'keeps its later secret',
      after.authorization !== before.authorization &&
        (after.authorization === undefined ? 'has no Authorization header' : 'keeps its later Authorization header'),
      (after.types !== before.types || after.creatorId !== before.creatorId) && 'gets fewer events',
      after.paused !== before.paused && 'is paused, because it was later paused or given another URL, owner or events',
    ]);
  };
  return all.flatMap((webhook) => textOf(webhook) ?? []).join('\n');
}
