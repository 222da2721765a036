// SPDX-License-Identifier: Apache-2.0
// Replaces the blocklist of a running node, whose redirect threads each have a copy.
import { mkdtempDisposableSync, renameSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { expect, test } from 'vitest';
import { TestCluster } from '../harness/test-cluster.ts';

const patience = { timeout: 60_000, interval: 200 };
const feed = Array.from({ length: 200_000 }, (_, i) => `0.0.0.0 login-${i}.bad.example\n`).join('');

test('a node follows its blocklist, and survives the versions that it cannot use', { timeout: 170_000 }, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shortlink-blocklist-'));
  const path = join(folder.path, 'hosts.txt');
  const publish = (text: string): void => {
    writeFileSync(`${path}.new`, text);
    renameSync(`${path}.new`, path);
  };
  const set = [
    `links.blocklistFile=${path}`,
    'links.blocklistExemptions=login-2.bad.example',
    'redirect.threads=2',
    'node.memoryBytes=512MiB',
  ];
  await using cluster = await TestCluster.start({ nodes: 1, set });
  const node = cluster.node(0);
  const { api } = connect({ nodes: [node.api] });
  const problems = async () =>
    (await api.getCluster()).health.problems.filter(({ reason }) => reason === 'BlocklistUnusable');
  const visit = async (code: string): Promise<number> =>
    (await fetch(`${node.redirect}/${code}`, { redirect: 'manual', headers: { connection: 'close' } })).status;
  /** Visits on enough new connections to reach both threads. */
  const statuses = async (): Promise<string[]> =>
    Promise.all(
      ['listed', 'exempt', ''].map(async (code) =>
        [...new Set(await Promise.all(Array.from({ length: 12 }, async () => visit(code))))].join(),
      ),
    );

  await expect.poll(problems, patience).toMatchObject([{ message: expect.stringContaining('does not exist') }]);
  await api.createLink({ body: { code: 'listed', url: 'https://login-199999.bad.example/' } });
  await api.createLink({ body: { code: 'exempt', url: 'https://login-2.bad.example/' } });
  await api.putDomain({ domain: 'default', body: { rootUrl: 'https://login-1.bad.example/' } });
  await expect.poll(statuses, patience).toEqual(['302', '302', '302']);

  publish(feed);
  await expect.poll(statuses, patience).toEqual(['404', '302', '404']);
  await expect.poll(problems, patience).toEqual([]);
  await expect(api.createLink({ body: { url: 'https://login-7.bad.example/' } })).rejects.toThrow('on the blocklist');

  await node.terminate();
  await node.startUntilReady();
  expect(await statuses()).toEqual(['404', '302', '404']);

  publish('<html>Too many requests</html>\n');
  await expect.poll(problems, patience).toMatchObject([{ message: expect.stringContaining('previous version') }]);
  expect(await statuses()).toEqual(['404', '302', '404']);

  publish('other.example\n');
  await expect.poll(statuses, patience).toEqual(['302', '302', '302']);
});
