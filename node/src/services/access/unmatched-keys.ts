// SPDX-License-Identifier: Apache-2.0
// An unmatched key was created for a `person:ADDRESS` that selected nobody, so that text is its creator ID. It has no
// holder and no index entry, but whoever has the address probably knows it, so offboarding must not overlook it.
import { isUnrevoked } from './api-keys.ts';
import type { ApiKey } from './api-keys.ts';
import { personIn } from './person-names.ts';

export function unmatchedAddressOf({ creatorId, holderId }: ApiKey): string | undefined {
  const name = holderId === undefined ? personIn(creatorId) : undefined;
  return name !== undefined && 'address' in name ? name.address : undefined;
}

/** Returns the unrevoked ones among these keys, except those of applications. */
export function unmatchedKeysAt(
  addresses: readonly (string | undefined)[],
  keys: readonly ApiKey[],
): readonly ApiKey[] {
  return keys.filter((key) => {
    const address = unmatchedAddressOf(key);
    return address !== undefined && addresses.includes(address) && isUnrevoked(key) && key.isApplication !== true;
  });
}
