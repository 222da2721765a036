// SPDX-License-Identifier: Apache-2.0
// The cookie that holds a browser's unfinished sign-ins, newest first, so that several tabs can sign in at once. Each
// has four fields, and all fields are separated by dots.
import type { SignInSecrets } from '../../../ports/identity-provider.ts';
import { readCookie } from '../../shared/token-cookie.ts';
import type { RequestMessage } from '../request/handler.ts';

export interface Attempt extends SignInSecrets {
  /** The console route to open afterwards. */
  readonly next: string;
}

const cookieName = 'shortlink-sign-in';
const attemptSeconds = 600;
/** Browsers discard cookies above 4 KiB. */
const valueMaxLength = 3600;

export function attemptsOf({ headers }: RequestMessage): readonly Attempt[] {
  const matches = (readCookie(headers, cookieName) ?? '').matchAll(/([\w-]{43})\.([\w-]{43})\.([\w-]{43})\.([\w-]*)/g);
  return Array.from(matches, ([, state = '', nonce = '', verifier = '', next = '']) => ({
    state,
    nonce,
    verifier,
    next: consoleRoute(Buffer.from(next, 'base64url').toString()),
  }));
}

/** Returns the `Set-Cookie` value. The oldest attempts are dropped if they do not fit. */
export function attemptsCookie(attempts: readonly Attempt[], isHttps: boolean): string {
  const texts = attempts.map(({ state, nonce, verifier, next }) =>
    [state, nonce, verifier, Buffer.from(next).toString('base64url')].join('.'),
  );
  while (texts.join('.').length > valueMaxLength) texts.pop();
  const maxAge = texts.length === 0 ? 0 : attemptSeconds;
  // `Lax`, because the provider's redirect to the callback is a cross-site navigation.
  return `${cookieName}=${texts.join('.')}; Max-Age=${maxAge}; HttpOnly; SameSite=Lax${isHttps ? '; Secure' : ''}`;
}

/** Accepts only a fragment, which cannot leave the console. The limit lets any one attempt fit in the cookie. */
export function consoleRoute(text: string | null): string {
  return /^#\/[!-~]{0,2500}$/.exec(text ?? '')?.[0] ?? '';
}
