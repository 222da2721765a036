// SPDX-License-Identifier: Apache-2.0
// Parses the text that names an owner, without a lookup. Any text is a valid creator ID, so none is rejected.
import { teamNameOf } from './team-names.ts';
import { emailAddress, normalAddress, userIdOf, userPrefix } from './user-ids.ts';

export const personPrefix = 'person:';

export type OwnerName =
  /** `user:ID`, the form in which a person's links are stored. */
  | { readonly kind: 'user'; readonly id: string }
  /** `person:ID` */
  | { readonly kind: 'person'; readonly id: string }
  /** `person:ADDRESS` */
  | { readonly kind: 'personAt'; readonly address: string }
  | { readonly kind: 'address'; readonly address: string }
  | { readonly kind: 'team'; readonly name: string }
  | { readonly kind: 'literal' };

/** Addresses are returned in normal form. */
export function parseOwner(text: string): OwnerName {
  if (text.startsWith(personPrefix)) {
    const rest = text.slice(personPrefix.length).trim();
    if (userIdOf(`${userPrefix}${rest}`) !== undefined) return { kind: 'person', id: rest };
    return emailAddress.test(rest) ? { kind: 'personAt', address: normalAddress(rest) } : { kind: 'literal' };
  }
  const id = userIdOf(text);
  if (id !== undefined) return { kind: 'user', id };
  const name = teamNameOf(text);
  if (name !== undefined) return { kind: 'team', name };
  return emailAddress.test(text) ? { kind: 'address', address: normalAddress(text) } : { kind: 'literal' };
}

/** Whether the text is `person:ID` or `person:ADDRESS`. */
export function isPersonName(text: string): boolean {
  const { kind } = parseOwner(text);
  return kind === 'person' || kind === 'personAt';
}

/** Whether the text has one of the forms that can select a person. */
export function mayNamePerson(text: string): boolean {
  const { kind } = parseOwner(text);
  return kind !== 'team' && kind !== 'literal';
}

export function literalWarning(text: string): string {
  return `${JSON.stringify(text)} is a literal creator ID for this credential; for a person, use their owner ID`;
}
