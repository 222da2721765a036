// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { adminToken } from '../../compat/tools/admin-token.ts';
import { authEnv, clockEnv } from '../../compat/tools/open-volumes.ts';
import { cli } from '../harness/command-line.ts';
import { visitWithRetry } from '../harness/links-api.ts';
import { directoryStore } from '../harness/object-stores.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

const dayMs = 86_400_000;
const url = 'https://example.com/';

/** Signs in, and returns the status of a request with the new session. */
async function signIn({ api }: TestNode): Promise<number> {
  const headers = { 'content-type': 'application/json', 'x-shortlink-session': '1', origin: api };
  const body = JSON.stringify({ token: adminToken });
  const created = await fetch(`${api}/api/v1/session`, { method: 'POST', headers, body });
  const cookie = created.headers
    .getSetCookie()
    .map((line) => line.split(';')[0])
    .join('; ');
  return (await fetch(`${api}/api/v1/session`, { headers: { ...headers, cookie } })).status;
}

it('a start with the clock a year ahead is reported, and can be undone (T-I1)', { timeout: 300_000 }, async () => {
  await using store = directoryStore();
  await using cluster = await TestCluster.start({
    nodes: 1,
    set: [`objectStore.url=${store.url}`, 'events.keepDays=30'],
  });
  const node = cluster.node(0);
  const auth = authEnv(cluster.data);
  const { api } = connect({ nodes: [node.api], token: adminToken, timeoutMs: 60_000 });
  const clock = async (command: string) => cli(cluster, 'clock', command, '--token', adminToken);
  const health = async () => JSON.stringify((await api.getCluster()).health);
  const restart = async (aheadMs: number, state: string): Promise<void> => {
    await cluster.kill();
    node.start({ ...auth, ...clockEnv(Date.now() + aheadMs) });
    await cluster.ready();
    await eventually(state, async () => (await health()).includes(state) && node.log.includes(state));
  };
  const isActive = async () =>
    (await api.searchLinks({ status: ['active'] })).links.some(({ code }) => code === 'expiring');
  const expiresAt = new Date(Date.now() + 90 * dayMs).toISOString();
  await connect({ nodes: [node.api] }).api.createLink({ body: { code: 'expiring', url, expiresAt } });

  await restart(365 * dayMs, 'RetentionHeld');
  await api.createLink({ body: { code: 'early', url } });
  expect((await clock('correct')).err).toContain('fix the clock first');

  await restart(0, 'ShardTimeAhead');
  expect(await signIn(node)).toBe(200);
  expect((await visitWithRetry(node, 'expiring')).status).toBe(410);
  expect(await isActive()).toBe(false);

  expect(await clock('correct')).toMatchObject({ exitCode: 0 });
  await eventually('the link to redirect', async () => (await visitWithRetry(node, 'expiring')).status === 302);
  await eventually('the search to find the link', isActive);
  await eventually('the problem to end', async () => !/ShardTimeAhead|RetentionHeld/.test(await health()));
  const { createdAt } = await api.createLink({ body: { code: 'ensuing', url } });
  expect(Date.parse(createdAt)).toBeLessThan(Date.parse(expiresAt));
  const { events } = await api.listEvents({ order: 'oldest' });
  const ofLinks = events.filter(({ type }) => type.startsWith('link.'));
  expect(ofLinks.map(({ subject }) => subject)).toEqual(['expiring', 'early', 'ensuing']);
});
