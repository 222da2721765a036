// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const url = 'https://login.phishing.example/';

it(
  'a ban stops concurrent creates on every node, blocks their links and survives a crash',
  { timeout: 300_000 },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 3, shards: 2 });
    const clients = cluster.nodes.map((node) => connect({ nodes: [node.api], timeoutMs: 60_000 }));
    const visit = async (code: string): Promise<number> =>
      (await fetch(`${cluster.node(1).redirect}/${code}`, { redirect: 'manual' })).status;
    expect(await cli(cluster, 'link', 'create', url, '--code', 'pay/now')).toMatchObject({ exitCode: 0 });

    await cli(cluster, 'domain', 'update', 'default', '--root-url', url, '--not-found-url', url);
    const codes = ['pay/now'];
    const creating = clients.map(async ({ links }) => {
      for (let i = 0; i < 1000; i++) {
        codes.push((await links.create({ url })).code);
        await new Promise((resolve) => void setTimeout(resolve, 100));
      }
    });
    const [banned, outcomes] = await Promise.all([
      cli(cluster, 'ban', 'add', 'host', '*.Phishing.example'),
      Promise.allSettled(creating),
    ]);
    expect(outcomes).toMatchObject(clients.map(() => ({ reason: { status: 422 } })));
    expect(banned.out).toContain(`banned the host *.phishing.example, and blocked ${codes.length} links`);
    expect(banned.err).toContain('the domain default');
    for (const code of [...codes, '', 'unknown']) expect(await visit(code), code).toBe(404);
    expect((await cli(cluster, 'domain', 'add', 'brand.example', '--reserve', 'Login,admin')).out).toContain(
      'login, admin',
    );

    await Promise.all(cluster.nodes.map(async (node) => node.kill()));
    await Promise.all(cluster.nodes.map(async (node) => node.startUntilReady()));
    for (const { links } of clients) await expect(links.create({ url })).rejects.toMatchObject({ status: 422 });
    expect((await cli(cluster, 'ban', 'list')).out).toContain('*.phishing.example');
    expect((await cli(cluster, 'domain', 'list')).out).toContain('login, admin');
    const lifted = await cli(cluster, 'ban', 'remove', 'host', '*.phishing.example', '--unblock');
    expect(lifted.out).toContain(`unblocked ${codes.length} links`);
    for (const code of ['pay/now', '']) await expect.poll(async () => visit(code), { timeout: 30_000 }).toBe(302);
  },
);

it('a ban stops cached and expired links on every node without a scan', { timeout: 300_000 }, async () => {
  await using cluster = await TestCluster.start({ nodes: 3, shards: 2 });
  const send = async (method: string, path: string, body?: object): Promise<void> => {
    const headers = { 'content-type': 'application/json' };
    const request = { method, headers, ...(body && { body: JSON.stringify(body) }) };
    expect((await fetch(`${cluster.node(1).api}/api/v1/${path}`, request)).ok).toBe(true);
  };
  const visits = async (code: string): Promise<readonly number[]> =>
    Promise.all(
      cluster.nodes.map(async (node) => (await fetch(`${node.redirect}/${code}`, { redirect: 'manual' })).status),
    );
  const expectVisits = async (code: string, status: number): Promise<void> =>
    expect.poll(async () => visits(code), { timeout: 30_000 }).toEqual([status, status, status]);
  await send('POST', 'links', { code: 'live', url, creatorId: 'eve' });
  await send('POST', 'links', {
    code: 'over',
    url,
    creatorId: 'eve',
    expiredUrl: url,
    maxVisits: 1000,
    confirmVisit: true,
  });
  await expectVisits('over', 200);
  await send('PATCH', 'links/over', { expiresAt: new Date(Date.now() + 5000).toISOString() });
  await expectVisits('over', 302);
  await expectVisits('live', 302);

  await send('PUT', 'bans/owner/eve');
  await expectVisits('live', 404);
  await expectVisits('over', 410);
  await send('DELETE', 'bans/owner/eve');
  for (const code of ['live', 'over']) await expectVisits(code, 302);
});
