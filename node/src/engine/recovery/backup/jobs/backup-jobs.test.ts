// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { formatTokenId } from '@shortlink/common/people/token-id.ts';
import { describe, expect, it } from 'vitest';
import type { ObjectFaults } from '../../../../../sim/object-store/object-faults.ts';
import type { BackupPolicy } from '../../../../core/backup/backup-policy.ts';
import { isClusterMap } from '../../../../core/cluster/cluster-map.ts';
import { callWithin, remainingMs } from '../../../../ports/deadline.ts';
import { ObjectStoreError } from '../../../../ports/object-store.ts';
import type { ObjectLock, ObjectStore } from '../../../../ports/object-store.ts';
import type { CallOptions } from '../../../../ports/shards.ts';
import { ChunkCluster } from '../../../cold/testing/chunk-cluster.ts';
import { engineAt } from '../../../testing/engine-client.ts';
import { digestOf, during, incompressibleBytes, servingThread } from '../../../testing/large-messages.ts';
import { addChunk, startBackupCluster } from '../testing/backup-cluster.ts';
import { firstNameIn, keysOf, namesIn, putKey, restoreInto } from '../testing/keys.ts';

const dayMs = 86_400_000;
const call = { deadlineMs: Infinity, timeoutMs: 20_000 };
const query = { ...call, consistency: 'linearizable' } as const;

const small = { sealAfterBytes: 4000 };

