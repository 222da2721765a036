// SPDX-License-Identifier: Apache-2.0
import type { CreatedPersonalKey } from '@shortlink/client/api.gen.ts';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { SystemRandom } from '../../../adapters/system/system-random.ts';
import { adminToken, startApi, userPolicy } from '../../../servers/testing/api-fixture.ts';
import type { ApiFixture, RequestOptions } from '../../../servers/testing/api-fixture.ts';
import { signedIn } from '../../../servers/testing/signed-in.ts';
import { webhookTools } from '../../../services/admin/webhooks/testing/webhook-tools.ts';
import { Webhooks } from '../../../services/admin/webhooks/webhooks.ts';
import { signIn } from '../../../services/people/provider-sign-in.ts';
import { fakeDependencies } from '../../../services/testing/fake-shards.ts';
import { runCli } from '../../testing/fake-io.ts';
import type { CliResult } from '../../testing/fake-io.ts';
import { apiWithBodies } from '../../testing/test-api.ts';

let api: ApiFixture;
beforeEach(async () => void (api = await startApi()));
afterEach(async () => api.server.close());

async function run(line: string, token = adminToken): Promise<CliResult> {
  return runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: token });
}

test('lists, disables, enables and deletes a user by email address, ID or creator ID', async () => {
  const { id } = await signedIn(api, 'ann', ['editors']);
  expect((await run('user disable Ann@example.com')).out).toBe(`disabled ann (${id})`);
  expect((await run('user list')).out).toMatch(/ann +ann@example.com +editor +disabled/);
  expect((await run(`user enable ${id}`)).out).toBe(`enabled ann (${id})`);
  expect((await run(`user delete user:${id}`)).out).toBe(`deleted ${id}`);
  expect((await run('user disable ann@example.com')).exitCode).toBe(exitCodes.notFound.code);
});

test('disabling or deleting a user lists the webhooks and service keys that they created', async () => {
  const { id, session } = await signedIn(api, 'ann', ['admins']);
  const createKey = async (name: string, as: RequestOptions) =>
    (await api.request('POST', '/api/v1/api-keys', { ...as, body: { name, role: 'admin' } }))
      .body as CreatedPersonalKey;
  const deploy = await createKey('deploy', session);
  await createKey('indirect', { token: deploy.token });
  await run(`api-key revoke ${(await createKey('revoked', session)).id}`);
  await createKey('unrelated', { token: adminToken });
  const webhooks = new Webhooks(webhookTools({ ...fakeDependencies(api.shards), random: new SystemRandom() }, 1000));
  await webhooks.create({ url: 'https://ann.example/' }, { deadlineMs: Infinity, actor: { name: `user:${id}` } });
  await webhooks.create({ url: 'https://unrelated.example/' }, { deadlineMs: Infinity, actor: { name: 'root' } });
  for (const verb of ['disable', 'delete', 'integrations']) {
    const { out } = await run(`user ${verb} ${id}`);
    for (const row of [/webhook +\w+ +https:..ann/, /service key +\w+ +deploy +admin/, /indirect/])
      expect(out).toMatch(row);
    expect(out).not.toMatch(/unrelated|revoked/);
  }
});

test('a webhook is listed for the person who set its current URL or secret', async () => {
  const { id } = await signedIn(api, 'ann', ['admins']);
  const webhooks = new Webhooks(webhookTools({ ...fakeDependencies(api.shards), random: new SystemRandom() }, 1000));
  const by = (name: string) => ({ deadlineMs: Infinity, actor: { name } });
  const ann = by(`user:${id}`);
  const create = async (host: string) => (await webhooks.create({ url: `https://${host}/` }, by('root'))).id;
  const repointed = await create('old.example');
  for (const author of [ann, by('root')]) await webhooks.update(repointed, { url: 'https://new.example/' }, author);
  await webhooks.rotate(await create('rotated.example'), 0, ann);
  await webhooks.update(await create('paused.example'), { url: 'https://paused.example/', paused: true }, ann);
  const { out } = await run(`user disable ${id}`);
  expect(out.match(/\w+(?=\.example\/)/g)).toEqual(['new', 'rotated']);
});

test.each(['disable', 'delete'])('%s revokes personal reports permanently, and lists those of teams', async (verb) => {
  const { id, session } = await signedIn(api, 'ann', ['editors']);
  const share = async (creatorId?: string, as = session): Promise<string> => {
    const { body } = await api.request('POST', '/api/v1/shared-reports', { ...as, body: { tag: 'sale', creatorId } });
    return (body as { token: string }).token;
  };
  const statusOf = async (token: string): Promise<number> =>
    (await api.request('POST', '/api/v1/shared-reports:read', { body: { token } })).status;
  await api.request('PUT', '/api/v1/teams/ops', { token: adminToken, body: {} });
  const tokens = [
    await share(`user:${id}`),
    await share(),
    await share('team:ops'),
    await share('bob', { token: adminToken }),
  ];
  const { out } = await run(`user ${verb} ${id}`);
  expect(out.match(/^report +\w+ .*\)/gm)).toEqual([
    expect.stringContaining('tag sale on the default domain (team:ops)'),
  ]);
  expect(await Promise.all(tokens.map(statusOf))).toEqual([404, 404, 404, 200]);
  if (verb === 'disable') await run(`user enable ${id}`);
  await signedIn(api, 'ann', ['editors']);
  expect(await Promise.all(tokens.map(statusOf))).toEqual([404, 404, 200, 200]);
});

