// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { describe, expect, it, vi } from 'vitest';
import { noFaults } from '../../../../sim/object-store/object-faults.ts';
import type { ObjectFaults } from '../../../../sim/object-store/object-faults.ts';
import { referencedNames } from '../../../core/lifecycle/object-status.ts';
import { createLink, deleteLink, kvDelete, kvPut } from '../../../core/statemachine/testing/commands.ts';
import type { AdminRequest } from '../../../ports/admin.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { servicesOver, userPolicy } from '../../../servers/testing/api-fixture.ts';
import { signIn } from '../../../services/people/provider-sign-in.ts';
import { readLifecycleNow } from '../../cold/base/read-lifecycle-now.ts';
import { getDocument, putDocument } from '../../cold/object-store/documents.ts';
import { ChunkCluster } from '../../cold/testing/chunk-cluster.ts';
import type { ChunkClusterOptions, ChunkNode } from '../../cold/testing/chunk-cluster.ts';
import { ReshardingCluster } from '../../resharding/testing/resharding-cluster.ts';
import { keysOf, namesIn, putKey, restoreInto } from '../backup/testing/keys.ts';
import { restoreContext, restoreInMemory } from '../restore/testing/restore-in-memory.ts';
import {
  keep,
  noDeadline,
  pausesOf,
  restoredValues,
  runFor,
  snapshotOf,
  withBackupStore,
} from './testing/two-histories.ts';

const anotherHistory: unknown = expect.stringContaining('another history');

function nodeOf({ nodes }: ChunkCluster): ChunkNode {
  return defined(nodes[0], 'node');
}

async function admin(chunks: ChunkCluster, request: AdminRequest): Promise<void> {
  await chunks.atRest(nodeOf(chunks).context.shards.admin(request, noDeadline));
}

/** Passes the finding to the engine, as the chunk thread does. */
function reportSupersession(chunks: ChunkCluster): void {
  const { engine, context } = nodeOf(chunks);
  engine.member.problems.report('chunk', problemIf('Superseded', context.supersession.message));
}

/** Starts a cluster with the value `shared`, and lets a copy of it store the value `other`. */
async function fork(settings: ChunkClusterOptions, length = 0) {
  const options = withBackupStore(settings);
  const original = await ChunkCluster.start(options);
  await putKey(original, 0, 'shared'.padEnd(length));
  await runFor(original);
  const start = snapshotOf(original, options);
  const other = await start();
  await putKey(other, 1, 'other'.padEnd(length));
  await runFor(other);
  return { original, other, start, bucket: original.bucket, backups: options.backups.bucket };
}

