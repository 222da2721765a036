// SPDX-License-Identifier: Apache-2.0
// Decides whether an existing link does what the form for a new link asks for, by the rules of `reuse` in the API.
import type { Api } from '@shortlink/client';
import { settableOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import { draftOf } from '../link/draft.ts';

/** Compares the expiry and the options. */
export function isEquivalent(link: Partial<Api.Link>, wanted: Api.NewLink): boolean {
  if ((wanted.password ?? wanted.maxVisits ?? wanted.externalId ?? link.externalId) !== undefined) return false;
  const stored = draftOf(link);
  // The form sets no field to null.
  const typed = draftOf(wanted as Partial<Api.Link>);
  return [...settableOptionNames, 'expiresAt' as const].every((name) => stored[name] === typed[name]);
}
