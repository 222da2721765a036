// SPDX-License-Identifier: Apache-2.0
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, onTestFinished, test, vi } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { email, startPeople } from '../../../servers/testing/people-fixture.ts';
import { SharedReports } from '../../../services/analytics/shared-reports/shared-reports.ts';
import { runCli } from '../../testing/fake-io.ts';

test('report share prints a URL, which report revoke accepts in place of the ID', async () => {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  const { out: url, err } = await run('report share --tag Spring --creator-id ann');
  expect([url.split('slr_')[0], err]).toEqual([
    `${api.origin}/console/#/shared/`,
    expect.stringContaining('api.publicUrl'),
  ]);
  expect(url).not.toContain('?');
  expect((await run('report list --tag spring')).out).toMatch(/^[0-9a-f]{16} +spring +ann +active +root/m);
  expect((await run(`report revoke ${url}`)).exitCode).toBe(0);
  expect((await run(`report revoke ${url}`)).exitCode).toBe(exitCodes.notFound.code);
});

test('report share puts the period in the URL, warns about an empty report, and creates none for a wrong period', async () => {
  const api = await startApi();
  onTestFinished(async () => api.server.close());
  const link = { code: 'a', creatorId: 'bob', url: 'https://example.com/?utm_campaign=sale' };
  await api.links.create(link, { deadlineMs: Infinity });
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  const share = 'report share --utm-campaign Sale --creator-id ann --from 2026-03-01 --to 2026-03-31';
  expect((await run(`${share} --title Wrong --time-zone Berlin`)).err).toContain('IANA');
  const { out, err } = await run(`${share} --title March --time-zone Europe/Berlin`);
  expect(out.split('?')[1]).toBe('days=custom&from=2026-03-01&to=2026-03-31&tz=Europe%2FBerlin');
  expect(err).toContain('warning: the report covers 0 of 1 matching link');
  expect((await run('report list --utm-campaign sale')).out).toMatch(/^.*\n.* sale +March +default$/);
});

test('user disable --keep-reports takes over active reports, and report update a suspended one', async () => {
  const { api, admin, invite, accept, read } = await startPeople();
  const run = async (line: string, token = adminToken) =>
    runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: token });
  await admin.setTeam({ name: 'sales', body: {} });
  const ann = await accept(await invite('editor'));
  const active = await ann.createSharedReport({ body: { tag: 'spring' } });
  const key = await ann.createPersonalKey({ body: { name: 'leaked' } });
  const { out: url } = await run('report share --all-links --creator-id team:sales', key.token);
  const suspended = { token: url.slice(url.indexOf('slr_')) };
  await ann.revokePersonalKey({ id: key.id });

  const { err } = await run(`user disable ${email} --keep-reports`);
  expect(err).toContain(`took over the report ${active.id} of tag spring on the default domain (all owners)`);
  expect(err).toContain('all links on the default domain (team:sales), because it is suspended');
  expect([await read(active), await read(suspended)]).toEqual([200, 404]);
  await run(`report update ${url} --take-over`);
  expect(await read(suspended)).toBe(200);
  expect((await run(`report update ${active.id} --tag typo`)).err).toContain('warning: the report covers 0');
  expect((await run(`report update ${active.id}`)).err).toContain('nothing to change');
});

test.for(['disable', 'delete'])(
  'user %s --keep-reports continues after a rejected report, and loses none',
  async (verb) => {
    const { api, invite, accept, read } = await startPeople();
    const ann = await accept(await invite('editor'));
    const reports = await Promise.all(['a', 'b', 'c'].map(async (tag) => ann.createSharedReport({ body: { tag } })));
    const update = vi
      .spyOn(SharedReports.prototype, 'update')
      .mockRejectedValueOnce(new ServiceError('conflict', 'busy'));
    onTestFinished(() => update.mockRestore());
    const run = async () =>
      runCli(['user', verb, email, '--keep-reports'], { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
    const { exitCode, err } = await run();
    expect([exitCode, err.match(/took over/g)?.length]).toEqual([exitCodes.failed.code, 2]);
    expect(err).toMatch(/cannot take over the report \w{16}: .*busy[^]*still has access/);
    expect((await run()).exitCode).toBe(0);
    for (const report of reports) expect(await read(report)).toBe(200);
  },
);

test('report url prints the same URL again, but only for its creator', async () => {
  const { api, admin } = await startPeople();
  const run = async (line: string, token = adminToken) =>
    runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: token });
  const { out: url } = await run('report share --tag spring --period 2026-Q1');
  expect(url.split('?')[1]).toBe('days=custom&from=2026-01-01&to=2026-03-31');
  const id = url.split('_')[1];
  expect((await run(`report url ${id}`)).out).toBe(url);
  expect((await run(`report url ${'0'.repeat(16)}`)).exitCode).toBe(exitCodes.notFound.code);
  const other = await admin.createApiKey({ body: { name: 'root', role: 'admin' } });
  expect((await run(`report url ${id}`, other.token)).err).toContain('only the person or key that created');
});

test('report list shows which reports span several domains, and report update limits one', async () => {
  const { api, admin } = await startPeople();
  const run = async (line: string) =>
    runCli(line.split(' '), { SHORTLINK_API: api.origin, SHORTLINK_TOKEN: adminToken });
  await admin.putDomain({ domain: 'cafe.example', body: {} });
  for (const code of ['a', 'b@cafe.example', 'c@cafe.example'])
    await admin.createLink({ body: { code, url: 'https://example.com/', tags: ['advent'] } });
  expect(await run('report share --tag advent')).toMatchObject({
    exitCode: exitCodes.usage.code,
    err: expect.stringContaining('pass --domain HOST or --all-domains'),
  });
  const { out: url, err } = await run('report share --tag advent --all-domains');
  expect(err).toContain('several domains (cafe.example, default)');
  expect((await run('report list')).out).toMatch(/ several: cafe.example, default$/);
  expect((await run(`report update ${url} --domain https://Cafe.example/`)).err).toBe(
    'note: the report covers 2 of 3 matching links; it is limited to the domain cafe.example',
  );
  expect((await run('report list')).out).toMatch(/ {2}cafe.example$/);
  expect((await run(`report update ${url} --domain default --all-domains`)).err).toContain('not both');
  expect((await run(`report update ${url} --all-domains`)).err).toContain('covers 3 of 3');
  expect((await run('report share --all-links --domain default')).err).toContain('covers 1 of 3');
  // An unset variable in a script must neither share more, nor remove a limit.
  for (const line of ['report share --tag advent --domain ', `report update ${url} --take-over --domain `])
    expect((await run(line)).exitCode, line).not.toBe(0);
});
