// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@shortlink/client';
import { expect, it } from 'vitest';
import { shortlink } from '../e2e/harness/program.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import { releasedBuild } from './testing/released-build.ts';
import { adminToken } from './tools/admin-token.ts';
import { authEnv } from './tools/open-volumes.ts';

const domain = 'cafe.example';

it(
  'a report of release 0.9 keeps covering all domains, and can be limited to one without changing its URL',
  { timeout: 600_000, tags: ['slow'] },
  async ({ skip }) => {
    const { program } = await releasedBuild('0.9.0', skip);
    const data = mkdtempSync(join(tmpdir(), 'shortlink-upgraded-'));
    await using cluster = await TestCluster.start({ nodes: 1, shards: 1, data, program, env: authEnv(data) });
    const node = cluster.node(0);
    const { api } = connect({ nodes: [node.api], token: adminToken, timeoutMs: 60_000 });
    await api.putDomain({ domain, body: {} });
    for (const [code, count] of Object.entries({ [`menu@${domain}`]: 1, loan: 10 })) {
      await api.createLink({ body: { code, url: 'https://example.com/', tags: ['advent'] } });
      await api.importClicks({ body: { code, visits: [{ at: new Date().toISOString(), count }] } });
    }
    const { id, token } = await api.createSharedReport({ body: { tag: 'advent' } });
    const total = async (): Promise<number> => (await api.readSharedReport({ body: { token } })).total;

    await node.terminate();
    node.program = shortlink;
    await node.startUntilReady();
    await expect.poll(total, { timeout: 60_000, interval: 1000 }).toBe(11);
    await api.updateSharedReport({ id, body: { domain } });
    expect(await total()).toBe(1);
  },
);
