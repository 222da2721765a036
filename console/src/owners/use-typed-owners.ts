// SPDX-License-Identifier: Apache-2.0
import type { OwnerKind } from '@shortlink/client/owners.ts';
import { OwnerResolver } from '@shortlink/client/owners.ts';
import { useRef } from 'preact/hooks';
import { api } from '../state/api.ts';

/**
 * Returns a function that turns typed names into creator IDs. It throws the first time that a name matches nobody, and
 * accepts that name when the form is submitted again, because any text but an email address is a valid new creator ID.
 * @param stored creator IDs that are kept without a check
 */
export function useTypedOwners(
  stored: readonly string[] = [],
  kinds?: readonly OwnerKind[],
  { acceptsAnyAddress = false } = {},
): (texts: readonly string[]) => Promise<readonly string[]> {
  const accepted = useRef(new Set(stored)).current;
  return async (texts) => {
    const owners = await new OwnerResolver(api, kinds).resolve(
      texts.filter((text) => !accepted.has(text)),
      'verified',
    );
    const doubtful = owners.filter(({ problem }) => problem !== undefined);
    if (doubtful.length === 0)
      return [...new Set(texts.map((text) => owners.find(({ name }) => name === text)?.creatorId ?? text))];
    // The node rejects an address that selects nobody.
    const unknown = doubtful.find(({ name, known }) => !known && name.includes('@'));
    if (unknown !== undefined && !acceptsAnyAddress)
      throw new Error(`${unknown.problem}. They must first sign in, or be invited`);
    for (const { name } of doubtful) accepted.add(name);
    throw new Error(
      `${doubtful.map(({ problem }) => problem).join('. ')}. Correct this, or submit again to keep what you typed`,
    );
  };
}
