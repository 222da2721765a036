// SPDX-License-Identifier: Apache-2.0
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { visitWithRetry } from '../harness/links-api.ts';
import { shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const rows = 8000;

it(
  'if an import is killed and two processes rerun it concurrently, each link is created exactly once',
  { tags: ['smoke'], timeout: 300_000 },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 3, shards: 2 });
    const env = { ...process.env, SHORTLINK_API: cluster.nodes.map(({ api }) => api).join(',') };
    const cli = async (...args: string[]) => (await promisify(execFile)(shortlink, args, { env })).stdout;
    const [input, output] = [join(cluster.data, 'links.csv'), join(cluster.data, 'links.ndjson')];
    const lines = Array.from(
      { length: rows },
      (_, i) => `${i % 100 === 1 ? '' : `${(i % 36).toString(36)}-${i}`};https://example.com/${i};2`,
    );
    writeFileSync(input, ['Code;URL;Clicks', ...lines].join('\r\n'));

    const killed = spawn(shortlink, ['import', input], { env, stdio: 'ignore' });
    const isImported = async () => (await fetch(`${cluster.node(1).api}/api/v1/links/0-0`)).ok;
    await eventually('the first batch', isImported, 90_000);
    killed.kill('SIGKILL');
    await Promise.all([once(killed, 'exit'), cluster.node(0).kill()]);

    for (const text of await Promise.all([1, 2].map(async () => cli('import', input, '--output', 'json')))) {
      const { created, exists } = JSON.parse(text) as { created: number; exists: number };
      expect(created + exists).toBe(rows);
    }
    await cli('export', '--out', output);
    const links = readFileSync(output, 'utf8')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { url: string; clicks: number });
    expect([links.length, new Set(links.map(({ url }) => url)).size]).toEqual([rows, rows]);
    expect(new Set(links.map(({ clicks }) => clicks))).toEqual(new Set([2]));
    expect((await visitWithRetry(cluster.node(1), 'z-35')).location).toBe('https://example.com/35');
  },
);
