// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { freeBasePort } from '../../../../e2e/harness/ports.ts';
import { withDevLive } from './live-address.ts';
import { createNodes } from './node-directories.ts';
import type { DevNode } from './node-directories.ts';

const unused = { out: () => undefined, outBytes: () => undefined, isOutputGone: () => false, rewrite: undefined };
const io = { ...unused, err: () => undefined, env: {} };
let data: string;
let port: number;
beforeEach(async () => {
  data = mkdtempSync(join(tmpdir(), 'dev-'));
  port = (await freeBasePort(1)) + 500;
});
afterEach(() => rmSync(data, { recursive: true }));

/** Creates a node whose HTTP API port is `port` minus 400, so that its default live port is `port`. */
function node(...settings: readonly (readonly [string, string])[]): DevNode {
  const api = ['api.address', `127.0.0.1:${port - 400}`] as const;
  return defined(
    createNodes([], { data, indexes: [0], basePort: undefined, settings: new Map([api, ...settings]) }, io)[0],
    'a node',
  );
}

const addressOf = async ({ config, configFile }: DevNode): Promise<unknown> =>
  (await withDevLive(config, configFile)).config.live.address;

it('if live.address is unset, a dev node uses a default live port but does not save the port in its configuration', async () => {
  const created = node();
  expect(readFileSync(created.configFile, 'utf8')).not.toContain('live');
  expect(await addressOf(created)).toBe(`127.0.0.1:${port}`);
});

it('the node starts without the live listener if the default live port is in use', async () => {
  const other = createServer().listen(port, '127.0.0.1');
  await once(other, 'listening');
  const { config, configFile } = node();
  const { config: same, warning } = await withDevLive(config, configFile);
  expect(same).toBe(config);
  expect(warning).toMatch(/^node0 does not serve watches: .* is in use by/);
  other.close();
});

it('the default live port is not used if live.address is set or if another listener is configured for that port', async () => {
  expect(await addressOf(node(['live.address', '']))).toBe('');
  rmSync(join(data, 'node0'), { recursive: true });
  expect(await addressOf(node(['ops.address', `127.0.0.1:${port}`]))).toBeUndefined();
});

it('a node outside the dev directories gets no live listener', async () => {
  const { config } = node();
  expect((await withDevLive(config, undefined)).config).toBe(config);
  expect((await withDevLive(config, '/etc/shortlink/config.yaml')).config).toBe(config);
});
