// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { startOidcProvider, testClient } from '../../../../../e2e/harness/oidc-provider.ts';
import { SignInClient, target } from '../../../../../e2e/harness/sign-in-client.ts';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import type { Config } from '../../../config/options.ts';
import { Users } from '../../../services/people/users.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { noMetrics } from '../../../telemetry/sink.ts';
import { logUnusableOidcFiles, singleSignOnOf } from '../../../threads/gateway/single-sign-on.ts';
import { newAuthenticator } from '../../auth/authenticator.ts';
import { fakeServices, userPolicy } from '../../testing/api-fixture.ts';
import { recordedRequests } from '../../testing/recorded-requests.ts';
import { ApiServer } from '../api-server.ts';

const directory = mkdtempSync(join(tmpdir(), 'shortlink-sign-in-'));
afterAll(() => rmSync(directory, { recursive: true }));

function fileWith(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return join(directory, name);
}

/** Starts an OIDC provider and an API server that uses it. */
async function start(change: (issuer: string) => Partial<Config['oidc']> = () => ({}), more = {}) {
  // The server needs its public URL before it has a port, so browsers reach it through a proxy.
  const proxy = createServer({ noDelay: true }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  onTestFinished(() => void proxy.close());
  const publicUrl = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const email = { email: 'ann@example.com', email_verified: true };
  const accounts = {
    ann: { ...email, name: 'Ann', groups: ['viewers', 'editors'] },
    twin: { ...email, name: 'Twin', groups: ['members'] },
    stranger: { ...email, groups: ['<b>sales</b>'] },
    unverified: { ...email, email_verified: false, groups: ['members'] },
  };
  const provider = await startOidcProvider({ redirectUri: `${publicUrl}/api/v1/session:callback`, accounts, ...more });
  const oidc = {
    ...userPolicy,
    issuer: provider.issuer,
    clientId: testClient.id,
    clientSecretFile: fileWith('secret', `\uFEFF${testClient.secret}\r\n`),
    clientAuthentication: 'auto' as const,
    caFile: '',
    displayName: 'Example',
    scopes: ['profile email'],
    groupsClaim: 'groups',
    emailDomains: ['example.com'],
    trustEmail: false,
    ...change(provider.issuer),
  };
  const base = fakeServices(true, 86_400_000);
  const services = {
    ...base,
    users: new Users({ ...fakeDependencies(base.shards), random: new SystemRandom() }, oidc),
  };
  const logged: unknown[] = [];
  const logger = { error: (fields: unknown) => void logged.push(fields) };
  const { requestLog, lines } = recordedRequests();
  const server = new ApiServer({
    ...services,
    requestLog,
    authenticator: newAuthenticator(
      () => [],
      false,
      services.signed,
      () => services,
    ),
    singleSignOn: singleSignOnOf({ api: { publicUrl: `${publicUrl}/` }, oidc }, logger),
    metrics: noMetrics,
    timeoutMs: 5000,
    idleTimeoutMs: 60_000,
    onError: (error) => expect.soft(error).toBeUndefined(),
  });
  const address = await server.listen({ host: '127.0.0.1', port: 0 });
  proxy.on('connection', (socket) => pipeline(socket, connect({ ...address, noDelay: true }), socket, () => {}));
  onTestFinished(async () => void (await Promise.all([server.close(), provider[Symbol.asyncDispose]()])));
  return { ...services, provider, accounts, oidc, logger, logged, lines, browser: () => new SignInClient(publicUrl) };
}

/** Checks that the response is an HTML page with the given status and texts, and that the browser has no session. */
async function expectFailure(
  browser: SignInClient,
  response: Response,
  status: number,
  ...texts: readonly string[]
): Promise<void> {
  const page = await response.text();
  for (const text of texts) expect(page).toContain(text);
  expect([response.status, response.headers.get('content-type')]).toEqual([status, 'text/html; charset=utf-8']);
  expect(await browser.session()).toMatchObject({ status: 401 });
}

test('sign-in reads groups from the UserInfo endpoint, and ignores extra callback parameters', async () => {
  const browser = (await start()).browser();
  const url = await browser.callbackUrl('ann', '#/links/a%20b?x=1');
  expect(url).toContain('iss=');
  const response = await browser.get(`${url}&session_state=abc`);
  expect(response.headers.get('location')).toBe('../../console/#/links/a%20b?x=1');
  const session = await browser.session();
  expect(session).toMatchObject({ name: 'Ann', role: 'editor', creatorId: `user:${session.userId}` });
});

test('sign-ins in several tabs do not replace each other, and their cookie stays below 4 KiB', async () => {
  const browser = (await start()).browser();
  for (let i = 0; i < 3; i++) await browser.login(`#/${'a'.repeat(2400)}`);
  expect(browser.cookies.get('shortlink-sign-in')?.length).toBeLessThan(4096);
  const first = await browser.callbackUrl('ann', '#/first');
  const second = target(await browser.login('#/second'));
  expect((await browser.get(first)).headers.get('location')).toBe('../../console/#/first');
  const callback = target(await browser.get(second));
  expect((await browser.get(callback)).headers.get('location')).toBe('../../console/#/second');
});

test('after a denial, "Use another account" leads to the sign-in form although the provider has a session', async () => {
  const browser = (await start()).browser();
  const denial = await browser.signIn('stranger');
  expect(target(await browser.get(target(await browser.login())))).toContain('session:callback');
  const href = /href="([^"]+)">Use another account/.exec(await denial.text())?.[1]?.replace('&#38;', '&') ?? '';
  const login = await browser.get(new URL(href, denial.url).href);
  expect(target(await browser.get(target(login)))).toContain('/interaction/');
});

