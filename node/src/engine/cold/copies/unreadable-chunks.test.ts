// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { addChunk, startBackupCluster } from '../../recovery/backup/testing/backup-cluster.ts';
import { firstNameIn, keysOf } from '../../recovery/backup/testing/keys.ts';

async function start(nodes: number) {
  const { chunks, bucket, run } = await startBackupCluster({}, { nodes, sealAfterBytes: 4000 });
  await addChunk(chunks, 0);
  await run('create', 'first');
  const name = firstNameIn(bucket, '/chunks/');
  const problems = () => chunks.nodes.flatMap(({ driver }) => driver.unreadable.problems);
  const scrub = async (repair: boolean) => {
    const { maintenance } = defined(chunks.nodes[0], 'node');
    await maintenance.start({ kind: 'scrub', repair });
    for (let round = 0; round < 200; round++) {
      await chunks.round();
      const { state } = defined(await maintenance.job(), 'job');
      if (state.kind === 'done') return state.report.shards;
    }
    return expect.fail('the scrub did not finish');
  };
  const dropCopies = async () => Promise.all(chunks.nodes.map(async ({ context }) => context.dropCopy(name)));
  return { chunks, bucket, name, problems, scrub, dropCopies };
}

it.each([
  ['corrupt', 1],
  ['missing', 3],
])('reports a %s chunk without a copy on %i nodes, and repairs it from the backup store', async (problem, nodes) => {
  const { chunks, name, problems, scrub, dropCopies } = await start(nodes);
  if (problem === 'corrupt') chunks.bucket.corrupt(name, 20);
  else chunks.bucket.delete(name);
  await dropCopies();
  await chunks.until('the problem is reported', () => problems().length > 0);
  expect(problems()[0]).toEqual({ reason: 'ChunkUnreadable', message: expect.stringContaining(name) });
  expect(await scrub(true)).toMatchObject([{ findings: [{ name, problem, repair: 'repaired' }] }]);
  await chunks.until('the problem is cleared', () => problems().length === 0);
  expect((await keysOf(chunks))[0]).toBe('x'.repeat(5000));
});

it('reports a lost object within an hour although a node has a copy, until it is repaired', async () => {
  const { chunks, name, problems, scrub } = await start(1);
  chunks.bucket.delete(name);
  chunks.cluster.nowMs += 3_600_000;
  await chunks.until('the problem is reported', () => problems()[0]?.reason === 'ChunkObjectDamaged');
  expect(await scrub(true)).toMatchObject([{ findings: [{ name, repair: 'repaired' }] }]);
  expect(problems()).toEqual([]);
});

it('reports the loss of the last copy, and keeps a damaged object if its backup is damaged too', async () => {
  const { chunks, bucket, name, problems, scrub, dropCopies } = await start(1);
  chunks.bucket.corrupt(name, 20);
  bucket.corrupt(name, 21);
  const damaged = chunks.bucket.get(name);
  await scrub(false);
  for (let round = 0; round < 10; round++) await chunks.round();
  expect(problems()).toMatchObject([{ reason: 'ChunkObjectDamaged' }]);
  await dropCopies();
  chunks.cluster.nowMs += 60_000;
  expect(await scrub(true)).toMatchObject([{ findings: [{ repair: 'lost' }] }]);
  await chunks.until('the problem is reported', () => problems()[0]?.reason === 'ChunkUnreadable');
  expect(chunks.bucket.get(name)).toEqual(damaged);
});
