// SPDX-License-Identifier: Apache-2.0
// Tests single sign-on in Chromium against two independent OIDC providers, using the configuration and commands from
// docs/sign-in.md.
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@shortlink/client';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import type { Browser, Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { startBrowser } from '../harness/browser.ts';
import { cli } from '../harness/command-line.ts';
import { findNginx, startNginx } from '../harness/nginx.ts';
import { installProviderMock, startProviderMock } from '../harness/oidc-provider-mock.ts';
import { startOidcProvider, testClient } from '../harness/oidc-provider.ts';
import { freeBasePort } from '../harness/ports.ts';
import { root, shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { capture, chooseInAccount, expectText, field, navigate, press, shorten } from './testing/steps.ts';

const [nginxProgram, mockProblem] = await Promise.all([findNginx(), installProviderMock()]);
const timeout = 300_000;
const accounts = {
  ann: { name: 'Ann Lee', email: 'ann@example.com', groups: ['staff', 'marketing'] },
  root: { name: 'Rafael Ortiz', email: 'rafael@example.com', groups: ['staff', 'link-admins', 'on-call', 'platform'] },
  guest: { name: 'Guest', email: 'guest@example.com', groups: ['contractors'] },
};

/** Starts nodes without a static token. The nodes use the options from the manual, except for addresses and paths. */
async function startCluster(
  { publicUrl, issuer }: { readonly publicUrl: string; readonly issuer: string },
  options: { readonly data: string; readonly basePort: number; readonly nodes: number },
  staffRole = 'member',
): Promise<TestCluster> {
  const example = /```yaml\n(.*?)```/s.exec(readFileSync(join(root, 'docs/sign-in.md'), 'utf8'))?.[1] ?? '';
  const clientSecretFile = join(options.data, 'secret');
  writeFileSync(clientSecretFile, `${testClient.secret}\n`);
  const oidc = {
    ...(parse(example.replace('staff=member', `staff=${staffRole}`)) as { oidc: object }).oidc,
    issuer,
    clientSecretFile,
  };
  const set = Object.entries(oidc).map(([name, value]) => `oidc.${name}=${value}`);
  return TestCluster.start({
    ...options,
    shards: 2,
    set: [...set, `api.publicUrl=${publicUrl}`, 'events.keepDays=1'],
  });
}

async function openProvider(browser: Browser, url: string): Promise<Page> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true, reducedMotion: 'reduce' });
  await page.goto(url);
  await page.getByRole('link', { name: 'Sign in with Keycloak' }).click();
  await page.getByRole('button', { name: 'ann', exact: true }).waitFor();
  return page;
}

/** Submits the "New key" form. Returns the token and the shell command, both of which the console then displays. */
async function createKey(page: Page): Promise<readonly string[]> {
  await press(page, 'Create key');
  await expectText(page, 'Copy your new key');
  return page.getByRole('dialog').getByRole('code').allInnerTexts();
}

test(
  'behind nginx, a sign-in succeeds even if its initial node shuts down, and a disabled user loses all access',
  { timeout },
  async ({ skip }) => {
    if ('why' in nginxProgram) return skip(nginxProgram.why);
    skip(!hasOpenssl(), 'openssl is not installed');
    await using browser = await startBrowser(skip);
    const [data, basePort] = [mkdtempSync(join(tmpdir(), 'shortlink-sso-')), await freeBasePort(3)];
    makePair(data, 'shortlink');
    await using nginx = await startNginx(nginxProgram.path, { folder: data, basePort, prefix: '/apps/links' });
    // The browser treats the provider and nginx as different sites, because the provider uses HTTP and nginx uses
    // HTTPS.
    await using provider = await startOidcProvider({ redirectUri: `${nginx.url}/api/v1/session:callback`, accounts });
    await using cluster = await startCluster(
      { publicUrl: nginx.url, issuer: provider.issuer },
      { data, basePort, nodes: 3 },
      // Members cannot watch links.
      'contributor',
    );

    const page = await openProvider(browser, `${nginx.url}/console/#/personal-keys`);
    const loginAddress = /session:login" 303 \d+ (\S+)/.exec(nginx.accessLog())?.[1];
    const first = cluster.nodes.find(({ api }) => api === `http://${loginAddress}`) ?? expect.fail(nginx.accessLog());
    const other = cluster.nodes.find((node) => node !== first) ?? expect.fail('no other node');
    await first.terminate();
    await press(page, 'ann');
    await expectText(page, 'No personal keys yet');
    const cookies = (await page.context().cookies()).filter(({ name }) => name.startsWith('shortlink'));
    expect(cookies).toMatchObject([{ path: '/apps/links/api/v1', secure: true, httpOnly: true, sameSite: 'Strict' }]);

    await press(page, 'New key');
    await field(page, 'Name').fill('laptop');
    const [token = ''] = await createKey(page);
    await press(page, 'Done');
    const { api } = connect({ nodes: [other.api], token });
    const signed = await api.issueToken({ body: { grants: ['watch code=a'] } });
    const watch = async (one = ''): Promise<Response> => fetch(`${other.live}/api/v1/watch?code=a&access_token=${one}`);
    const watches = [await watch(token), await watch(signed.token)];
    expect(watches.map(({ status }) => status)).toEqual([200, 200]);

    const admin = await openProvider(browser, `${nginx.url}/console/#/people`);
    await press(admin, 'root');
    await press(admin, 'Actions for Ann Lee');
    // Existing sessions do not need the provider.
    provider.isAvailable = false;
    await admin.getByRole('menuitem', { name: 'Disable' }).click();
    await press(admin, 'Disable');
    await Promise.allSettled(watches.map(async (response) => response.text()));
    for (const one of [token, signed.token]) expect((await watch(one)).status).toBe(401);
    await expectText(page, 'Your session has ended');

    provider.isAvailable = true;
    const signInAgain = async (): Promise<Page> => {
      const opened = page.context().waitForEvent('page');
      await page.getByRole('link', { name: 'Sign in with Keycloak' }).click();
      return opened;
    };
    await expectText(await signInAgain(), 'Your account is disabled');
    await press(admin, 'Actions for Ann Lee');
    await admin.getByRole('menuitem', { name: 'Enable' }).click();
    await expectText(admin, 'can sign in again');
    await expectText(await signInAgain(), 'No personal keys yet');
    await page.evaluate(`dispatchEvent(new Event('focus'))`);
    await expectText(page, 'No personal keys yet');

    // After a sign-out, the provider shows its form instead of reusing its session.
    await Promise.all([page.waitForEvent('load'), chooseInAccount(page, 'Sign out')]);
    await page.getByRole('link', { name: 'Sign in with Keycloak' }).click();
    await press(page, 'root');
    await expectText(page, 'Rafael Ortiz');
  },
);