test.each([
  ['auto', 1],
  ['client_secret_basic', 0],
] as const)(
  'with oidc.clientAuthentication %s, two sign-ins cause %d rejected token requests if Basic is required',
  async (clientAuthentication, expected) => {
    const { provider, browser } = await start(() => ({ clientAuthentication }));
    let rejected = 0;
    provider.intercept = ({ url, headers }, response) => {
      if (url !== '/token' || headers.authorization !== undefined) return false;
      rejected++;
      response.writeHead(401).end('Unauthorized');
      return true;
    };
    for (const one of [browser(), browser()]) expect((await one.signIn('ann')).status).toBe(303);
    expect(rejected).toBe(expected);
  },
);

test('status 401 from the token endpoint is reported as a wrong secret, even with the error access_denied', async () => {
  const { provider, browser } = await start();
  provider.intercept = ({ url }, response) => {
    if (url === '/token')
      response.writeHead(401, { 'content-type': 'application/json' }).end('{"error":"access_denied"}');
    return url === '/token';
  };
  const one = browser();
  await expectFailure(one, await one.signIn('ann'), 503, 'rejected the client ID or');
});

test('an ID token with the groups is enough if the provider rejects UserInfo requests', async () => {
  const { provider, browser } = await start(() => ({ emailDomains: [] }));
  provider.intercept = ({ url }, response) => {
    if (url === '/me') response.writeHead(401, { 'www-authenticate': 'Bearer error="invalid_token"' }).end();
    return url === '/me';
  };
  const first = browser();
  const second = browser();
  await expectFailure(first, await first.signIn('ann'), 503, 'status 401', 'add that claim to the ID token');
  provider.idTokenClaims = { groups: ['editors'] };
  await second.signIn('ann');
  expect(await second.session()).toMatchObject({ role: 'editor' });
});

