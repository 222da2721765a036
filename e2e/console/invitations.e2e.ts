// SPDX-License-Identifier: Apache-2.0
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { findNginx, startNginx } from '../harness/nginx.ts';
import { adminToken, useSite } from './testing/site.ts';
import { capture, choose, expectText, field, navigate, press, shorten, signIn } from './testing/steps.ts';

const program = await findNginx();
const site = useSite({ authentication: true, nodes: 3, set: ['log.level=debug', 'events.keepDays=1'] });
/** The default one identifies a headless browser. */
const userAgent =
  'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36';
const dayMs = 86_400_000;

async function takeUrl(page: Page): Promise<string> {
  const url = await page.getByRole('dialog').getByText('#/join/').innerText();
  await press(page, 'Done');
  return url;
}

async function accept(page: Page): Promise<void> {
  await expectText(page, 'Welcome, Ann Lee');
  await press(page, 'Sign in');
  await field(page, 'Long URL').waitFor();
  expect(page.url()).not.toContain('sli_');
}

test(
  'behind nginx, a person is invited, adds a device, is promoted and is disabled, and no log has a secret',
  { timeout: 420_000 },
  async ({ skip }) => {
    if ('why' in program) return skip(program.why);
    skip(!hasOpenssl(), 'openssl is not installed');
    const { data: folder, basePort } = site.cluster;
    makePair(folder, 'shortlink');
    await using nginx = await startNginx(program.path, { folder, basePort, prefix: '/apps/links' });
    const open = async (route?: string): Promise<Page> =>
      site.open(route, { baseURL: `${nginx.url}/`, ignoreHTTPSErrors: true, userAgent });
    for (const name of ['marketing', 'sales']) await site.api.setTeam({ name, body: {} });
    await site.api.inviteUser({
      body: { name: 'Bob Okafor', email: 'bob@example.com', role: 'editor', teams: ['sales'] },
    });
    await site.api.inviteUser({ body: { name: 'Cy Novak', role: 'viewer', email: 'cy@example.com' } });
    const admin = await open('/people');
    await signIn(admin, adminToken);
    await press(admin, 'Invite person');
    await field(admin, 'Name').fill('Ann Lee');
    await field(admin, 'Email address').fill('CY@example.com');
    await press(admin, 'Invite');
    await expectText(admin, 'already belongs to Cy Novak');
    await field(admin, 'Email address').fill(' Ann@Example.com ');
    for (const name of ['marketing', 'Invite']) await press(admin, name);
    const invitation = await takeUrl(admin);

    // Like a mail scanner, the phone opens the page first. A mail filter has encoded its URL.
    const phone = await open();
    await phone.goto(invitation.replace('#', '%23'));
    await capture(phone, 'join', 'Welcome, Ann Lee');
    const ann = await open(new URL(invitation).hash.slice(1));
    await accept(ann);
    const [cookie] = await ann.context().cookies();
    expect(cookie).toMatchObject({ path: '/apps/links/api/v1', secure: true, httpOnly: true });
    expect(Math.round(((cookie?.expires ?? 0) * 1000 - Date.now()) / dayMs)).toBe(30);
    const code = new URL(await shorten(ann, 'https://example.com/')).pathname.slice(1);
    expect(await site.api.getLink({ code })).toMatchObject({ creatorId: 'team:marketing' });
    await phone.reload();
    await press(phone, 'Go to the sign-in page');

    await navigate(ann, 'Devices');
    await press(ann, 'Add device');
    await capture(ann, 'add-device', 'Open this on your other device');
    const device = await takeUrl(ann);
    await field(phone, 'API key or token').fill(`Here it is: ${device}.`);
    await press(phone, 'Sign in');
    await accept(phone);
    await ann.clock.setSystemTime(Date.now() + 20 * dayMs);
    await ann.reload();
    await capture(ann, 'devices', 'on Linux');
    await press(ann, 'Stay signed in');
    await expect
      .poll(async () => (await ann.context().cookies())[0]?.value, { timeout: 30_000 })
      .not.toBe(cookie?.value);
    await ann.clock.setSystemTime(Date.now());
    await ann.reload();
    await ann.getByRole('table').getByRole('button').click();
    await expectText(phone, 'Your session has ended');

    await choose(admin, 'Actions for Ann Lee', 'Edit');
    await press(admin, 'More roles');
    await admin.getByRole('radio', { name: 'Contributor' }).check();
    for (const name of ['sales', 'Save']) await press(admin, name);
    await admin.getByRole('row', { name: 'Contributor marketing sales' }).waitFor();
    await capture(admin, 'invited-people', 'Invitation expires');
    await admin.screenshot({ path: '.reports/manual/people-desktop-light.png' });
    await ann.reload();
    await expectText(ann, 'Contributor');
    await choose(admin, 'Actions for Ann Lee', 'New invitation');
    const unused = await takeUrl(admin);
    for (const name of ['Ann Lee', 'Cy Novak']) {
      await choose(admin, `Actions for ${name}`, 'Disable');
      await press(admin, 'Disable');
    }
    await expectText(ann, 'Your session has ended');
    await ann.goto(unused);
    await expectText(ann, 'used, expired or revoked');
    await admin.getByRole('dialog').waitFor({ state: 'detached' });
    await navigate(admin, 'Audit log');
    await expectText(admin, 'Accepted an invitation');

    const logs = [nginx.accessLog(), nginx.errorLog(), ...site.cluster.nodes.map((node) => node.log)].join('\n');
    for (const text of ['session:accept', 'audit event']) expect(logs).toContain(text);
    for (const url of [invitation, device, unused]) expect(logs).not.toContain(url.slice(-64));
  },
);
