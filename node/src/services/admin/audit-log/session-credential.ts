// SPDX-License-Identifier: Apache-2.0
// The stored credential of an event ends with the way in which a person signed in. The API returns the two separately.
const methods = ['oidc', 'invitation'] as const;
type SignInMethod = (typeof methods)[number];

export function sessionCredential(parentId: string, sessionId: string, method: SignInMethod | undefined): string {
  return `${parentId}/session:${sessionId}${method === undefined ? '' : `/${method}`}`;
}

export function splitCredential(stored: string | undefined): {
  readonly credential: string | undefined;
  readonly signInMethod: SignInMethod | undefined;
} {
  const [, credential = stored, suffix] = /^(user:\w+\/session:\w+)\/(\w+)$/.exec(stored ?? '') ?? [];
  return { credential, signInMethod: methods.find((method) => method === suffix) };
}