test('enabling revokes the personal reports that disabling could not reach', async () => {
  const { id, session } = await signedIn(api, 'ann', ['members']);
  expect((await api.request('POST', '/api/v1/shared-reports', { ...session, body: { tag: 'sale' } })).status).toBe(201);
  vi.spyOn(api.sharedReports, 'createdBy').mockRejectedValueOnce(new ServiceError('unavailable', 'no quorum'));
  expect(await run(`user disable ${id}`)).toMatchObject({
    exitCode: 0,
    err: expect.stringContaining('could not list'),
  });
  await run(`user enable ${id}`);
  expect((await api.request('GET', '/api/v1/shared-reports', { token: adminToken })).body).toEqual({ reports: [] });
});

test('disabling or deleting succeeds with a warning if the integrations cannot be listed', async () => {
  const { id } = await signedIn(api, 'ann', ['admins']);
  vi.spyOn(api.webhooks, 'list').mockRejectedValue(new ServiceError('internal', 'failed'));
  for (const verb of ['disable', 'delete'])
    expect(await run(`user ${verb} ${id}`)).toMatchObject({
      exitCode: 0,
      err: expect.stringContaining('could not list'),
    });
});

test('an email address is rejected as ambiguous if two users share it', async () => {
  await signedIn(api, 'ann', ['editors']);
  await signIn(
    api,
    { issuer: userPolicy.issuer, subject: 'twin', name: 'Twin', email: 'ann@example.com', groups: ['editors'] },
    1000,
  );
  expect((await run('user disable ann@example.com')).err).toContain('several people');
});

test('lists and revokes personal keys', async () => {
  const { session } = await signedIn(api, 'ann', ['members']);
  const created = await api.request('POST', '/api/v1/personal-keys', { ...session, body: { name: 'laptop' } });
  const { id, token } = created.body as CreatedPersonalKey;
  expect((await run('api-key list --personal', token)).out).toMatch(/laptop +personal +ann +active/);
  expect((await run('api-key list')).out).toMatch(/laptop +personal/);
  expect((await run(`api-key revoke --personal ${id}`, token)).out).toBe(`revoked ${id}`);
  expect((await run('whoami', token)).exitCode).toBe(exitCodes.failed.code);
});

test("creating a personal key prints the URL of the console's confirmation page", async () => {
  const fake = await apiWithBodies({ oidc: { consoleUrl: 'https://links.example.com/console/' } });
  const { out } = await runCli(
    ['api-key', 'create', 'my laptop', '--personal', '--team', 'sales', '--api', fake.url],
    {},
  );
  expect(out).toContain('https://links.example.com/console/#/personal-keys?name=my+laptop&team=sales');
  expect((await run('api-key create laptop --personal')).out).toContain(`${api.origin}/console/#/personal-keys`);
  vi.spyOn(api.users, 'allowsInvitations', 'get').mockReturnValue(false);
  expect((await run('api-key create laptop --personal')).err).toContain('require single sign-on');
  expect((await run('api-key create laptop --personal --role admin')).exitCode).toBe(exitCodes.usage.code);
});

test('invites a person twice, changes their role and teams, and cancels the invitation', async () => {
  await run('team set sales');
  for (let i = 0; i < 2; i++)
    expect((await run('user invite Ann@example.com --name Ann --teams sales')).out).toContain(
      `${api.origin}/console/#/join/sli_`,
    );
  expect((await run('user invite ann@example.com --role admin')).exitCode).toBe(exitCodes.conflict.code);
  expect((await run('team list')).out).toContain('Ann');
  await run('user update ann@example.com --role editor --remove-teams sales');
  expect((await run('team list')).out).not.toContain('Ann');
  expect((await run('user list')).out).toMatch(/Ann +ann@example.com +editor +invited/);
  expect((await run('user list --output json')).out).toContain('invitationExpiresAt');
  await run('user sign-out ann@example.com');
  expect((await run('user list --output json')).out).not.toContain('invitationExpiresAt');
});

test.each([false, true])('disabling by address revokes its keys (with single sign-on: %s)', async (usesProvider) => {
  const create = async () => run('api-key create Ann --role editor --creator-id ann@example.com');
  expect(await create()).toMatchObject({
    exitCode: exitCodes.usage.code,
    err: expect.stringContaining('--application'),
  });
  await (usesProvider ? signedIn(api, 'ann', ['members']) : run('user invite ann@example.com'));
  expect((await create()).err).toContain('whose role is member');
  expect((await run('user integrations ann@example.com')).out).toMatch(/own key .* Ann/);
  expect((await run('user disable ann@example.com')).out).toMatch(/^disabled .*\nrevoked API key Ann /);
  expect((await run('user list')).out).not.toContain('enabled');
});
