// SPDX-License-Identifier: Apache-2.0
// Runs the test suites of Redis and redis-py against a two-node cluster. One node owns the cache, and the other node
// forwards commands to the owner. This file also runs the programs in `clients`, which use popular Node.js libraries
// with their default settings.
import { execFile } from 'node:child_process';
import { connect as connectSocket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../client/src/index.ts';
import { findOnPath } from '../harness/debian-package.ts';
import { roomsReady } from '../harness/rooms-ready.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';
import { nodeClients, redisPySource, redisSource } from './downloads.ts';
import { pythonExclusions, runPythonSuite } from './python-suite.ts';
import { runTclSuite, tclExclusions } from './tcl-suite.ts';
import { judge } from './verdicts.ts';

const timeout = 15 * 60_000;
/** The databases that the redis-py tests select. */
const otherDatabases = [1, 2, 5, 9];
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 2, shards: 1, replicas: 1, hasResp: true });
  await roomsReady(cluster.nodes);
  const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
  for (const database of otherDatabases) await api.putCache({ cache: `db${database}`, body: { database } });
  for (const { respPort } of cluster.nodes) {
    const send = async (commands: string): Promise<string> => text(connectSocket(respPort, '127.0.0.1').end(commands));
    await eventually(
      'the node to serve the caches',
      async () => (await send('FLUSHALL\r\nDBSIZE\r\n')) === '+OK\r\n:0\r\n',
    );
  }
});
afterAll(async () => cluster[Symbol.asyncDispose]());

const programs = ['ioredis', 'node-redis', 'connect-redis', 'keyv', 'socket-io'];

it.for(programs)(
  'the %s client works against both the cache owner and a forwarding node',
  { timeout },
  async (name, { skip }) => {
    const clients = await nodeClients();
    if ('why' in clients) return skip(clients.why);
    const urls = cluster.nodes.map(({ respPort }) => `redis://127.0.0.1:${respPort}`);
    const args = [join(import.meta.dirname, 'clients', `${name}.js`), clients.folder, ...urls];
    const output = await promisify(execFile)(process.execPath, args, { timeout: 120_000 });
    expect(output).toEqual({ stdout: 'ok\n', stderr: '' });
  },
);

it.for([0, 1])('the Redis test suite passes on node %i', { timeout }, async (node, { skip }) => {
  if (findOnPath('tclsh') === undefined) return skip('tclsh is not on the PATH');
  const source = await redisSource();
  if ('why' in source) return skip(source.why);
  const results = await runTclSuite(source.folder, cluster.node(node).respPort);
  const { passed, ...problems } = judge(`redis-node${node}`, results, tclExclusions);
  expect(problems).toEqual({ failures: [], obsolete: [] });
  expect(passed).toBeGreaterThanOrEqual(110);
});

it.for([3, 2])('the redis-py test suite passes with RESP %i', { timeout }, async (protocol, { skip }) => {
  const source = await redisPySource();
  if ('why' in source) return skip(source.why);
  const results = await runPythonSuite(source.folder, cluster.node(protocol - 2).respPort, protocol);
  const { passed, ...problems } = judge(`redis-py-resp${protocol}`, results, pythonExclusions);
  expect(problems).toEqual({ failures: [], obsolete: [] });
  expect(passed).toBeGreaterThanOrEqual(240);
});
