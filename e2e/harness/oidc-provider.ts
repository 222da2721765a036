// SPDX-License-Identifier: Apache-2.0
// Runs oidc-provider, a certified OpenID Connect implementation, on the loopback interface. Its sign-in page has a
// button per account.
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { Provider } from 'oidc-provider';
import type { Configuration } from 'oidc-provider';

type Claims = Record<string, unknown>;

export const testClient = { id: 'shortlink', secret: 'secret with +/= and %' } as const;

interface ProviderOptions {
  readonly redirectUri: string;
  /** The claims of each subject. Changes apply to later sign-ins. */
  readonly accounts: Readonly<Record<string, Claims>>;
  readonly tls?: { readonly cert: Buffer; readonly key: Buffer };
}

export interface TestProvider extends AsyncDisposable {
  readonly issuer: string;
  /**
   * Claims to override in ID tokens. By default, an ID token identifies only the subject, and the UserInfo endpoint
   * returns the other claims.
   */
  idTokenClaims: Claims;
  isAvailable: boolean;
  /** Returns true if it has responded to the request in place of the provider. */
  intercept?: (request: IncomingMessage, response: ServerResponse) => boolean;
}

const signingKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ format: 'jwk' });

export async function startOidcProvider(options: ProviderOptions): Promise<TestProvider> {
  const server = options.tls === undefined ? createServer() : createTlsServer(options.tls);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const issuer = `${options.tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const controls: TestProvider = {
    issuer,
    idTokenClaims: {},
    isAvailable: true,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
  const provider = new Provider(issuer, configuration(options));
  provider.use(async (context, next) => {
    await next();
    const body = context.body as { id_token?: string } | undefined;
    if (body?.id_token !== undefined) body.id_token = withClaims(body.id_token, controls.idTokenClaims);
  });
  const serve = provider.callback();
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    if (controls.intercept?.(request, response) === true) return;
    if (!controls.isAvailable) request.socket.destroy();
    else if (request.url?.startsWith('/interaction/') === true) void interact(provider, options, request, response);
    else void serve(request, response);
  });
  return controls;
}

function configuration({ redirectUri, accounts }: ProviderOptions): Configuration {
  return {
    clients: [
      {
        client_id: testClient.id,
        client_secret: testClient.secret,
        redirect_uris: [redirectUri],
        id_token_signed_response_alg: 'ES256',
      },
    ],
    jwks: { keys: [signingKey] },
    cookies: { keys: ['test'] },
    pkce: { required: () => true },
    claims: { email: ['email', 'email_verified'], profile: ['name', 'groups', 'roles', 'oid'] },
    features: { devInteractions: { enabled: false } },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_context, sub) => ({ accountId: sub, claims: () => ({ ...accounts[sub], sub }) }),
    // Replaces the default error page, which loads a font from the internet.
    renderError: (context, { error }) => void (context.body = error),
  };
}

async function interact(
  provider: Provider,
  { accounts }: ProviderOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const accountId = new URLSearchParams(request.url?.split('?')[1]).get('account');
  if (accountId === null) {
    const buttons = Object.keys(accounts).map((name) => `<button name="account" value="${name}">${name}</button>`);
    response.writeHead(200, { 'content-type': 'text/html' }).end(`<form>${buttons.join('')}</form>`);
    return;
  }
  const grant = new provider.Grant({ accountId, clientId: testClient.id });
  grant.addOIDCScope('openid profile email');
  const result =
    accountId in accounts
      ? { login: { accountId }, consent: { grantId: await grant.save() } }
      : { error: 'access_denied' };
  await provider.interactionFinished(request, response, result);
}

function withClaims(token: string, claims: Claims): string {
  const [header, payload = '', signature] = token.split('.');
  const all = { ...(JSON.parse(Buffer.from(payload, 'base64url').toString()) as Claims), ...claims };
  return [header, Buffer.from(JSON.stringify(all)).toString('base64url'), signature].join('.');
}
