// SPDX-License-Identifier: Apache-2.0
/** The token is in the fragment, which browsers send to no server, so it reaches no access log or Referer header. */
export function invitationUrl(apiUrl: string, token: string): string {
  return `${apiUrl.replace(/\/+$/, '')}/console/#/join/${token}`;
}

/** Finds the token of an invitation, `sli_USERID_SECRET`, in a URL or a pasted message. */
export function invitationIn(text: string): { readonly token: string; readonly userId: string } | undefined {
  const [token, userId] = /sli_([0-9a-f]{24})_[0-9a-f]{64}/.exec(text) ?? [];
  return token === undefined || userId === undefined ? undefined : { token, userId };
}