describe('a backup (M-I10)', () => {
  it('contains every acknowledged write, and can be restored from the backup store alone', async () => {
    const { chunks, bucket, run } = await startBackupCluster({}, small);
    await addChunk(chunks, 0);
    const { large } = servingThread(defined(chunks.cluster.engines[0], 'engine'), chunks.nodes[0]?.cold);
    const settings = { contentType: 'video/mp4', ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
    const size = 2 ** 20 + 2 ** 16;
    await during(
      chunks,
      large.append('films', { create: settings }, { headers: [], pieces: incompressibleBytes(size) }, call),
    );
    const revision = await putKey(chunks, 1, 'last');
    expect(await run('create', 'first')).toMatchObject({ state: 'done' });
    await putKey(chunks, 1, 'too late');
    const before = namesIn(bucket);
    const { restored, report } = await restoreInto(bucket, chunks.cluster.nowMs + 30 * dayMs, { backup: 'latest' });
    expect(report).toMatchObject({ backup: 'first', problems: [], damaged: [] });
    expect((await keysOf(restored)).slice(0, 2)).toEqual(['x'.repeat(5000), 'last']);
    const reader = servingThread(defined(restored.cluster.engines[0], 'engine'), restored.nodes[0]?.cold);
    const found = defined((await during(restored, reader.streams.read('films', 0, query)))?.messages[0], 'message');
    expect(
      await during(restored, digestOf(reader.large.valueOf('films', found, { ...query, pageTimeoutMs: 20_000 }))),
    ).toBe(await digestOf(incompressibleBytes(size)));
    expect(await putKey(restored, 2, 'new')).toBeGreaterThan(revision + 30 * 86_400 * 2 ** 16);
    expect(namesIn(bucket)).toEqual(before);
    await expect(restoreInto(bucket, 0, { backup: 'frist' })).rejects.toThrow(
      /no backup frist; choose one of these:\nfirst /,
    );
  });

  it('includes cache definitions, bans and token revocations even if the cluster map is not yet published', async () => {
    const { chunks, bucket, run } = await startBackupCluster();
    await run('create', 'earlier');
    const published = chunks.objects('/manifests/cluster/');
    const { member, volume } = engineAt(chunks.cluster, 0);
    const { nowMs } = chunks.cluster;
    const id = formatTokenId({ issuer: 'a'.repeat(16), issuedAtMs: nowMs, endsAtMs: nowMs + dayMs }, 'b'.repeat(12));
    const cache = { name: 'sessions', sizeBytes: 2 ** 24, database: 3 };
    await during(chunks, member.driver.propose({ type: 'putCache', cache }));
    const ban = { kind: 'host', value: 'bad.example' } as const;
    const domain = { name: 'default', aliases: [], creators: ['ann'], reservedCodes: ['login'], managed: true };
    await during(chunks, member.driver.propose({ type: 'setBan', ban, isBanned: true }));
    await during(chunks, member.driver.propose({ type: 'putDomain', domain }));
    const site = { organization: 'Brand', assetLinks: '[]' };
    await during(chunks, member.driver.propose({ type: 'updateDomainSite', name: domain.name, changes: site }));
    const removed = { name: 'old.example', aliases: [], primaryHost: 'new.example' };
    await during(chunks, member.driver.propose({ type: 'putDomain', domain: removed }));
    await during(chunks, member.driver.propose({ type: 'deleteDomain', name: removed.name }));
    await during(chunks, member.driver.propose({ type: 'recordSharedHost', host: 'www.example' }));
    const endsAtMs = nowMs - dayMs;
    const expired = formatTokenId({ issuer: 'a'.repeat(16), issuedAtMs: endsAtMs - dayMs, endsAtMs }, 'c'.repeat(12));
    await during(chunks, member.driver.propose({ type: 'denyTokens', ids: [id, expired], nowMs }));
    await chunks.until(
      'the new cluster map is published',
      () => chunks.objects(`cluster/${String(volume.map?.epoch).padStart(16, '0')}`).length > 0,
    );
    for (const name of chunks.objects('/manifests/cluster/')) if (!published.includes(name)) chunks.bucket.delete(name);
    await run('create', 'first');
    const { restored } = await restoreInto(bucket, chunks.cluster.nowMs, { backup: 'first' });
    const { map, nodeId } = engineAt(restored.cluster, 0).volume;
    expect(map).toMatchObject({ caches: [{ ...cache, owner: nodeId }], deniedTokens: [{ ids: [id] }] });
    expect(map).toMatchObject({ bans: [ban], domains: [{ ...domain, site }], sharedHosts: ['www.example'] });
    expect(map?.retiredHosts).toMatchObject([{ host: 'new.example', role: 'primary' }, { host: 'old.example' }]);
    expect(map?.tokensEndedMs).toBeGreaterThan(endsAtMs - 1000);
    expect(isClusterMap(map)).toBe(true);
  });

  it('is restored only with --backup, which is rejected if the store contains no backups', async () => {
    const { chunks, bucket, run } = await startBackupCluster();
    await run('create', 'first');
    for (const options of [{}, { cluster: 'c0ffee' }])
      await expect(restoreInto(bucket, 0, options)).rejects.toThrow('contains backups; add --backup latest');
    await expect(restoreInto(chunks.bucket, 0, { backup: 'latest' })).rejects.toThrow('omit --backup');
  });

  it('copies each chunk only once, and writes the manifest last', async () => {
    const puts: string[] = [];
    const faults: ObjectFaults = {
      next: (operation, name) => {
        if (operation === 'put' && !name.endsWith('/clock')) puts.push(name);
        return { delayMs: 0, fault: undefined };
      },
    };
    const { chunks, run, status } = await startBackupCluster({}, { ...small, faults });
    await addChunk(chunks, 0);
    await run('create', 'first');
    expect(puts.filter((name) => name.includes('/chunks/00000001/'))).toHaveLength(1);
    expect(puts.at(-1)).toBe('backups/first.json');
    await run('create', 'second');
    expect(new Set(puts).size).toBe(puts.length);
    const { bytes = 0, copiedBytes = 0 } = (await status()).last ?? {};
    expect(copiedBytes).toBeLessThan(bytes);
  });

  it('is resumed by the next meta group leader if the current leader fails', async () => {
    let isHung = true;
    let isReached = false;
    const faults: ObjectFaults = {
      next: (operation, name) => {
        const hangs = isHung && operation === 'getRange' && name.includes('/chunks/');
        isReached ||= hangs;
        return { delayMs: hangs ? 8000 : 0, fault: undefined };
      },
    };
    const { chunks, bucket, submit, ended, run } = await startBackupCluster({}, { ...small, nodes: 3, faults });
    await addChunk(chunks, 0);
    const { id } = await submit('create', 'first');
    await chunks.until('the backup starts to copy a chunk', () => isReached);
    isHung = false;
    expect(namesIn(bucket, 'backups/')).toEqual([]);
    expect((await submit('create', 'first')).id).toBe(id);
    const leader = defined(
      chunks.nodes.find(({ engine }) => engine.host.replicasByShard.get(metaShardId)?.isLeader),
      'leader',
    );
    leader.isUnavailable = true;
    leader.driver.stop();
    await chunks.cluster.stop(chunks.nodes.indexOf(leader));
    expect(await ended(id)).toMatchObject({ state: 'done', attempts: 2 });
    expect(await run('verify')).toMatchObject({ state: 'done', backup: 'first' });
  });
});

it.each(['/chunks/', '/checkpoint-rows/'])(
  'verification reports a corrupt byte in an object under %s, and the next backup repairs the object',
  async (part) => {
    const { chunks, bucket, run, status } = await startBackupCluster({}, small);
    await addChunk(chunks, 0);
    await run('create', 'first');
    const name = firstNameIn(bucket, part);
    bucket.corrupt(name, 20);
    expect(await run('verify', 'first')).toMatchObject({ state: 'failed', message: expect.stringContaining(name) });
    expect(await status()).toMatchObject({
      verification: { damaged: [{ name }] },
      problem: { reason: 'BackupDamaged' },
    });
    await expect(restoreInto(bucket, 0, { backup: 'first' })).rejects.toThrow(name);
    await run('create', 'second');
    expect(await run('verify', 'second')).toMatchObject({ state: 'done' });
    expect((await status()).problem).toBeUndefined();
  },
);

it("a backup extends the manifest's object lock to all its objects, and reports a problem if it cannot", async () => {
  const lock = { mode: 'COMPLIANCE', untilMs: Date.UTC(2100, 0) } as const;
  const locks = new Map<string, ObjectLock>();
  let isAllowed = false;
  const onStore = (store: ObjectStore): void => {
    const head = store.head.bind(store);
    store.head = async (name, options) => {
      const found = await head(name, options);
      return found && { ...found, lock: name.startsWith('backups/') ? lock : locks.get(name) };
    };
    store.extendLock = async (name, wanted) => {
      if (!isAllowed) throw new ObjectStoreError('denied', 'AccessDenied');
      locks.set(name, wanted);
    };
  };
  const { chunks, bucket, run, status } = await startBackupCluster({}, { ...small, onStore });
  await addChunk(chunks, 0);
  expect(await run('create', 'first')).toMatchObject({ state: 'done' });
  expect(await status()).toMatchObject({ lockedUntilMs: undefined, problem: { reason: 'BackupUnlocked' } });
  isAllowed = true;
  await run('create', 'second');
  expect(locks.get(firstNameIn(bucket, '/chunks/'))).toEqual(lock);
  expect(await status()).toMatchObject({ lockedUntilMs: lock.untilMs, problem: undefined });
});

describe('the BackupDamaged problem in the backup status', () => {
  /** Returns a cluster in which the backup named `first` has just been reported as damaged. */
  async function damaged(policy: Partial<BackupPolicy>) {
    const started = await startBackupCluster(policy);
    await putKey(started.chunks, 0, 'value');
    await started.run('create', 'first');
    started.bucket.corrupt(firstNameIn(started.bucket, '/checkpoint-rows/'), 20);
    expect(await started.run('verify', 'first')).toMatchObject({ state: 'failed' });
    return started;
  }

  it('is cleared once a newer backup has been verified automatically', async () => {
    const { run, ended, status } = await damaged({ verifyIntervalMs: 7 * dayMs });
    const { id } = await run('create', 'second');
    expect(await ended(id + 1)).toMatchObject({ kind: 'verify', backup: 'second', state: 'done' });
    expect((await status()).problem).toBeUndefined();
  });

  it('is cleared when the damaged backup is deleted', async () => {
    const { run, status } = await damaged({});
    await run('create', 'second');
    expect((await status()).problem?.message).toMatch(/; verify the newer backup second$/);
    await run('delete', 'first');
    expect((await status()).problem).toBeUndefined();
  });

  it('is cleared when the damaged backup expires', async () => {
    const { chunks, run, ended, status } = await damaged({});
    const { id } = await run('create', 'second');
    chunks.cluster.nowMs += 31 * dayMs;
    expect(await ended(id + 1)).toMatchObject({ kind: 'prune', state: 'done' });
    expect((await status()).problem).toBeUndefined();
  });
});

describe('pruning (M-I11)', () => {
  it('deletes objects that no remaining backup references, and never deletes the newest backup', async () => {
    const { chunks, bucket, run, submit, names } = await startBackupCluster(
      {},
      { ...small, merges: { maxCandidates: 2, targetBytes: 1e6 } },
    );
    await addChunk(chunks, 0);
    await run('create', 'first');
    await run('create', 'second');
    const shared = firstNameIn(bucket, '/chunks/');
    await run('delete', 'first');
    expect(await run('verify', 'second')).toMatchObject({ state: 'done' });
    await addChunk(chunks, 0);
    await chunks.until('a merge', () => (chunks.nodes[0]?.driver.watch.latest[0]?.records.garbage.length ?? 0) > 0);
    await run('create', 'third');
    expect(namesIn(bucket)).toContain(shared);
    await run('delete', 'second');
    expect(namesIn(bucket)).not.toContain(shared);
    await expect(submit('delete', 'third')).rejects.toMatchObject({ kind: 'preconditionFailed' });
    expect(await names()).toEqual(['third']);
    expect(await run('verify')).toMatchObject({ state: 'done' });
  });

  it('keeps the objects of an interrupted backup, so that a delayed delete cannot damage the next backup', async () => {
    const { chunks, bucket, run } = await startBackupCluster({}, small);
    await run('create', 'first');
    await run('create', 'second');
    await addChunk(chunks, 0);
    const copied = firstNameIn(chunks.bucket, '/chunks/');
    bucket.put(copied, defined(chunks.bucket.get(copied), 'chunk'), chunks.cluster.nowMs);
    expect(await run('delete', 'first')).toMatchObject({ state: 'done' });
    expect(namesIn(bucket)).toContain(copied);
  });

  it('deletes no object while a manifest is unreadable', async () => {
    const { chunks, bucket, run, status } = await startBackupCluster({}, small);
    await addChunk(chunks, 0);
    await run('create', 'first');
    bucket.corrupt('backups/first.json', 200);
    const stray = firstNameIn(bucket, '/chunks/').replace(/.{16}\.chunk$/, `${'0'.repeat(16)}.chunk`);
    bucket.put(stray, Uint8Array.of(1), 0);
    await run('create', 'second');
    expect(namesIn(bucket)).toContain(stray);
    expect((await status()).problem?.message).toMatch(/manifest of backup first is damaged/);
    await run('delete', 'first');
    expect(namesIn(bucket)).not.toContain(stray);
    expect((await status()).problem).toBeUndefined();
  });

  it("keeps the source cluster's backups if this cluster was restored from another cluster", async () => {
    const { chunks, bucket, run } = await startBackupCluster({}, small);
    await addChunk(chunks, 0);
    await run('create', 'source');
    const before = namesIn(bucket);
    const policy = { intervalMs: 2000, verifyIntervalMs: 0, keepMs: 1000 };
    const other = await ChunkCluster.start({ nodes: 1, seed: 99, backups: { bucket, policy } });
    const seen = new Set<string>();
    await other.until('three backups', () => namesIn(bucket, 'backups/').some((name) => seen.add(name).size > 3), 1000);
    expect(namesIn(bucket)).toEqual(expect.arrayContaining(before));
  });
});

it('the schedule creates, verifies and expires backups', async () => {
  const { chunks, ended, status, names } = await startBackupCluster({
    intervalMs: dayMs,
    verifyIntervalMs: 2 * dayMs,
    keepMs: 1.5 * dayMs,
  });
  expect([(await ended(1)).kind, (await ended(2)).kind]).toEqual(['create', 'verify']);
  const [first] = await names();
  chunks.cluster.nowMs += dayMs;
  expect(await ended(3)).toMatchObject({ kind: 'create', state: 'done' });
  expect(await names()).toHaveLength(2);
  chunks.cluster.nowMs += 0.6 * dayMs;
  expect(await ended(4)).toMatchObject({ kind: 'prune', state: 'done' });
  expect(await names()).not.toContain(first);
  chunks.cluster.nowMs += 0.6 * dayMs;
  expect([(await ended(5)).kind, (await ended(6)).kind]).toEqual(['create', 'verify']);
  expect((await status()).problem).toBeUndefined();
});

it('rejects invalid backup requests, and states the reason', async () => {
  const { submit, run } = await startBackupCluster();
  await expect(submit('verify')).rejects.toThrow('this cluster has no backup yet');
  await expect(submit('create', '../x')).rejects.toMatchObject({ kind: 'invalid', field: 'name' });
  await expect(submit('create', 'latest')).rejects.toMatchObject({ kind: 'invalid' });
  await expect(submit('delete', 'none')).rejects.toMatchObject({ kind: 'notFound' });
  await run('create', 'first');
  await expect(submit('create', 'first')).rejects.toMatchObject({ kind: 'conflict' });
  const request = { kind: 'create', backup: undefined } as const;
  const plain = await ChunkCluster.start({ nodes: 1 });
  await expect(plain.nodes[0]?.backups.submit(request, call)).rejects.toThrow(/set backup\.url/);
});

it('if the backup store does not respond, names it before the deadline of the request', async () => {
  const { chunks } = await startBackupCluster({}, { faults: { next: () => ({ delayMs: 0, fault: 'timeoutBefore' }) } });
  const { backups, context } = defined(chunks.nodes[0], 'node');
  const requests = [
    async (options: CallOptions) => backups.list(options),
    async (options: CallOptions) => backups.submit({ kind: 'create', backup: 'first' }, options),
  ];
  for (const request of requests) {
    const options = callWithin(context.clock, 5000);
    await expect(chunks.atRest<unknown>(request(options))).rejects.toThrow('backup store s3://backups: no response');
    expect(remainingMs(context.clock, options)).toBeGreaterThan(0);
  }
});
