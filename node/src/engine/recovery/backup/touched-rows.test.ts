// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { expect, it, vi } from 'vitest';
import type { Command } from '../../../core/statemachine/commands/table.ts';
import { createLinks, dedup, kvPut } from '../../../core/statemachine/testing/commands.ts';
import { RoleReader } from '../../cold/base/node-role.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import { engineAt, write } from '../../testing/engine-client.ts';
import { checkpointed, listOf } from './testing/checkpoints.ts';
import { touchedRows } from './touched-rows.ts';
import type { TouchedRows } from './touched-rows.ts';

async function touchedBy(command: Command): Promise<TouchedRows> {
  const chunks = await ChunkCluster.start({ nodes: 1, sealAfterBytes: 1e9 });
  const { index: after } = await checkpointed(chunks);
  await write(chunks.cluster, engineAt(chunks.cluster, 0), command);
  const { index } = await checkpointed(chunks);
  const { context } = defined(chunks.nodes[0], 'node');
  const reading = new RoleReader(context, 1).read();
  await chunks.round();
  const { replica: replicaId } = defined((await reading)?.replicas.get(1), 'replica');
  const { reader, yieldThread } = context;
  const scan = reader.scan.bind(reader);
  vi.spyOn(reader, 'scan').mockImplementation((...call) =>
    scan(...call).map(({ key, value }) => ({ key, value: Buffer.from(value) })),
  );
  const [touched] = await listOf(touchedRows(reader, { shard: 1, replicaId }, { after, index }, yieldThread));
  return defined(touched, 'touched rows');
}

it('includes the idempotency key of every link in a batch', async () => {
  const linkDedups = [dedup(), dedup()];
  const command = createLinks(['aaaa1111', 'bbbb2222'], { linkDedups });
  const { dedupKeys } = await touchedBy(command);
  expect(dedupKeys).toEqual([command.dedup, ...linkDedups].map(({ key }) => key));
});

it('copies keys so that whole log entries are not kept in memory, even if RocksDB returns Buffers', async () => {
  const { points, dedupKeys } = await touchedBy(kvPut('key', 'x'.repeat(100_000)));
  expect([...points.map(({ suffix }) => suffix), ...dedupKeys].map(({ buffer }) => buffer.byteLength)).toEqual([3, 16]);
});
