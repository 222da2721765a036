// SPDX-License-Identifier: Apache-2.0
// An unmatched key was created for a `person:ADDRESS` that selected nobody, so that text is its creator ID. It starts
// without a holder or an index entry, but the person at the address probably knows it, so offboarding must not overlook it.
import { isUnrevoked } from './api-keys.ts';
import type { ApiKey } from './api-keys.ts';
import { personIn } from './person-names.ts';
import { addressIn } from './user-record.ts';

/** The address still counts after a rename has given the key a holder, because the rename may have been a correction. */
export function unmatchedAddressOf({ creatorId }: ApiKey): string | undefined {
  const name = personIn(creatorId);
  return name !== undefined && 'address' in name ? name.address : undefined;
}

/** Returns the address in a key's creator ID, with or without `person:`, unless the key is an application's. */
export function namedAddressOf(key: ApiKey): string | undefined {
  return key.isApplication === true ? undefined : (unmatchedAddressOf(key) ?? addressIn(key.creatorId));
}

/** Returns the unrevoked ones among these keys, except those of applications and those that have a holder. */
export function unmatchedKeysAt(
  addresses: readonly (string | undefined)[],
  keys: readonly ApiKey[],
): readonly ApiKey[] {
  return keys.filter((key) => {
    const address = key.holderId === undefined ? unmatchedAddressOf(key) : undefined;
    return address !== undefined && addresses.includes(address) && isUnrevoked(key) && key.isApplication !== true;
  });
}
