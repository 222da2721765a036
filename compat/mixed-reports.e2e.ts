// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { expect, it } from 'vitest';
import { cli } from '../e2e/harness/command-line.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import type { TestNode } from '../e2e/harness/test-node.ts';
import { eventually } from '../e2e/harness/wait.ts';
import { releasedBuild } from './testing/histories/drivers/real-node.ts';

const adminToken = 'admin-token-of-the-mixed-cluster';
const domain = 'cafe.example';

const apiOf = (node: TestNode) => connect({ nodes: [node.api], token: adminToken, timeoutMs: 60_000 }).api;

async function restart(node: TestNode, program: string): Promise<void> {
  await node.kill();
  node.program = program;
  await node.startUntilReady();
}

it(
  'no node of release 0.9 serves a report without its limit',
  { timeout: 600_000, tags: ['slow'] },
  async ({ skip }) => {
    const { program } = await releasedBuild('0.9.0', skip);
    const data = mkdtempSync(join(tmpdir(), 'shortlink-mixed-'));
    writeFileSync(join(data, 'token'), adminToken);
    const set = [`auth.adminTokenFile=${data}/token`];
    await using cluster = await TestCluster.start({ nodes: 3, shards: 1, data, program, set });
    const run = async (line: string) => cli(cluster, ...line.split(' '), '--token', adminToken, '--timeout', '60s');
    const last = cluster.node(2);
    const old = apiOf(last);
    await old.putDomain({ domain, body: {} });
    for (const [code, count] of [
      [`menu@${domain}`, 1],
      ['loan', 10],
    ] as const) {
      await old.createLink({ body: { code, url: 'https://example.com/', tags: ['advent'] } });
      await old.importClicks({ body: { code, visits: [{ at: new Date().toISOString(), count }] } });
    }
    const { id, token } = await old.createSharedReport({ body: { tag: 'advent' } });
    const totalOn = async (node: TestNode) => (await apiOf(node).readSharedReport({ body: { token } })).total;
    const totals = async () => Promise.all(cluster.nodes.map(totalOn));

    for (const node of cluster.nodes.slice(0, 2)) await restart(node, shortlink);
    for (const [node, message] of [
      [cluster.node(0), 'feature level 11'],
      [last, 'domain'],
    ] as const) {
      await expect(apiOf(node).createSharedReport({ body: { tag: 'advent', domain } })).rejects.toThrow(message);
      await expect(apiOf(node).updateSharedReport({ id, body: { domain } })).rejects.toThrow(message);
    }
    // The console recognizes such a node by this status.
    await expect(old.listReportDomains({})).rejects.toMatchObject({ status: 404 });
    await expect.poll(totals, { timeout: 60_000, interval: 1000 }).toEqual([11, 11, 11]);
    expect((await old.listSharedReports({})).reports).toHaveLength(1);

    await restart(last, shortlink);
    await eventually('feature level 11', async () => (await run('level --raise 11')).exitCode === 0, 60_000);
    expect(await run(`report update ${id} --domain ${domain}`)).toMatchObject({ exitCode: 0 });
    expect(await totals()).toEqual([1, 1, 1]);

    await last.kill();
    last.program = program;
    last.start();
    expect(await last.exitCode()).not.toBe(0);
    expect(last.log).toContain('level 11');
    expect(await totalOn(cluster.node(0))).toBe(1);
  },
);
