// SPDX-License-Identifier: Apache-2.0
// Signs people in with openid-client. The provider is first contacted when someone signs in, and a failure is never
// cached, so an outage affects only new sign-ins. ID tokens come directly from the token endpoint, so TLS authenticates
// them in place of their signature (OpenID Connect Core 1.0, section 3.1.3.7).
import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { getCACertificates } from 'node:tls';
import { defined } from '@shortlink/common/assert.ts';
import { bareIssuer, googleIssuer } from '@shortlink/common/people/user-ids.ts';
import * as openid from 'openid-client';
import { SignInError } from '../../ports/identity-provider.ts';
import type { IdentityProvider, SignInSecrets, VerifiedIdentity } from '../../ports/identity-provider.ts';
import { explainFailure, isClientRejected, redirectUriFix } from './explain-failure.ts';
import type { Step } from './explain-failure.ts';
import { readOption } from './option-files.ts';

const secretMethods = { client_secret_post: openid.ClientSecretPost, client_secret_basic: openid.ClientSecretBasic };
type SecretMethod = keyof typeof secretMethods;

export interface OidcSettings {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecretFile: string;
  readonly clientAuthentication: SecretMethod | 'auto';
  readonly caFile: string;
  readonly scopes: readonly string[];
  readonly redirectUri: string;
}

interface Discovered {
  readonly metadata: openid.ServerMetadata;
  readonly fetch: ProviderFetch;
  /** Whether the provider rejected a request with this client ID and redirect URI. */
  readonly isRejected: boolean;
}

const timeoutSeconds = 10;
const discoveryTtlMs = 60_000;

interface FetchOptions {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  readonly signal?: AbortSignal | undefined;
}

type ProviderFetch = (url: string, options: FetchOptions) => Promise<Response>;

const responseMaxBytes = 1024 * 1024;

export class OidcClient implements IdentityProvider {
  readonly #settings: OidcSettings;
  #discovery: Promise<Discovered> | undefined;
  #discoveryExpiresAtMs = 0;
  /** The method that last worked. The form is tried first, because providers disagree about the encoding of Basic. */
  #secretMethod: SecretMethod = 'client_secret_post';

  constructor(settings: OidcSettings) {
    this.#settings = settings;
  }

