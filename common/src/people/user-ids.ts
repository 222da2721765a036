// SPDX-License-Identifier: Apache-2.0
/** A user's creator ID, actor name and principal ID are this prefix followed by the user's ID. */
export const userPrefix = 'user:';

/** Returns the ID in `user:ID`, or undefined for any other text. */
export function userIdOf(name: string | undefined): string | undefined {
  return /^user:([0-9a-f]{24})$/.exec(name ?? '')?.[1];
}

/** Whether a name could pass for a person, who appears as `user:ID` in events and as `Name (user:ID)` in tables. */
export function looksLikeUser(name: string): boolean {
  return /(?:^|\()user:/i.test(name);
}

export const googleIssuer = 'https://accounts.google.com';

/** Removes what people often paste after an issuer URL: a slash, or the path of the discovery document. */
export function bareIssuer(issuer: string): string {
  return issuer.replace(/\/(?:\.well-known\/openid-configuration\/?)?$/, '');
}

export const emailAddress = /^[^\s@<>,;:]+@[^\s@<>,;:]+$/;

/** Returns an address in the form under which people are invited. */
export function normalAddress(text: string): string {
  return text.trim().normalize().toLowerCase();
}

/** Returns the owner of a user's links. Only someone who first had an API key has a creator ID other than `user:ID`. */
export function creatorIdOf(user: { readonly id: string; readonly creatorId?: string | undefined }): string {
  return user.creatorId ?? `${userPrefix}${user.id}`;
}
