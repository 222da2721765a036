// SPDX-License-Identifier: Apache-2.0
// SCIM reports a rename and the correction of a wrong address alike. What has followed another account away from an address
// may therefore belong to a predecessor, or to the person whose account has that address now. A deactivation of the latter
// account spares it, and names it in the audit event.
import type { Identity } from './account-addresses.ts';
import type { ApiKey } from './api-keys.ts';
import { isEnabled } from './directory.ts';
import { namedAddressOf } from './unmatched-keys.ts';
import type { User } from './users.ts';

/** Lists of IDs. Each is undefined instead of empty. */
export interface Spared {
  /** The invited people at the addresses of a deactivated account, or at those that an account loses without them. */
  readonly remainingUsers?: readonly string[] | undefined;
  /** The working keys whose creator ID names an address of a deactivated account. */
  readonly remainingAddressKeys?: readonly string[] | undefined;
}

/** Selects the enabled, invited people who do not follow the account. */
export function sparedUserIds({ externalId }: Identity, users: readonly User[]): Spared['remainingUsers'] {
  return idsIfAny(users.filter((user) => user.invited && user.invited.externalId !== externalId && isEnabled(user)));
}

/** Selects the keys that name one of the account's addresses. */
export function sparedKeyIds({ addresses }: Identity, keys: readonly ApiKey[]): Spared['remainingAddressKeys'] {
  return idsIfAny(keys.filter((key) => addresses.some((address) => address === namedAddressOf(key))));
}

function idsIfAny(items: readonly { readonly id: string }[]): readonly string[] | undefined {
  return items.length > 0 ? items.map(({ id }) => id) : undefined;
}