describe('a second history (M-I13)', () => {
  it.each([
    { nodes: 1, machines: 'stopped', writes: 1 },
    { nodes: 3, machines: 'stopped', writes: 12 },
    { nodes: 3, machines: 'running', writes: 12 },
    { nodes: 1, machines: 'tokenless', writes: 1 },
    { nodes: 3, machines: 'tokenless', writes: 12 },
  ])('a snapshot of $nodes $machines machines can keep either history', async ({ nodes, machines, writes }) => {
    const { original, start, bucket, backups } = await fork({ nodes });
    if (machines === 'tokenless') deleteTokens(original);
    const before = namesIn(bucket);
    const chunks = machines === 'running' ? original : await start();
    for (let i = 0; i < writes; i++) await putKey(chunks, 2, 'kept');
    const { backups: requests } = nodeOf(chunks);
    await chunks.atRest(requests.submit({ kind: 'create', backup: 'early' }, noDeadline));
    await runFor(chunks);
    expect(pausesOf(chunks)).toEqual(chunks.nodes.map(() => anotherHistory));
    expect((await chunks.atRest(requests.status(noDeadline))).jobs).toMatchObject([
      { state: 'failed', message: anotherHistory },
    ]);
    await expect(chunks.atRest(requests.submit({ kind: 'create', backup: 'late' }, noDeadline))).rejects.toThrow(
      'keep-history',
    );
    expect(namesIn(bucket)).toEqual(expect.arrayContaining(before));
    expect(await restoredValues(bucket)).toEqual(['shared', 'other']);

    expect(await keep(chunks)).toMatchObject({ state: 'kept' });
    await chunks.until('the backup', () => namesIn(backups, 'backups/').length > 0);
    expect(pausesOf(chunks)).toEqual([]);
    expect(await restoredValues(bucket)).toEqual(['shared', 'kept']);
    expect(await restoredValues(backups, { backup: 'latest' })).toEqual(['shared', 'kept']);
    expect(await keep(chunks)).toEqual({ state: 'unchanged' });
  });

  it.each([true, false])('a rollback of only the cluster map is detected (stored tokens: %s)', async (hasTokens) => {
    const options = { nodes: 1 };
    const other = await ChunkCluster.start(options);
    await runFor(other);
    const start = snapshotOf(other, options);
    await admin(other, {
      type: 'changeDomains',
      command: { type: 'putDomain', domain: { name: 'a.example', aliases: [] } },
    });
    await runFor(other);
    if (!hasTokens) deleteTokens(other);
    const chunks = await start();
    await runFor(chunks);
    expect(pausesOf(chunks)).toEqual([anotherHistory]);
  });

  it('a restart raises no alarm, and the next checkpoint is incremental', async () => {
    const { other } = await fork({ nodes: 3 });
    expect(pausesOf(other)).toEqual([]);
    expect((await newestCheckpoint(other)).checkpoint.parts.at(-1)?.kind).toBe('changes');
  });

  it('a checkpoint without a history stamp is replaced by a full one, even in an idle shard', async () => {
    const options = { nodes: 1 };
    const { other, bucket } = await fork(options);
    const { name, checkpoint } = await newestCheckpoint(other);
    bucket.delete(name);
    const mixed = { ...checkpoint, history: undefined, parts: checkpoint.parts.slice(-1) };
    await other.atRest(putDocument(nodeOf(other).context, name, mixed));
    expect(await restoredValues(bucket)).toEqual(['other']);
    await runFor(await snapshotOf(other, options)());
    expect(await restoredValues(bucket)).toEqual(['shared', 'other']);
  });
});

/** Leaves only the documents to reveal another history, as in a store to which no token was ever written. */
function deleteTokens(chunks: ChunkCluster): void {
  for (const name of chunks.objects('/history/token/')) chunks.bucket.delete(name);
}

async function newestCheckpoint(chunks: ChunkCluster) {
  const name = defined(chunks.objects('/checkpoints/').at(-1), 'a checkpoint');
  const read = getDocument(nodeOf(chunks).context, { kind: 'checkpoint', clusterId: undefined, name });
  return { name, checkpoint: defined(await chunks.atRest(read), 'a checkpoint') };
}

it('a rollback is detected after the log has been compacted, and again after a restart', async () => {
  const { start, bucket } = await fork({ nodes: 1, config: { compactEntries: 5 } });
  const before = namesIn(bucket);
  const chunks = await start();
  for (let i = 0; i < 40; i++) await putKey(chunks, 2, 'kept');
  await runFor(chunks);
  const restarted = await snapshotOf(chunks, { nodes: 1, sealAfterBytes: 1e9 })();
  await runFor(restarted);
  expect([...pausesOf(chunks), ...pausesOf(restarted)]).toEqual([anotherHistory, anotherHistory]);
  expect(namesIn(bucket).filter((name) => !name.includes('/history/fork/'))).toEqual(before);
});

it('a meta group replica that catches up from a Raft snapshot has the current token', async () => {
  const chunks = await ChunkCluster.start({ nodes: 3, config: { compactEntries: 5 } });
  const { cluster } = chunks;
  const follower = defined(
    cluster.engines.findLast(({ replicas }) => !replicas.leads(metaShardId)),
    'a follower',
  );
  const replica = () => defined(follower.replicas.byShard.get(metaShardId), 'a replica');
  const before = replica().log.lastIndex();
  cluster.network.cut(follower.nodeId);
  const { history, shards } = nodeOf(chunks).context;
  const { clusterId } = defined(shards.map(), 'the map');
  let sequence = 0;
  for (let i = 0; i < 40; i++) ({ sequence } = await chunks.atRest(history.stamp(clusterId, 0)));
  await cluster.run(50);
  const leader = cluster.engines.find(({ replicas }) => replicas.leads(metaShardId))?.replicas.byShard.get(metaShardId);
  expect(leader?.log.firstIndex()).toBeGreaterThan(before + 1);
  cluster.network.heal(follower.nodeId);
  await cluster.until('the snapshot', () => replica().machine.appliedIndex === leader?.machine.appliedIndex);
  expect(replica().machine).toHaveProperty('state.historyToken.sequence', sequence);
});

