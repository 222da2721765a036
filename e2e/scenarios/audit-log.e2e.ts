// SPDX-License-Identifier: Apache-2.0
// Tests the behaviour described in docs/audit-log.md on real nodes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { expect, it, onTestFinished } from 'vitest';
import { connect } from '../../client/src/index.ts';
import type { Api } from '../../client/src/index.ts';
import { cli } from '../harness/command-line.ts';
import { shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const url = 'https://example.com/';
const patiently = { timeout: 60_000, interval: 500 };
const summary = ({ type, subject }: Api.AuditEvent): string => `${type} ${subject}`;

it(
  '`events --follow` continues after a failover, and the CLI warns if nodes disagree about events.keepDays',
  { tags: ['smoke'] },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 3, shards: 2 });
    await eventually('ready', () => /^ready$/m.test(cluster.output));
    const nodes = cluster.nodes.map((node) => node.api);
    const { api } = connect({ nodes, timeoutMs: 60_000 });
    const args = ['events', '--follow', '--output', 'ndjson', '--api', nodes.join(',')];
    const follower = spawn(shortlink, args, { stdio: ['ignore', 'pipe', 'ignore'] });
    onTestFinished(() => void follower.kill());
    const events: Api.AuditEvent[] = [];
    createInterface({ input: follower.stdout }).on('line', (line) => events.push(JSON.parse(line) as Api.AuditEvent));

    await api.createLink({ body: { url, code: 'docs' } });
    await api.createLinks({ body: { links: [{ url }, { url }] } });
    await api.importLinks({ body: { links: [{ url, code: 'old' }] } });
    await api.uploadShards();
    await eventually('the first events', () => events.length === 5);
    const leader = await cluster.leader();
    await leader.kill();
    await api.updateLink({ code: 'docs', body: { url: `${url}new` } });
    await api.deleteLink({ code: 'docs' });
    await eventually('the later events', () => events.length >= 7);
    follower.kill('SIGINT');
    expect(await once(follower, 'exit')).toEqual([0, null]);
    const ofLink = ['link.created docs', 'link.updated docs', 'link.deleted docs'];
    expect(events.map(summary).filter((text) => text.endsWith(' docs'))).toEqual(ofLink);
    expect(events.map(summary)).toContain('link.imported old');
    expect(events.map(summary)).toContain('admin.request POST /api/v1/admin/shards:upload');
    expect(cluster.nodes.map(({ log }) => log).join()).toContain('"audit event"');

    leader.start({ SHORTLINK_EVENTS_KEEP_DAYS: '0' });
    await expect.poll(async () => (await api.getCluster()).audit.state, patiently).toBe('inconsistent');
    const { out, err } = await cli(cluster, 'events', '--code', 'docs', '--since', '1h');
    expect(out).toMatch(/link\.updated +anonymous +anonymous +docs +url owner=anonymous https:\/\/example\.com\/new$/m);
    expect(err).toContain('some changes are not audited, because nodes disagree about events.keepDays');
  },
);

it('a link that expires after its upload gets one event', async () => {
  await using cluster = await TestCluster.start({ nodes: 1, shards: 1, replicas: 1 });
  await eventually('ready', () => /^ready$/m.test(cluster.output));
  const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
  const expiresAt = new Date(Date.now() + 45_000).toISOString();
  await api.createLink({ body: { url, code: 'sale', expiresAt } });
  await api.uploadShards();
  await expect.poll(async () => (await api.listChunks({})).shards[0]?.generations.length, patiently).toBe(1);
  expect(await api.getLink({ code: 'sale' })).toMatchObject({ url });
  const expiries = async () => (await api.listEvents({})).events.filter(({ type }) => type === 'link.expired');
  await expect.poll(expiries, { ...patiently, timeout: 150_000 }).toMatchObject([{ subject: 'sale' }]);
  expect((await api.searchLinks({ status: ['expired'] })).links).toMatchObject([{ code: 'sale', url }]);
});

it('a read-only region lists the home region’s events and audits its own incoming admin requests', async () => {
  await using cluster = await TestCluster.start({
    nodes: 2,
    regions: 'eu:1,us:1',
    replicas: 1,
    regionDelayMs: 80,
  });
  await eventually('ready', () => /^ready$/m.test(cluster.output));
  const apiOf = (index: number) => connect({ nodes: [cluster.node(index).api], timeoutMs: 60_000 }).api;
  const [eu, us] = [apiOf(0), apiOf(1)];
  await eu.createLink({ body: { url, code: 'docs' } });
  expect((await us.listEvents()).events).toMatchObject([{ type: 'link.created', url }]);
  await us.purgeLink({ body: { code: 'docs' } });
  await expect.poll(async () => (await eu.listEvents()).events.length, patiently).toBe(3);
  const { events } = await us.listEvents();
  expect(events.map(summary)).toEqual([
    'link.created docs',
    'link.purged docs',
    'admin.request POST /api/v1/links:purge',
  ]);
  expect(JSON.stringify(events)).not.toContain(url);
});
