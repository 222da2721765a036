// SPDX-License-Identifier: Apache-2.0
// Connects the `oidc.*` options to the identity provider.
import type { Logger } from 'pino';
import { readOption } from '../../adapters/oidc/option-files.ts';
import type { Config } from '../../config/options.ts';
import { SignInError } from '../../ports/identity-provider.ts';
import type { IdentityProvider } from '../../ports/identity-provider.ts';
import type { SingleSignOn } from '../../servers/http/access/sign-in-handlers.ts';

interface SignInConfig {
  readonly api: Pick<Config['api'], 'publicUrl'>;
  readonly oidc: Config['oidc'];
}

/** Anyone can start a sign-in, so failures are logged at most this often. */
const logIntervalMs = 60_000;

/** Returns undefined if no provider is configured. */
export function singleSignOnOf({ api, oidc }: SignInConfig, logger: Pick<Logger, 'error'>): SingleSignOn | undefined {
  if (oidc.issuer === '') return undefined;
  // Providers compare redirect URIs as text, and openid-client sends the normalized form to the token endpoint.
  const publicUrl = (URL.parse(api.publicUrl)?.href ?? api.publicUrl).replace(/\/+$/, '');
  const redirectUri = `${publicUrl}/api/v1/session:callback`;
  let provider: Promise<IdentityProvider> | undefined;
  let loggedAtMs = -Infinity;
  return {
    ...oidc,
    publicUrl,
    redirectUri,
    // Loaded on first use, so that it adds nothing to the startup time and memory of a node.
    provider: async () =>
      (provider ??= import('../../adapters/oidc/oidc-client.ts').then(
        ({ OidcClient }) => new OidcClient({ ...oidc, redirectUri }),
      )),
    onProviderFailure: ({ message: reason, fix }) => {
      if (performance.now() - loggedAtMs < logIntervalMs) return;
      loggedAtMs = performance.now();
      logger.error({ reason, fix }, 'a sign-in failed because of the identity provider or its settings');
    },
  };
}

/** An unusable file does not stop a node from starting, because it affects only sign-ins. */
export async function logUnusableOidcFiles(oidc: Config['oidc'], logger: Pick<Logger, 'error'>): Promise<void> {
  if (oidc.issuer === '') return;
  for (const name of ['clientSecretFile', 'caFile'] as const) {
    try {
      await readOption(`oidc.${name}`, oidc[name]);
    } catch (error) {
      if (!(error instanceof SignInError)) throw error;
      logger.error({ reason: error.message, path: oidc[name] }, 'single sign-on will fail');
    }
  }
}