it('a snapshot from before the first history token can be kept', async () => {
  const original = await ChunkCluster.start({ nodes: 1 });
  await putKey(original, 0, 'kept');
  await runFor(await snapshotOf(original, { nodes: 1 })());
  await runFor(original);
  expect(original.objects('/history/token/')).not.toEqual([]);
  expect(pausesOf(original)).toEqual([anotherHistory]);
  await keep(original);
  expect(pausesOf(original)).toEqual([]);
  expect(await restoredValues(original.bucket)).toEqual(['kept']);
});

it('the other history stays restorable for the retention window, and is then deleted (M-I22)', async () => {
  const window = { lengthMs: 2 * 3_600_000, graceMs: 0, sweepEveryMs: 1000 };
  const collector = { minAgeMs: 1000, orphanMinAgeMs: 2000 };
  const { start, bucket } = await fork({ nodes: 1, sealAfterBytes: 1000, collector, work: { window } }, 1500);
  const chunks = await start();
  await putKey(chunks, 2, 'kept');
  await runFor(chunks);
  const kept = await keep(chunks);
  const cluster = defined(kept.state === 'kept' ? kept.savedCluster : undefined, 'the saved history');
  chunks.cluster.nowMs += window.lengthMs - 60_000;
  await runFor(chunks);
  expect(await restoredValues(bucket, { cluster })).toEqual(['shared', 'other']);
  expect(await restoredValues(bucket)).toEqual(['shared', 'kept']);
  expect(chunks.objects(`${cluster}/chunks/`)).not.toEqual([]);
  chunks.cluster.nowMs += 3_600_000;
  await chunks.until('the deletion', () => chunks.objects(`${cluster}/`).length === 0);
  expect(await restoredValues(bucket)).toEqual(['shared', 'kept']);
});

it('a restored cluster deletes the history that its source has saved, unless it was restored from it', async () => {
  const work = { window: { lengthMs: 2 * 3_600_000, graceMs: 0, sweepEveryMs: 1000 } };
  for (const restoresSaved of [false, true]) {
    const { start, bucket } = await fork({ nodes: 1, work });
    const chunks = await start();
    await runFor(chunks);
    const kept = await keep(chunks);
    const saved = defined(kept.state === 'kept' ? kept.savedCluster : undefined, 'the saved history');
    const options = restoresSaved ? { cluster: saved, again: true, adopt: true } : {};
    const { platters, report } = await restoreInMemory(restoreContext(bucket, chunks.cluster.nowMs), 1, options);
    const restored = await ChunkCluster.start({ nodes: 1, bucket, platters, work });
    restored.cluster.nowMs = chunks.cluster.nowMs + 3_600_000;
    await runFor(restored);
    expect(namesIn(bucket, `${saved}/`)).not.toEqual([]);
    restored.cluster.nowMs += 2 * 3_600_000;
    await runFor(restored);
    expect(namesIn(bucket, `${saved}/`).length > 0).toBe(restoresSaved);
    expect(namesIn(bucket, `${report.from}/manifests/`)).not.toEqual([]);
  }
});

it('an interrupted command does not replace the saved history with what remains of it (M-I22)', async () => {
  const window = { lengthMs: 3_600_000, graceMs: 0, sweepEveryMs: 1000 };
  const { start, bucket } = await fork({ nodes: 1, work: { window } });
  const chunks = await start();
  await runFor(chunks);
  vi.spyOn(nodeOf(chunks).context.history, 'overtake').mockRejectedValueOnce(new ObjectStoreError('denied', 'no'));
  await expect(keep(chunks)).rejects.toThrow('can be repeated');
  const kept = await keep(chunks);
  const cluster = defined(kept.state === 'kept' ? kept.savedCluster : undefined, 'the saved history');
  expect(await restoredValues(bucket, { cluster })).toEqual(['shared', 'other']);
  const beside = { ...restoreContext(bucket, chunks.cluster.nowMs), sleep: async () => runFor(chunks) };
  await expect(restoreInMemory(beside, 1, { cluster })).rejects.toThrow('is still running');
  // A real restore needs no --again, and supersedes the history that was kept by mistake.
  const { report } = await restoreInMemory(restoreContext(bucket, chunks.cluster.nowMs), 1, { cluster });
  expect(report.superseded).toEqual([nodeOf(chunks).engine.volume.clusterId]);
});

