// SPDX-License-Identifier: Apache-2.0
import type { Role } from '@shortlink/common/people/roles.ts';
import { userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import { missingFrom } from '../admin/audit-log/event-details.ts';
import type { EventService } from '../admin/audit-log/events.ts';

type UserState = StoredUser & { readonly isDeactivated: boolean };

/** Returns the audit event of a change to a user's access or identity, or undefined if neither has changed. */
export function userEvent(
  before: UserState | undefined,
  after: UserState,
  roleOf: (user: UserState) => Role | undefined,
): Parameters<EventService['record']>[0] | undefined {
  const [previousRole, role] = [before, after].map(
    (user) => (user?.disabled === false && !user.isDeactivated && roleOf(user)) || 'none',
  );
  const addedGroups = missingFrom(before?.groups, after.groups);
  const removedGroups = missingFrom(after.groups, before?.groups);
  const isSame = (['name', 'email', 'issuer', 'disabled', 'isDeactivated'] as const).every(
    (field) => before?.[field] === after[field],
  );
  if (isSame && previousRole === role && addedGroups.length + removedGroups.length === 0) return undefined;
  const { id, name, email } = after;
  const subject = `${userPrefix}${id}`;
  const previousName = before?.name === name ? undefined : before?.name;
  const movedToSingleSignOn = before?.invited && !after.invited ? true : undefined;
  const details = { role, previousRole, addedGroups, removedGroups, name, previousName, email, movedToSingleSignOn };
  return { type: 'user.changed', subject, target: subject, outcome: 'ok', details };
}
