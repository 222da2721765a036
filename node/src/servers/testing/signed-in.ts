// SPDX-License-Identifier: Apache-2.0
// Signs users in to a test API without an identity provider.
import { signIn } from '../../services/people/provider-sign-in.ts';
import { userPolicy } from './api-fixture.ts';
import type { ApiFixture, RequestOptions } from './api-fixture.ts';

/** Returns the user's ID and the `request` options that send the user's session cookie. */
export async function signedIn(
  api: ApiFixture,
  name: string,
  groups: readonly string[],
): Promise<{ readonly id: string; readonly session: RequestOptions }> {
  const profile = { issuer: userPolicy.issuer, subject: name, name, email: `${name}@example.com`, groups };
  const { user, token } = await signIn(api, profile, 5000);
  const headers = { cookie: `shortlink-session=${token}`, 'x-shortlink-session': '1' };
  return { id: user.id, session: { token: undefined, headers } };
}
