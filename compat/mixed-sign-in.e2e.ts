// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { expect, it } from 'vitest';
import { cli } from '../e2e/harness/command-line.ts';
import { startOidcProvider, testClient } from '../e2e/harness/oidc-provider.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { SignInClient } from '../e2e/harness/sign-in-client.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import type { TestNode } from '../e2e/harness/test-node.ts';
import { eventually } from '../e2e/harness/wait.ts';
import { releasedBuild } from './testing/histories/drivers/real-node.ts';

const token = 'admin-token-of-the-mixed-cluster';
const problem = 'users require feature level 5';

it(
  'a release 0.3 node is never sent user records, but it accepts sessions that the current version creates',
  { timeout: 20 * 60_000, tags: ['slow'] },
  async ({ skip }) => {
    const { program } = await releasedBuild('0.3.0', skip);
    const data = mkdtempSync(join(tmpdir(), 'shortlink-mixed-'));
    writeFileSync(join(data, 'token'), token);
    writeFileSync(join(data, 'secret'), testClient.secret);
    await using cluster = await TestCluster.start({
      nodes: 3,
      shards: 1,
      data,
      program,
      lacksAuditLog: true,
      set: [`auth.adminTokenFile=${data}/token`],
    });
    const publicUrl = cluster.node(0).api;
    await using provider = await startOidcProvider({
      redirectUri: `${publicUrl}/api/v1/session:callback`,
      accounts: { ann: {} },
    });
    const upgrade = async (node: TestNode): Promise<void> => {
      await node.terminate();
      node.program = shortlink;
      node.start({
        SHORTLINK_API_PUBLIC_URL: publicUrl,
        SHORTLINK_OIDC_ISSUER: provider.issuer,
        SHORTLINK_OIDC_CLIENT_ID: testClient.id,
        SHORTLINK_OIDC_CLIENT_SECRET_FILE: join(data, 'secret'),
        SHORTLINK_OIDC_DEFAULT_ROLE: 'member',
      });
      await cluster.ready();
    };
    await upgrade(cluster.node(0));

    const { api } = connect({ nodes: [publicUrl], token, timeoutMs: 60_000 });
    await api.createLink({ body: { url: 'https://example.com/', title: 'Waits for level 4' } });
    const id = '0'.repeat(24);
    await expect(api.updateUser({ id, body: { disabled: true } })).rejects.toThrow(problem);
    await expect(api.deleteUser({ id })).rejects.toThrow(problem);
    expect(await (await new SignInClient(publicUrl).signIn('ann')).text()).toContain(problem);
    const headers = { 'x-shortlink-session': '1', 'content-type': 'application/json' };
    const created = await fetch(`${publicUrl}/api/v1/session`, {
      method: 'POST',
      headers,
      body: JSON.stringify({ token }),
    });
    const cookie = created.headers.get('set-cookie')?.split(';')[0] ?? '';
    expect((await fetch(`${cluster.node(1).api}/api/v1/session`, { headers: { ...headers, cookie } })).status).toBe(
      200,
    );
    expect(cluster.pids()).toHaveLength(3);

    for (const node of cluster.nodes.slice(1)) await upgrade(node);
    await eventually(
      'the feature level to be raised to 5',
      async () => (await cli(cluster, 'level', '--raise', '5', '--token', token)).exitCode === 0,
      60_000,
    );
    await eventually(
      'a successful sign-in',
      async () => (await new SignInClient(publicUrl).signIn('ann')).status === 303,
    );
  },
);
