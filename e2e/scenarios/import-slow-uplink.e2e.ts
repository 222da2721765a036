// SPDX-License-Identifier: Apache-2.0
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { TcpProxy } from '../harness/tcp-proxy.ts';
import { TestCluster } from '../harness/test-cluster.ts';

it('an import ends if its upload stalls, and succeeds over 200 kbit/s', async () => {
  await using cluster = await TestCluster.start({ nodes: 1 });
  const file = join(cluster.data, 'links.csv');
  const rows = Array.from({ length: 1000 }, (_, i) => `c${i},https://example.com/${'page/'.repeat(36)}${i}\n`);
  writeFileSync(file, `code,url\n${rows.join('')}`);
  let stalls = true;
  const up = (_socket: number, bytes: Buffer): void => {
    if (stalls && bytes.includes('"c0"')) proxy.hold();
  };
  const port = Number(new URL(cluster.node(0).api).port);
  await using proxy = await TcpProxy.open({
    host: '127.0.0.1',
    port,
    uplinkKbits: 200,
    observe: { up, down: () => {} },
  });
  const remote = { nodes: [{ api: `http://127.0.0.1:${proxy.port}` }] };

  expect(await cli(remote, 'import', file, '--dry-run', '--timeout', '3s')).toMatchObject({ exitCode: 5 });
  stalls = false;
  proxy.heal();
  expect(await cli(remote, 'import', file)).toMatchObject({ exitCode: 0, out: '1000 created' });
});