test('a disabled person who tries to sign in is named in the audit log', async () => {
  const { browser, users, events } = await start();
  const first = browser();
  await first.signIn('ann');
  const { userId = '' } = await first.session();
  await users.setDisabled(userId, true, { deadlineMs: Infinity });
  await browser().signIn('ann');
  expect((await events.list({ types: ['session.failed'], limit: 10 }, { deadlineMs: Infinity })).events).toMatchObject([
    { details: JSON.stringify({ count: 1, accessDenied: 1, users: [`user:${userId}`] }) },
  ]);
});

describe('signing in', { tags: ['slow'] }, () => {
  test('two provider accounts with the same email address become different users', async () => {
    const { browser } = await start();
    const [ann, twin] = [browser(), browser()];
    await Promise.all([ann.signIn('ann'), twin.signIn('twin')]);
    expect(await twin.session()).toMatchObject({ name: 'Twin', role: 'member' });
    expect((await twin.session()).userId).not.toBe((await ann.session()).userId);
  });

  test('the next parameter is ignored unless it is a valid URL fragment of the console', async () => {
    const { browser } = await start();
    for (const next of ['https://other.example/', '//other.example', '../x', '#/a\r\nx: y', `#/${'a'.repeat(3000)}`]) {
      const response = await browser().signIn('ann', next);
      expect(response.headers.get('location'), await response.text()).toBe('../../console/');
    }
  });

  test.each(['/', '/.well-known/openid-configuration'])('succeeds if the issuer URL ends in "%s"', async (suffix) => {
    const browser = (await start((issuer) => ({ issuer: issuer + suffix }))).browser();
    await browser.signIn('ann');
    expect(await browser.session()).toMatchObject({ role: 'editor' });
  });

  test('during a provider outage, new sign-ins fail but existing sessions remain valid', async () => {
    const { provider, browser, lines } = await start();
    const first = browser();
    const second = browser();
    provider.isAvailable = false;
    await expectFailure(first, await first.login(), 503, 'is unavailable (ECONNRESET)', 'sign in with a key');
    expect(lines).toMatchObject([
      { operation: 'startSignIn', status: 503, cause: 'The provider at [redacted] is unavailable (ECONNRESET).' },
    ]);
    provider.isAvailable = true;
    await first.signIn('ann');
    const url = await second.callbackUrl('ann');
    provider.isAvailable = false;
    await expectFailure(second, await second.get(url), 503, 'is unavailable');
    expect(await first.session()).toMatchObject({ name: 'Ann' });
  });

  test.skipIf(!hasOpenssl())('a provider with a private CA is trusted only if oidc.caFile is set', async () => {
    const tls = makePair(directory, 'provider');
    const untrusted = (await start(undefined, { tls })).browser();
    await expectFailure(untrusted, await untrusted.login(), 503, 'TLS certificate', 'oidc.caFile');
    const trusted = (await start(() => ({ caFile: join(directory, 'provider.pem') }), { tls })).browser();
    expect((await trusted.login()).headers.get('location')).toMatch(/^https:\/\/[\d.:]+\/auth\?/);
  });
});

describe('a sign-in callback', () => {
  test('creates no session if it has the wrong state parameter, comes from another browser, or reuses a code', async () => {
    const { browser } = await start();
    const [own, other] = [browser(), browser()];
    const url = await own.callbackUrl('ann');
    await expectFailure(own, await own.get(url.replace('state=', 'state=x')), 400, 'sign in again');
    await expectFailure(other, await other.get(url), 400, 'not started in this browser');
    for (const [name, pair] of own.cookies) other.cookies.set(name, pair);
    expect((await own.get(url)).status).toBe(303);
    await expectFailure(other, await other.get(url), 400, 'already used');
  });

  test('creates no session if the ID token has a wrong nonce, audience or issuer', async () => {
    const { provider, browser } = await start();
    for (const claim of ['nonce', 'aud', 'iss']) {
      provider.idTokenClaims = { [claim]: 'other' };
      const one = browser();
      await expectFailure(one, await one.signIn('ann'), 400, `&#34;${claim}&#34; claim is wrong`);
    }
  });
});