it('a superseded cluster rejects writes, but serves reads and can be kept', async () => {
  const chunks = await ChunkCluster.start(withBackupStore({ nodes: 1 }));
  const { context } = nodeOf(chunks);
  await putKey(chunks, 0, 'before');
  await runFor(chunks);
  await restoreInto(chunks.bucket, chunks.cluster.nowMs, { takeOver: true });
  await runFor(chunks);
  reportSupersession(chunks);
  for (const command of [kvPut('a', 'b'), kvDelete('a'), createLink('a'), deleteLink('a')])
    await expect(chunks.atRest(context.shards.write(1, [command], noDeadline))).rejects.toThrow('was superseded');
  const command = { type: 'putDomain', domain: { name: 'a.example', aliases: [] } } as const;
  const response = await chunks.atRest(context.shards.admin({ type: 'changeDomains', command }, noDeadline));
  expect(response).toMatchObject({ type: 'unavailable', message: expect.stringContaining('was superseded') });
  expect((await keysOf(chunks))[0]).toBe('before');
  expect(await keep(chunks, { discardChanges: true })).toMatchObject({ state: 'kept', backup: expect.any(String) });
  reportSupersession(chunks);
  await putKey(chunks, 1, 'after');
});

it('an administrator can sign in to a superseded cluster, unless the provider has taken a group away', async () => {
  const cluster = await ReshardingCluster.start(withBackupStore({ nodes: 1 }));
  const { chunks, node } = cluster;
  const services = servicesOver(cluster.dependencies);
  const signInWith = async (subject: string, ...groups: string[]) =>
    chunks.atRest(signIn(services, { issuer: userPolicy.issuer, subject, name: subject, groups }, Infinity));
  await signInWith('ann', 'admins', 'staff');
  node.engine.member.problems.report('chunk', problemIf('Superseded', 'it was superseded'));
  const { token } = await signInWith('ann', 'admins', 'staff');
  await chunks.atRest(services.sessions.load(token));
  expect(services.sessions.verify(token)).toBeDefined();
  await expect(signInWith('ann', 'admins')).rejects.toThrow('was superseded');
  await expect(signInWith('bob', 'admins')).rejects.toThrow('was superseded');
});

it('of two running copies, only one uploads, until the other is kept', async () => {
  const { original, other, bucket } = await fork({ nodes: 1 });
  await runFor(original);
  await putKey(other, 2, 'more');
  await runFor(other);
  expect(await restoredValues(bucket)).toEqual(['shared', 'other', 'more']);
  await keep(original);
  await putKey(other, 3, 'late');
  await runFor(other);
  expect([pausesOf(original), pausesOf(other)]).toEqual([[], [anotherHistory]]);
  expect(await restoredValues(bucket)).toEqual(['shared']);
});