  async start(
    secrets: SignInSecrets,
    { isFresh }: { readonly isFresh: boolean },
  ): ReturnType<IdentityProvider['start']> {
    return this.#during('discovery', async () => {
      const discovered = await this.#discover();
      const cause = 'The provider does not accept this service’s redirect URI or client ID.';
      const fix = redirectUriFix(this.#settings.redirectUri);
      const url = await this.#authorizationUrl(discovered, secrets);
      // Google documents only `select_account`, which many other providers reject.
      if (isFresh)
        url.searchParams.set('prompt', discovered.metadata.issuer === googleIssuer ? 'select_account' : 'login');
      return {
        url: url.href,
        warning: discovered.isRejected ? new SignInError('provider', cause, fix) : undefined,
      };
    });
  }

  async finish(query: string, secrets: SignInSecrets): Promise<VerifiedIdentity> {
    const discovered = await this.#during('discovery', async () => this.#discover());
    const tokens = await this.#during('token', async () => this.#redeem(discovered, query, secrets));
    const claims = defined(tokens.claims(), 'the ID token, which a nonce makes mandatory');
    const userInfo = async () =>
      discovered.metadata.userinfo_endpoint === undefined
        ? {}
        : openid.fetchUserInfo(this.#configuration(discovered), tokens.access_token, claims.sub);
    return {
      issuer: claims.iss,
      subject: claims.sub,
      claims,
      userInfo: async () => this.#during('UserInfo', userInfo),
    };
  }

  async #redeem(discovered: Discovered, query: string, { state, nonce, verifier }: SignInSecrets) {
    const { clientSecretFile, clientAuthentication, redirectUri } = this.#settings;
    const grant = async (authentication: openid.ClientAuth) =>
      openid.authorizationCodeGrant(
        this.#configuration(discovered, authentication),
        new URL(`${redirectUri}?${query}`),
        {
          expectedState: state,
          expectedNonce: nonce,
          pkceCodeVerifier: verifier,
        },
      );
    const secret = await readOption('oidc.clientSecretFile', clientSecretFile);
    if (secret === undefined) return grant(openid.None());
    if (clientAuthentication !== 'auto') return grant(secretMethods[clientAuthentication](secret));
    if (discovered.metadata.token_endpoint_auth_methods_supported?.includes('client_secret_post') !== true)
      return grant(openid.ClientSecretBasic(secret));
    // Discovery does not say which method this client is registered for, and providers limit failed requests.
    const first = this.#secretMethod;
    try {
      return await grant(secretMethods[first](secret));
    } catch (error) {
      if (!isClientRejected(error)) throw error;
    }
    const second = first === 'client_secret_post' ? 'client_secret_basic' : 'client_secret_post';
    const tokens = await grant(secretMethods[second](secret));
    this.#secretMethod = second;
    return tokens;
  }

  /** Concurrent sign-ins share one request. Only a result without problems is reused afterwards. */
  async #discover(): Promise<Discovered> {
    if (this.#discovery !== undefined && performance.now() < this.#discoveryExpiresAtMs) return this.#discovery;
    this.#discoveryExpiresAtMs = Infinity;
    this.#discovery = this.#requestMetadata();
    const discovered = await this.#discovery.catch(() => undefined);
    this.#discoveryExpiresAtMs = discovered?.isRejected === false ? performance.now() + discoveryTtlMs : 0;
    return this.#discovery;
  }

  async #requestMetadata(): Promise<Discovered> {
    const { issuer, clientId, caFile } = this.#settings;
    const fetch = newProviderFetch(await readOption('oidc.caFile', caFile));
    const url = new URL(`${bareIssuer(issuer)}/.well-known/openid-configuration`);
    const execute = url.protocol === 'http:' ? [openid.allowInsecureRequests] : [];
    const options = { [openid.customFetch]: fetch, timeout: timeoutSeconds, execute };
    const metadata = (await openid.discovery(url, clientId, undefined, undefined, options)).serverMetadata();
    if (bareIssuer(metadata.issuer) !== bareIssuer(issuer))
      throw new SignInError(
        'provider',
        `The provider calls itself ${metadata.issuer}, but oidc.issuer is ${issuer}.`,
        'An administrator must correct oidc.issuer, or the public URL in the provider’s settings.',
      );
    return { metadata, fetch, isRejected: await this.#isRejected({ metadata, fetch }) };
  }

  /**
   * A provider never returns the browser to an unregistered redirect URI, so the callback cannot explain that mistake.
   * This request detects it in advance, for providers that respond with 400.
   */
  async #isRejected(provider: Omit<Discovered, 'isRejected'>): Promise<boolean> {
    const secrets = {
      state: openid.randomState(),
      nonce: openid.randomNonce(),
      verifier: openid.randomPKCECodeVerifier(),
    };
    const url = await this.#authorizationUrl(provider, secrets);
    url.searchParams.set('prompt', 'none');
    const signal = AbortSignal.timeout(3000);
    // Nodes may be unable to reach a page that only browsers need.
    const response = await provider.fetch(url.href, { signal }).catch(() => undefined);
    return response?.status === 400;
  }

  async #authorizationUrl(
    provider: Omit<Discovered, 'isRejected'>,
    { state, nonce, verifier }: SignInSecrets,
  ): Promise<URL> {
    const { redirectUri, scopes } = this.#settings;
    return openid.buildAuthorizationUrl(this.#configuration(provider), {
      redirect_uri: redirectUri,
      scope: [...new Set(['openid', ...scopes.flatMap((scope) => scope.split(/\s+/))])].join(' '),
      state,
      nonce,
      code_challenge: await openid.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    });
  }

  #configuration(
    { metadata, fetch }: Omit<Discovered, 'isRejected'>,
    authentication?: openid.ClientAuth,
  ): openid.Configuration {
    const configuration = new openid.Configuration(metadata, this.#settings.clientId, undefined, authentication);
    configuration[openid.customFetch] = fetch;
    configuration.timeout = timeoutSeconds;
    // The options allow HTTP only for an issuer on loopback.
    if (this.#settings.issuer.startsWith('http:')) openid.allowInsecureRequests(configuration);
    return configuration;
  }

  async #during<T>(step: Step, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      throw explainFailure(error, step, this.#settings);
    }
  }
}

/**
 * The HTTP client for the identity provider. It replaces `fetch`, which cannot trust an additional CA, and bounds the
 * size of responses. It follows no redirects.
 */
function newProviderFetch(privateCa: string | undefined): ProviderFetch {
  const ca = privateCa === undefined ? undefined : [...getCACertificates(), privateCa];
  return async (url, { method, headers, body, signal }) => {
    const request = url.startsWith('https:') ? httpsRequest : httpRequest;
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { method, headers, signal, ca }, resolve)
        .on('error', reject)
        .end(body instanceof URLSearchParams ? body.toString() : undefined);
    });
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      size += chunk.length;
      if (size > responseMaxBytes) throw new Error('the response is larger than 1 MiB');
      chunks.push(chunk);
    }
    return new Response(size === 0 ? null : Buffer.concat(chunks), {
      status: response.statusCode ?? 502,
      headers: Object.entries(response.headersDistinct).map(([name, values = []]) => [name, values.join(', ')]),
    });
  };
}
