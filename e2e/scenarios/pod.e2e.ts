// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { freeBasePort } from '../harness/ports.ts';
import { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';

let data: string;
let node: TestNode;

/** Configures one node like a pod, with files for its zone, its fence and its tokens. */
beforeEach(async () => {
  data = mkdtempSync(join(tmpdir(), 'shortlink-pod-'));
  const basePort = await freeBasePort(1);
  node = new TestNode(data, 0, basePort);
  mkdirSync(node.folder);
  const at = (offset: number): string => `127.0.0.1:${basePort + offset}`;
  const options = {
    'node.name': 'links-0',
    'node.zoneFile': join(data, 'zone'),
    'node.zoneWaitMs': 60_000,
    'node.fenceFile': join(data, 'fenced'),
    'data.dir': node.folder,
    'cluster.initialNodes': [`links-0=${at(300)}`],
    'cluster.join': [at(300), 'nowhere.invalid:8083'],
    'redirect.address': at(0),
    'api.address': at(100),
    'grpc.address': at(200),
    'peer.address': at(300),
    'ops.address': at(400),
    'auth.adminTokenFile': join(data, 'token'),
    'auth.tokensFile': join(data, 'tokens'),
    'shutdown.lameDuckMs': 0,
    'cluster.removalNoticeMs': 3000,
  };
  writeFileSync(join(node.folder, 'config.yaml'), JSON.stringify(options));
  replace('token', 'first\n');
});
afterEach(() => {
  node.stopIfRunning();
  rmSync(data, { recursive: true, force: true });
});

/** Replaces a file atomically, as Kubernetes does in mounted volumes. */
function replace(name: string, text: string): void {
  writeFileSync(join(data, `.${name}`), text);
  renameSync(join(data, `.${name}`), join(data, name));
}

async function cluster(token: string): Promise<{ readonly status: number; readonly zones: readonly unknown[] }> {
  const response = await fetch(`${node.api}/api/v1/cluster`, { headers: { authorization: `Bearer ${token}` } });
  const body = (await response.json()) as { readonly nodes?: readonly { readonly zone?: unknown }[] };
  return { status: response.status, zones: body.nodes?.map(({ zone }) => zone) ?? [] };
}

async function startup(): Promise<number> {
  return (await fetch(`${node.ops}/startupz`)).status;
}

it('while a node waits for its zone file, it reports the reason and exits immediately on SIGTERM', async () => {
  node.start();
  await eventually(
    'the node to report that its zone file is missing',
    async () => (await node.health())?.waitingFor?.includes('zone to appear') === true,
  );
  expect(await startup()).toBe(503);
  expect(node.isRunning()).toBe(false);
  node.signalStarted('SIGTERM');
  expect(await node.exitCode()).toBe(0);
});

it('a node loads a changed zone and changed tokens without a restart', async () => {
  node.start();
  await eventually(
    'the node to report that its zone file is missing',
    async () => (await node.health())?.waitingFor?.includes('zone to appear') === true,
  );
  replace('zone', 'east');
  await eventually('readiness', async () => node.isReady());
  expect(await startup()).toBe(200);
  const pid = node.pid();
  expect(await cluster('first')).toEqual({ status: 200, zones: ['east'] });

  replace('zone', 'west');
  await eventually('the new zone to be loaded', async () => (await cluster('first')).zones[0] === 'west');

  replace('token', 'second\n');
  await eventually('the new token to be accepted', async () => (await cluster('second')).status === 200);
  expect((await cluster('first')).status).toBe(401);
  // If the token file is malformed, the old tokens remain valid.
  replace('tokens', 'nonsense\n');
  await eventually('the log to report the malformed file', () => node.log.includes('keeping the previous tokens'));
  expect((await cluster('second')).status).toBe(200);
  expect(node.pid()).toBe(pid);
});

it('a fenced node exits after a notice period, and does not start again until the fence is removed', async () => {
  replace('zone', 'east');
  node.start();
  await eventually('readiness', async () => node.isReady());
  replace('fenced', 'true');
  await eventually('the readiness probe to fail', async () => (await fetch(`${node.ops}/readyz`)).status === 503);
  expect((await cluster('first')).status).toBe(200);
  expect(await node.exitCode()).toBe(0);
  node.start();
  await eventually(
    'the node to report that it is fenced',
    async () => (await node.health())?.waitingFor?.includes('fence') === true,
  );
  expect(node.isRunning()).toBe(false);
  replace('fenced', '');
  await eventually('readiness', async () => node.isReady());
});

it('a node keeps its zone when it restarts without the zone file', async () => {
  replace('zone', 'east');
  node.start();
  await eventually('readiness', async () => node.isReady());
  await node.terminate();
  rmSync(join(data, 'zone'));
  node.start();
  await eventually('readiness', async () => node.isReady());
  expect((await cluster('first')).zones).toEqual(['east']);
});
