// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startGrpc } from '../../../servers/grpc/testing/grpc-fixture.ts';
import { adminToken, startApi } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

/**
 * Starts a node with the cache `c`. The CLI gets the node's gRPC address under two host names, so that the CLI can fail
 * over to a second address.
 */
async function start() {
  const grpc = await startGrpc();
  const api = await startApi({ caches: grpc.caches });
  onTestFinished(async () => void (await Promise.all([grpc.close(), api.server.close()])));
  const env = { SHORTLINK_TOKEN: adminToken, SHORTLINK_API: api.origin };
  const admin = async (line: string) => runCli(['cache', ...line.split(' ')], env);
  const addresses = `127.0.0.1:${grpc.port},localhost:${grpc.port}`;
  const keys = async (line: string) => runCli([...line.split(' '), '--grpc', addresses], env);
  await admin('create c --database 3');
  return { caches: grpc.caches, admin, keys };
}

it('cache create changes only the specified settings of an existing cache', async () => {
  const { admin } = await start();
  await admin('create c --size 2MiB');
  expect((await admin('list')).out).toMatch(/^c +2MiB +3 +n0 /m);
  expect((await admin('delete c')).exitCode).toBe(0);
  expect((await admin('delete c')).exitCode).toBe(3);
});

it('the key commands operate on a cache when --cache is given', async () => {
  const { keys } = await start();
  for (const key of ['b', 'a', 'é']) await keys(`set ${key} value --cache c --ttl 30s`);
  expect((await keys('get é --cache c')).out).toBe('value');
  expect((await keys('get é')).exitCode).toBe(3);
  expect((await keys('scan --limit 2 --cache c')).out).toMatch(/\na +30s +value\nb +30s +value$/);
  expect((await keys('delete a --cache c')).exitCode).toBe(0);
  expect((await keys('get a --cache c')).exitCode).toBe(3);
});

it.each([
  'set a 1 --ttl 1s',
  'set a 1 --cache c --if-revision 0',
  'set a 1 --cache c --ack all',
  'scan --cache c --reverse',
])('`%s` is a usage error', async (line) => {
  const { keys } = await start();
  expect(await keys(line)).toMatchObject({ exitCode: 2, err: expect.stringContaining('--cache') as unknown });
});

it('a cache write with an unknown outcome is not sent to another node', async () => {
  const { caches, keys } = await start();
  const set = vi.spyOn(caches, 'set').mockRejectedValue(new ServiceError('timeout', 'the outcome is unknown'));
  expect((await keys('set a 1 --cache c')).err).toContain('the outcome is unknown');
  expect(set).toHaveBeenCalledOnce();
});
