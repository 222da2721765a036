// SPDX-License-Identifier: Apache-2.0
import { OwnerDirectory } from '@shortlink/client/owner-directory.ts';
import type { OwnerKind } from '@shortlink/client/owner-directory.ts';
import { useRef } from 'preact/hooks';
import { api } from '../state/api.ts';

/**
 * Returns a function that turns typed names into creator IDs. It throws the first time that a name matches nobody, and
 * accepts that name when the form is submitted again, because any text is a valid creator ID.
 * @param stored creator IDs that are kept without a check
 */
export function useTypedOwners(
  stored: readonly string[] = [],
  kinds?: readonly OwnerKind[],
): (texts: readonly string[]) => Promise<readonly string[]> {
  const accepted = useRef(new Set(stored)).current;
  return async (texts) => {
    if (texts.every((text) => accepted.has(text))) return texts;
    const directory = await OwnerDirectory.load(api, kinds);
    const ids = new Set<string>();
    const problems = new Map<string, string>();
    for (const text of texts) {
      const match = accepted.has(text) ? undefined : await directory.match(text, 'verified');
      ids.add(match?.id ?? text);
      if (match?.problem !== undefined) problems.set(text, match.problem);
    }
    if (problems.size === 0) return [...ids];
    for (const text of problems.keys()) accepted.add(text);
    throw new Error(`${[...problems.values()].join('. ')}. Correct this, or submit again to keep what you typed`);
  };
}
