// SPDX-License-Identifier: Apache-2.0
// Recognizes the text that names a person, without a lookup.
import { userIdOf, userPrefix } from '@shortlink/common/user-ids.ts';
import { addressIn } from './user-record.ts';

export const personPrefix = 'person:';

export function namesPerson(text: string): boolean {
  return userIdOf(text) !== undefined || isPersonName(text);
}

/** Whether the text is `person:ID` or `person:ADDRESS`. */
export function isPersonName(text: string): boolean {
  return personIn(text) !== undefined;
}

export function literalWarning(text: string): string {
  return `${JSON.stringify(text)} is a literal creator ID for this credential; for a person, use their owner ID`;
}

export function personIn(text: string): { readonly id: string } | { readonly address: string } | undefined {
  if (!text.startsWith(personPrefix)) return undefined;
  const name = text.slice(personPrefix.length).trim();
  if (userIdOf(`${userPrefix}${name}`) !== undefined) return { id: name };
  const address = addressIn(name);
  return address === undefined ? undefined : { address };
}
