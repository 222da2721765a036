// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { CrashCluster, storeOver } from './testing/crash-cluster.ts';
import type { CrashClusterOptions } from './testing/crash-cluster.ts';

/** Cuts the power during the step that acknowledges a write. Everything that was not fsynced is lost. */
async function lostAfterAcknowledgement(options: CrashClusterOptions): Promise<readonly string[]> {
  const cluster = await new CrashCluster(options).form();
  const lost: string[] = [];
  for (const code of ['a', 'b', 'c', 'd']) {
    const pending = cluster.create(0, code);
    while (pending.status === undefined) await cluster.settle();
    expect(pending.status).toBe('ok');
    cluster.crash(0, 0);
    cluster.start(0);
    await cluster.until('the restart', () => cluster.engine(0).health().ready);
    if (!(await cluster.reads(0, code))) lost.push(code);
  }
  return lost;
}

it('a single-member group acknowledges only durable writes (etcd#14370, nats#7564)', async () => {
  expect(await lostAfterAcknowledgement({})).toEqual([]);
});

it('a single-member group that skips the fsync loses acknowledged writes', async () => {
  const lazy: CrashClusterOptions['wrapStore'] = (disk) =>
    storeOver(disk, {
      write: (batch, { sync }) => disk.write(batch, { sync: sync && disk.scan('state', all, { limit: 3 }).length < 2 }),
    });
  expect((await lostAfterAcknowledgement({ wrapStore: lazy })).length).toBeGreaterThan(0);
});

const all = { gte: new Uint8Array(0), lt: new Uint8Array(16).fill(0xff) };