test(
  'users can sign in through a different OIDC provider, and the documented CLI commands work',
  { timeout },
  async ({ skip }) => {
    if (mockProblem !== undefined) return skip(mockProblem);
    await using browser = await startBrowser(skip);
    const [data, basePort] = [mkdtempSync(join(tmpdir(), 'shortlink-sso-')), await freeBasePort(1)];
    const publicUrl = `http://127.0.0.1:${basePort + 100}`;
    await using provider = await startProviderMock(accounts);
    await using cluster = await startCluster({ publicUrl, issuer: provider.issuer }, { data, basePort, nodes: 1 });

    const guest = await openProvider(browser, `${publicUrl}/console/`);
    await press(guest, 'guest');
    await capture(guest, 'sign-in-failure', 'None of your groups has a role: contractors');
    await guest.getByRole('link', { name: 'Back to sign-in' }).click();
    await capture(guest, 'single-sign-on', 'Use a key instead');

    const ann = await openProvider(browser, `${publicUrl}/console/`);
    await press(ann, 'ann');
    await shorten(ann, 'https://example.com/');
    await ann.goto(`${publicUrl}/console/#/overview?tag=spring`);
    await press(ann, 'Share');
    await expectText(ann, 'suspended if you do not sign in for 30 days');
    await press(ann, 'Create URL');
    await expectText(ann, 'Its sender must sign in by');

    const { out } = await cli(cluster, 'api-key', 'create', 'my laptop', '--personal', '--expires-in', '90d');
    const admin = await openProvider(browser, out.slice(out.indexOf('http')));
    await press(admin, 'root');
    const [token = '', command] = await createKey(admin);
    await capture(admin, 'personal-key-created', 'paste this into a terminal');
    await press(admin, 'Done');
    await capture(admin, 'personal-keys', 'in 3 months');
    const env = { ...process.env, SHORTLINK_LOGIN_FILE: join(data, 'login.json') };
    const run = async (script: string): Promise<string> =>
      (await promisify(execFile)('sh', ['-c', `shortlink() { "$0" "$@"; }; ${script}`, shortlink], { env })).stdout;
    const shell = async (line: string): Promise<string> => run(`shortlink ${line}`);
    await run(`echo ${token} | ${command}`);
    expect(await shell('whoami')).toMatch(/Rafael Ortiz.*admin/s);
    expect(await shell('user disable ann@example.com')).toContain('disabled Ann Lee');
    expect(await shell('user list')).toMatch(/Ann Lee +ann@example.com +member +disabled/);
    expect((await shell('events --type session.created --output json')).match(/"oidc"/g)).toHaveLength(2);
    await navigate(admin, 'People');
    await capture(admin, 'people', 'Disabled');
    await shell('api-key create reporting --role viewer');
    await shell('webhook create https://hooks.example.com/links');
    expect(await shell('user integrations rafael@example.com')).toMatch(/hooks.example.com.*reporting/s);
    await press(admin, 'Actions for Ann Lee');
    await admin.getByRole('menuitem', { name: 'Delete' }).click();
    await expectText(admin, 'They have created no webhooks, service keys or shared reports');
    await press(admin, 'Cancel');
    await navigate(admin, 'API keys');
    await capture(admin, 'api-keys-with-people', 'reporting');

    // Restart the node, so that users and their keys must be read from disk.
    await cluster.node(0).kill();
    await cluster.node(0).startUntilReady();
    await eventually('the user list to show the disabled user', async () =>
      (await shell('user list').catch(() => '')).includes('disabled'),
    );
    await shell(`api-key revoke ${token} --personal`);
    await expect(shell('whoami')).rejects.toThrow('revoked');
  },
);