describe('keeping the running history', () => {
  it('preserves the retention window before the snapshot, and removes the shards of the other history', async () => {
    const window = { lengthMs: 3_600_000, graceMs: 0, sweepEveryMs: 1000 };
    const { original, other, bucket } = await fork({ nodes: 1, work: { window } });
    const atMs = original.cluster.nowMs - 1;
    await admin(other, { type: 'beginSuccession', plan: { kind: 'split', shard: 1, at: utf8('m') }, force: true });
    await other.until('the split', () => namesIn(bucket, '/checkpoints/00000003/').length > 0);
    await runFor(other);
    await putKey(original, 2, 'kept');
    await keep(original);
    const own = namesIn(bucket, `${nodeOf(original).engine.volume.clusterId}/`);
    expect(own.filter((name) => /\/0000000[23]\//.test(name))).toEqual([]);
    expect(await restoredValues(bucket)).toEqual(['shared', 'kept']);
    expect(await restoredValues(bucket, { atMs })).toEqual(['shared']);
  });

  it('uploads chunks that the other history has deleted, and deletes nothing if one is lost', async () => {
    const { original, bucket } = await fork({ nodes: 1, sealAfterBytes: 1000 }, 2000);
    const { files } = nodeOf(original).files;
    const [name, bytes] = defined([...files][0], 'a copy');
    bucket.delete(name);
    files.delete(name);
    const before = namesIn(bucket);
    await expect(keep(original)).rejects.toThrow('--skip-damaged');
    expect(namesIn(bucket)).toEqual(before);
    files.set(name, bytes);
    expect(await keep(original)).toMatchObject({ uploadedChunks: 1, lostChunks: 0 });
    expect(await restoredValues(bucket)).toEqual(['shared']);
  });

  it.for([
    { step: 'retire', rival: 'clone' },
    { step: 'replace', rival: 'clone' },
    { step: 'retire', rival: 'restore' },
    { step: 'replace', rival: 'restore' },
  ])('loses nothing after a $rival if an object is gone before its $step command', async ({ step, rival }) => {
    const merges = { maxCandidates: 2, targetBytes: 1e9 };
    const options = withBackupStore({ nodes: 1, sealAfterBytes: 1000, merges });
    const original = await ChunkCluster.start(options);
    const records = async () => (await original.atRest(readLifecycleNow(nodeOf(original).context, 1))).records;
    original.isHeld = ({ type }) => type === step;
    const values = ['a', 'b', 'c'];
    for (const [place, value] of values.entries()) {
      await putKey(original, place, value.padEnd(2000));
      await runFor(original);
    }
    if (rival === 'clone') {
      const other = await snapshotOf(original, options)();
      await putKey(other, 3, 'other');
      await runFor(other);
    } else await restoreInto(original.bucket, original.cluster.nowMs, { takeOver: true });
    await runFor(original);
    reportSupersession(original);
    const { merge, generations } = await records();
    const { name } = defined(step === 'retire' ? generations[0]?.object : merge?.result?.outputs[0]?.object, 'object');
    original.bucket.delete(name);
    nodeOf(original).files.files.delete(name);

    expect(await keep(original, { discardChanges: rival === 'restore' })).toMatchObject({
      state: 'kept',
      lostChunks: 0,
    });
    original.isHeld = () => false;
    await runFor(original);
    expect([...referencedNames(await records())].filter((one) => !original.bucket.get(one))).toEqual([]);
    expect(await restoredValues(original.bucket)).toEqual(values);
  });

  it('reports an unknown outcome if the meta group fails after objects were deleted (A-I8)', async () => {
    const { original } = await fork({ nodes: 1 });
    vi.spyOn(nodeOf(original).context.history, 'overtake').mockRejectedValueOnce(
      new ServiceError('unavailable', 'no leader'),
    );
    await expect(keep(original)).rejects.toMatchObject({ kind: 'timeout' });
    expect(await keep(original)).toMatchObject({ state: 'kept' });
  });

  it('fails without inviting a retry if it cannot queue the backup, because a retry would find nothing to do', async () => {
    const { original } = await fork({ nodes: 1 });
    vi.spyOn(nodeOf(original).backups, 'submit').mockRejectedValueOnce(new ServiceError('unavailable', 'no leader'));
    await expect(keep(original)).rejects.toMatchObject({
      kind: 'preconditionFailed',
      message: expect.stringContaining('backup create'),
    });
  });

  it.each(['delete checkpoint-rows', 'put history/token', 'put history/timeline'])(
    'can be repeated after "%s" fails',
    async (step) => {
      let isFailing = false;
      const faults: ObjectFaults = {
        next: (operation, name) => {
          if (isFailing && `${operation} ${name.slice(name.indexOf('/') + 1)}`.startsWith(step))
            throw new ObjectStoreError('denied', step);
          return noFaults.next(operation, name);
        },
      };
      const { original, bucket } = await fork({ nodes: 1, faults });
      await putKey(original, 2, 'kept');
      isFailing = true;
      await expect(keep(original)).rejects.toThrow('can be repeated');
      isFailing = false;
      await runFor(original);
      expect(pausesOf(original)).toEqual([anotherHistory]);
      await keep(original);
      expect(await restoredValues(bucket)).toEqual(['shared', 'kept']);
    },
  );
});
