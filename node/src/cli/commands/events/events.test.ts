// SPDX-License-Identifier: Apache-2.0
import { expect, it, onTestFinished } from 'vitest';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { signedIn } from '../../../servers/testing/signed-in.ts';
import { runCli } from '../../testing/fake-io.ts';

const options = { deadlineMs: Infinity, actor: { name: 'ann\u001B' } };

async function start(eventsKeepMs = 86_400_000) {
  const api = await startApi({ eventsKeepMs });
  onTestFinished(async () => api.server.close());
  const run = async (...args: string[]) => runCli(['events', '--api', api.origin, '--token', adminToken, ...args]);
  const create = async (code: string) =>
    api.links.create({ code, url: `https://example.com/${code}`, creatorId: 'acme' }, options);
  return { api, run, create };
}

it('prints events as a table, and can resume an NDJSON export from a cursor', async () => {
  const { run, create } = await start();
  await create('a');
  expect((await run('--since', '2030-01-01', '--type', 'link.created,link.deleted')).out.split('\n')[1]).toBe(
    '2030-01-01T00:00:00.000Z  link.created  ann\\u{1b}  -           a        owner=acme https://example.com/a',
  );
  expect((await run('--since', '2030-01-02', '--output', 'json')).out).toBe('[]');
  const first = await run('--output', 'ndjson');
  await create('b');
  const second = await run('--output', 'ndjson', '--cursor', first.err.replace('cursor: ', ''));
  expect([first, second].map(({ out }) => JSON.parse(out) as unknown)).toMatchObject([
    { subject: 'a' },
    { subject: 'b' },
  ]);
});

it('shows users by name and ID in the table, and by ID in exports', async () => {
  const { api, run } = await start();
  const { id } = await signedIn(api, 'bob', ['members']);
  expect((await run()).out).toMatch(
    new RegExp(`session.created +bob \\(user:${id}\\) +session:\\w+ +oidc +ok role=member`),
  );
  expect((await run('--output', 'ndjson')).out).toContain(`user:${id}`);
});

it('finds the events of a person by their address, and warns about an unknown one', async () => {
  const { api, run } = await start();
  await Promise.all([signedIn(api, 'mia', ['members']), signedIn(api, 'bob', ['members'])]);
  const { out, err } = await run('--actor', 'Mia@example.com');
  expect([out.includes('mia (user:'), out.includes('bob'), err]).toEqual([true, false, '']);
  expect((await run('--actor', 'mai@example.com')).err).toContain('no user has the address mai@example.com');
});

it('works for an auditor, and shows every destination', async () => {
  const { api } = await start();
  const { token } = await api.apiKeys.create({ name: 'audit', role: 'auditor', creatorId: 'audit' }, options);
  await api.request('POST', '/api/v1/links', { body: { url: 'https://a.example/', expiredUrl: 'https://b.example/' } });
  const { out } = await runCli(['events', '--api', api.origin, '--token', token]);
  expect(out).toContain('https://a.example/ expiredUrl=https://b.example/');
});

it('names the valid types if one is unknown', async () => {
  expect((await runCli(['events', '--type', 'link.opened'])).err).toContain('is not one of link.created, ');
});

it('warns if changes are not audited', async () => {
  expect((await (await start(0)).run()).err).toContain('set events.keepDays');
});

it.each(['--since 2030', '--since yesterday', '--type deleted', '--follow --order newest', '--follow --output json'])(
  'rejects %s',
  async (flags) => {
    const args = flags.split(' ');
    expect(await runCli(['events', ...args])).toMatchObject({
      exitCode: 2,
      err: expect.stringContaining(args[0] ?? ''),
    });
  },
);
