// SPDX-License-Identifier: Apache-2.0
// Uses the CLI with a saved login, as docs/cli.md describes it.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { shortlink } from '../harness/program.ts';
import { openTerminal } from '../harness/terminal.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const token = 'token-of-the-login-scenario';

test.runIf(process.platform === 'linux')(
  'a login hides its key, serves HTTP and gRPC commands, and can be undone',
  async () => {
    const data = mkdtempSync(join(tmpdir(), 'shortlink-login-'));
    writeFileSync(join(data, 'token'), token);
    writeFileSync(join(data, 'key.txt'), `\uFEFF${token}\r\n`);
    await using cluster = await TestCluster.start({
      nodes: 1,
      shards: 2,
      data,
      set: [`auth.adminTokenFile=${data}/token`],
    });
    const { api, grpc, redirect } = cluster.node(0);
    const terminal = openTerminal('sh', data, { HOME: data, PATH: `${dirname(shortlink)}:${process.env['PATH']}` });
    const run = async (line: string): Promise<string> => terminal.type(`shortlink ${line}; echo exit=$?\n`, /exit=\d/);
    const enterKey = async (keys: string): Promise<string> => {
      await terminal.type(`shortlink login ${api}/console/; echo exit=$?\n`, /API key: /);
      return terminal.type(keys, /exit=\d/);
    };

    expect(await enterKey('\u0003')).toContain('exit=2');
    const shown = await enterKey(`${token}\r`);
    expect(shown).toContain(`logged in to ${api} as`);
    expect(shown).not.toContain(token);
    expect(await run('link create https://example.com/ --code sale --expires-at 2099-03-01')).toContain(
      `${redirect}/sale`,
    );
    expect(await run('link list')).toMatch(/sale +https:\/\/example.com\/ +2099-03-0/);
    expect(await run('ping')).toContain('exit=0');

    expect(await run(`login ${api} --grpc ${grpc} < key.txt`)).toContain('exit=0');
    expect(await run(`watch ${redirect}/sale | head -n 1`)).toContain('https://example.com/');
    expect(await run('logout')).toContain('deleted');
    expect(await run(`key get a --api ${api} --grpc ${grpc}`)).toContain('set SHORTLINK_TOKEN');
  },
);