describe('the sign-in failure page', { tags: ['slow'] }, () => {
  test('states the cause and the fix for a wrong redirect URI', async () => {
    const browser = (await start(undefined, { redirectUri: 'https://links.example.com/callback' })).browser();
    await expectFailure(browser, await browser.login(), 503, 'redirect URI', '/api/v1/session:callback', 'Continue to');
  });

  test.each([
    ['a wrong secret', () => ({ clientSecretFile: fileWith('wrong', 'wrong') }), 'rejected the client ID or'],
    ['a missing secret', () => ({ clientSecretFile: join(directory, 'missing') }), 'is missing'],
  ])('states the cause and the fix for %s', async (_title, change, cause) => {
    const { browser: newBrowser, logged } = await start(change);
    for (const browser of [newBrowser(), newBrowser()])
      await expectFailure(browser, await browser.signIn('ann'), 503, cause, 'oidc.clientSecretFile');
    expect(logged).toEqual([{ reason: expect.stringContaining(cause), fix: expect.any(String) }]);
    expect(JSON.stringify(logged)).not.toContain('wrong');
  });

  test('logs an unusable secret at startup', async () => {
    const { oidc, logger, logged } = await start();
    const path = fileWith('empty', '\n');
    await logUnusableOidcFiles(oidc, logger);
    await logUnusableOidcFiles({ ...oidc, clientSecretFile: path }, logger);
    expect(logged).toEqual([{ reason: expect.stringContaining('oidc.clientSecretFile'), path }]);
  });

  test.each([
    ['a wrong issuer path', (issuer: string) => `${issuer}/realm`, 'status 404'],
    ['a wrong issuer host', (issuer: string) => issuer.replace('127.0.0.1', 'localhost'), 'calls itself'],
  ])('states the cause and the fix for %s', async (_title, change, cause) => {
    const browser = (await start((issuer) => ({ issuer: change(issuer) }))).browser();
    await expectFailure(browser, await browser.login(), 503, cause, 'oidc.issuer');
  });

  test.each([-3600, 3600])(
    "states the cause and the fix if the provider's clock is off by %d seconds",
    async (skew) => {
      const { provider, browser } = await start();
      const iat = Math.floor(Date.now() / 1000) + skew;
      provider.idTokenClaims = { iat, nbf: iat, exp: iat + 300 };
      const one = browser();
      await expectFailure(one, await one.signIn('ann'), 503, 'The clocks of this node and the provider differ', 'NTP');
    },
  );

  test.each([
    ['stranger', 'None of your groups has a role: &#60;b&#62;sales', 'oidc.roles'],
    ['unverified', 'has not verified your email address', 'Verify it'],
    ['unassigned', 'the provider denied it', 'assign you'],
  ])('states the cause and the fix if the account "%s" is rejected', async (account, ...texts) => {
    const { users, browser } = await start();
    const one = browser();
    await expectFailure(one, await one.signIn(account), 403, ...texts);
    expect(
      await users.list({ after: undefined, limit: 1 }, { deadlineMs: Infinity, consistency: 'linearizable' }),
    ).toMatchObject({ users: [] });
  });

  test('states the cause and the fix if the user is disabled', async () => {
    const { users, browser } = await start();
    const first = browser();
    const second = browser();
    await first.signIn('ann');
    await users.setDisabled((await first.session()).userId ?? '', true, { deadlineMs: Infinity });
    await expectFailure(second, await second.signIn('ann'), 403, 'is disabled', 'enable it');
  });

  test("states the cause and the fix if the user has lost all groups (the user's sessions are also revoked)", async () => {
    const { accounts, browser } = await start();
    const first = browser();
    const second = browser();
    await first.signIn('ann');
    accounts.ann.groups = [];
    await expectFailure(second, await second.signIn('ann'), 403, 'sent no groups', 'oidc.groupsClaim');
    expect(await first.session()).toMatchObject({ status: 401 });
  });
});
