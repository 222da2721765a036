// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { expect, it } from 'vitest';
import { createLink, follow } from '../harness/links-api.ts';
import { findNginx, startNginx } from '../harness/nginx.ts';
import { root } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually, staysTrueFor } from '../harness/wait.ts';

const stale = 'https://example.com/stale';
const current = 'https://example.com/current';

it('the nginx of the manual sends visitors to a node without a quorum only if no node has one', async ({ skip }) => {
  const nginx = await findNginx();
  if ('why' in nginx || !hasOpenssl()) return skip('nginx and openssl are required');
  // A second cluster stands in for the majority, so that the destination shows which side has responded.
  await using minority = await TestCluster.start({ nodes: 3, shards: 1 });
  await using majority = await TestCluster.start({ nodes: 1, shards: 1 });
  const cutOff = minority.node(0);
  await createLink(cutOff, { url: stale, code: 'menu' });
  await createLink(majority.node(0), { url: current, code: 'menu' });
  await eventually('a read lease', async () =>
    /^shortlink_node_read_lease\S* 1$/m.test(await (await fetch(`${cutOff.ops}/metrics`)).text()),
  );
  for (const index of [1, 2]) await minority.node(index).kill();
  await eventually('a stale redirect', async () => (await follow(cutOff, 'menu')).isStale);
  await eventually('the node to be unready', async () => (await fetch(`${cutOff.redirect}/~ready`)).status === 503);

  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-proxy-'));
  makePair(directory.path, 'shortlink');
  const edited = readFileSync(join(root, 'docs/operations/nginx.conf'), 'utf8')
    .replaceAll(':7400 ', `:${new URL(cutOff.redirect).port} `)
    .replaceAll(':7401 ', `:${new URL(minority.node(1).redirect).port} `)
    .replaceAll(':7402 ', `:${new URL(majority.node(0).redirect).port} `);
  await using proxy = await startNginx(nginx.path, { folder: directory.path, basePort: 7400, prefix: '', edited });
  const destination = async (): Promise<string | undefined> => {
    const options = { port: proxy.port, host: '127.0.0.1', rejectUnauthorized: false };
    const request = get({ ...options, path: '/menu', headers: { host: 'go.example.com' } });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    response.resume();
    return response.headers.location;
  };

  // nginx tries a failed node again every two seconds.
  await staysTrueFor(5000, 'visitors reach the majority', async () => (await destination()) === current);
  await majority.node(0).kill();
  for (let visit = 0; visit < 10; visit++) expect(await destination()).toBe(stale);
});
