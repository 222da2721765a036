// SPDX-License-Identifier: Apache-2.0
// An OpenID Connect provider without pages, whose authorization code is the claims themselves. The first segment of a
// path selects an issuer. Other paths return 200, so the server also receives webhooks.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface IdentityProvider extends AsyncDisposable {
  readonly origin: string;
}

/** Later than the clock of any history. */
const expirySeconds = Date.UTC(2200, 0) / 1000;

export async function startIdentityProvider(): Promise<IdentityProvider> {
  const server = createServer((request, response) => {
    const url = new URL(`http://${request.headers.host}${request.url}`);
    response.setHeader('content-type', 'application/json');
    text(request).then(
      (body) => response.end(JSON.stringify(respond(url, body))),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}

function respond({ origin, pathname }: URL, body: string): object {
  const [, name, endpoint] = pathname.split('/');
  const issuer = `${origin}/${name}`;
  if (endpoint !== 'token')
    return { issuer, authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/token` };
  const claims = JSON.parse(String(new URLSearchParams(body).get('code'))) as object;
  // A client does not verify the signature of a token that it receives directly from the provider.
  const parts = [{ alg: 'RS256' }, { ...claims, iss: issuer, aud: 'shortlink', iat: 0, exp: expirySeconds }, {}];
  const token = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return { token_type: 'bearer', access_token: 'unused', id_token: token };
}
