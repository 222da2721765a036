// SPDX-License-Identifier: Apache-2.0
// How single sign-on works. `session:login` stores three random values in a short-lived cookie, and redirects to the
// provider. The provider returns the browser to `session:callback`, which redeems the code, records the user and starts
// an ordinary session. Nodes keep no state between the two steps, so any node can finish a sign-in. Both paths are
// directly below /api/v1, because the cookies have no Path attribute and are scoped to the directory that sets them.
import { randomBytes } from 'node:crypto';
import type { signInOperations } from '@shortlink/api/resources/people.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { SignInError } from '../../../ports/identity-provider.ts';
import type { IdentityProvider } from '../../../ports/identity-provider.ts';
import { profileOf } from '../../../services/people/profiles.ts';
import type { ProfileRules } from '../../../services/people/profiles.ts';
import { signIn } from '../../../services/people/provider-sign-in.ts';
import { requestTarget } from '../../shared/request-target.ts';
import { RawResponse } from '../request/handler.ts';
import type { Context, Handlers, RequestMessage } from '../request/handler.ts';
import type { PeopleServices } from './people-services.ts';
import { sessionCookie } from './session-cookie.ts';
import { attemptsCookie, attemptsOf, consoleRoute } from './sign-in-cookie.ts';
import type { Attempt } from './sign-in-cookie.ts';
import { failurePage } from './sign-in-page.ts';

export interface SingleSignOn extends ProfileRules {
  readonly displayName: string;
  /** The `api.publicUrl` option, without a trailing slash. */
  readonly publicUrl: string;
  readonly redirectUri: string;
  readonly keyGraceDays: number;
  readonly provider: () => Promise<IdentityProvider>;
  /** Reports a failure that an administrator must fix, which otherwise only the person signing in would see. */
  readonly onProviderFailure: (error: SignInError) => void;
}

export function signInHandlers(
  stores: PeopleServices,
  sso: SingleSignOn | undefined,
): Handlers<typeof signInOperations> {
  const { authenticator, users, sessions, failedSignIns, apiUrl } = stores;
  const consoleUrl = apiUrl ? `${apiUrl.replace(/\/+$/, '')}/console/` : undefined;
  return {
    getSignInMethods: async () => ({
      invitations:
        authenticator.isConfigured && users.allowsInvitations
          ? { sessionDays: sessions.lifetimes.invitedSessionDays, consoleUrl }
          : undefined,
      oidc: sso && {
        name: sso.displayName,
        loginUrl: `${sso.publicUrl}/api/v1/session:login`,
        redirectUri: sso.redirectUri,
        consoleUrl: `${sso.publicUrl}/console/`,
        keyGraceDays: sso.keyGraceDays,
      },
    }),
    startSignIn: async (_input, { message }) => {
      const next = consoleRoute(parameterOf(message, 'next'));
      return explained(sso, next, async () => start(required(sso), next, message));
    },
    finishSignIn: async (_input, context) => {
      const attempt = attemptsOf(context.message).find(({ state }) => state === parameterOf(context.message, 'state'));
      return explained(sso, attempt?.next ?? '', async () =>
        finish(stores, required(sso), attempt, context).catch((error: unknown) => {
          if (error instanceof SignInError) failedSignIns.add(error.kind, error.user);
          throw error;
        }),
      );
    },
  };
}

async function start(sso: SingleSignOn, next: string, message: RequestMessage): Promise<RawResponse> {
  const random = (): string => randomBytes(32).toString('base64url');
  const secrets = { state: random(), nonce: random(), verifier: random() };
  const isFresh = parameterOf(message, 'prompt') === 'login';
  const { url, warning } = await (await sso.provider()).start(secrets, { isFresh });
  const cookie = attemptsCookie([{ ...secrets, next }, ...attemptsOf(message)], isHttps(sso));
  if (warning !== undefined) return failurePage(warning, { next, proceed: { url, cookie } });
  return new RawResponse(303, { location: url, 'set-cookie': cookie });
}

async function finish(
  stores: PeopleServices,
  sso: SingleSignOn,
  attempt: Attempt | undefined,
  { message, newDeadline }: Context,
): Promise<RawResponse> {
  if (attempt === undefined)
    throw new SignInError(
      'invalid',
      'This sign-in has expired, was already completed, or was not started in this browser.',
      `Allow cookies, and sign in again at ${sso.publicUrl}/console/ within ten minutes.`,
    );
  const identity = await (await sso.provider()).finish(queryOf(message), attempt);
  const profile = await profileOf(identity, sso);
  const { token, ttlMs } = await signIn(stores, profile, newDeadline().deadlineMs, message.headers['user-agent']);
  const others = attemptsOf(message).filter(({ state }) => state !== attempt.state);
  const cookies = [sessionCookie(token, ttlMs, message, isHttps(sso)), attemptsCookie(others, isHttps(sso))];
  return new RawResponse(303, { location: `../../console/${attempt.next}`, 'set-cookie': cookies });
}

/** Turns the failure of a step into a page. */
async function explained(
  sso: SingleSignOn | undefined,
  next: string,
  step: () => Promise<RawResponse>,
): Promise<RawResponse> {
  try {
    return await step();
  } catch (error) {
    if (error instanceof SignInError && error.kind === 'provider') sso?.onProviderFailure(error);
    if (error instanceof SignInError) return failurePage(error, { next });
    if (!(error instanceof ServiceError)) throw error;
    const cause = `The cluster could not store the sign-in: ${error.message}.`;
    const fix = 'Try again. If the error persists, pass this message to an administrator.';
    return failurePage(new SignInError('provider', cause, fix), { next });
  }
}

function required(sso: SingleSignOn | undefined): SingleSignOn {
  if (sso !== undefined) return sso;
  const fix = 'Sign in with a key, or ask an administrator to set oidc.issuer on every node.';
  throw new SignInError('provider', 'Single sign-on is not configured on this node.', fix);
}

function isHttps({ publicUrl }: SingleSignOn): boolean {
  return publicUrl.startsWith('https:');
}

function queryOf({ url = '' }: RequestMessage): string {
  return requestTarget(url).query;
}

function parameterOf(message: RequestMessage, name: string): string | null {
  return new URLSearchParams(queryOf(message)).get(name);
}
