// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { defined } from '@shortlink/common/assert.ts';
import { describe, expect, it, vi } from 'vitest';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import { firstNameIn, namesIn } from '../backup/testing/keys.ts';
import type { RestoreOptions } from './restore-cluster.ts';
import { restoreContext } from './testing/restore-in-memory.ts';
import { copyOf, restore, start } from './testing/restored-cluster.ts';
import type { Started } from './testing/restored-cluster.ts';

async function signedIn(nodes = 1) {
  const old = await start({ nodes });
  await old.signIn('ann');
  await old.backUp('monday');
  return { ...old, objects: old.cluster.chunks.bucket };
}

async function restart({ cluster: { chunks } }: Started, bucket: MemoryBucket): Promise<Started> {
  const restarted = await start({ nodes: 1, bucket, platters: chunks.cluster.platters.map((one) => one.fork()) });
  restarted.cluster.chunks.cluster.nowMs = chunks.cluster.nowMs;
  return restarted;
}

/** Restores a copy of `objects`, or a backup beside it, and counts the sessions that remain. */
async function sessionsAfter(old: Started, objects: MemoryBucket, options: Partial<RestoreOptions> = {}) {
  const to = copyOf(objects);
  const from = options.backup === undefined ? to : old.backups;
  return (await restore(old, from, to, { takeOver: true, ...options })).sessionCount('ann');
}

describe('a restore of the latest state (M-I24)', () => {
  it.each([1, 3])('keeps the sessions once all %i nodes have stopped cleanly, one after another', async (nodes) => {
    const old = await signedIn(nodes);
    await old.stop(nodes - 1);
    expect(await sessionsAfter(old, old.objects)).toBe(0);
    const earlier = copyOf(old.objects);
    await old.create('later');
    await old.stop();
    for (const name of namesIn(earlier, '/stopped/')) copyObject(earlier, old.objects, name);
    expect(await sessionsAfter(old, old.objects)).toBe(1);
    expect(await (await restore(old, old.objects, new MemoryBucket(), {})).sessionCount('ann')).toBe(1);
  });

  it('ends them if a chunk or a marker is damaged', async () => {
    const old = await signedIn();
    await old.cluster.upload();
    await old.signIn('ann');
    await old.stop();
    for (const part of ['/chunks/', '/stopped/']) {
      const damaged = copyOf(old.objects);
      damaged.corrupt(firstNameIn(damaged, part), 0);
      expect(await sessionsAfter(old, damaged, { skipDamaged: true }), part).toBe(0);
    }
  });
});

describe('the marker of an earlier stop confirms no session (M-I24)', () => {
  async function ranAgain() {
    const old = await signedIn();
    await old.stop();
    const objects = copyOf(old.objects);
    const restarted = await restart(old, objects);
    await restarted.create('later');
    await restarted.settle();
    return { old, objects, restarted };
  }

  it('in a mirror that keeps deleted objects', async () => {
    const { old, objects } = await ranAgain();
    copyObject(old.objects, objects, firstNameIn(old.objects, '/stopped/'));
    expect(await sessionsAfter(old, objects, { backup: 'monday' })).toBe(0);
    expect(await sessionsAfter(old, objects)).toBe(0);
  });

  it('in a mirror that ends at that stop, if another store has later writes', async () => {
    const { old, objects } = await ranAgain();
    expect(await (await restore(old, old.objects, objects, { takeOver: true })).sessionCount('ann')).toBe(0);
  });

  it('and is replaced by the next stop', async () => {
    const { old, objects, restarted } = await ranAgain();
    copyObject(old.objects, objects, firstNameIn(old.objects, '/stopped/'));
    await restarted.stop();
    expect(await sessionsAfter(old, objects, { backup: 'monday' })).toBe(1);
  });

  it('and is deleted as soon as the store allows it', async () => {
    const old = await signedIn();
    await old.stop();
    const objects = copyOf(old.objects);
    const deletions = vi.spyOn(objects, 'delete').mockImplementation(() => {
      throw new ObjectStoreError('denied', 'no access');
    });
    const restarted = await restart(old, objects);
    await restarted.settle();
    expect(namesIn(objects, '/stopped/')).toHaveLength(1);
    deletions.mockRestore();
    await restarted.settle(10_000);
    expect(namesIn(objects, '/stopped/')).toEqual([]);
  });
});

describe('an object store that can be listed but not read', () => {
  function unreadable(bucket: MemoryBucket) {
    const store = restoreContext(bucket, 0).from;
    const get = store.objects.get.bind(store.objects);
    vi.spyOn(store.objects, 'get').mockImplementation(async (name, options) => {
      if (bucket.head(name) === undefined) return get(name, options);
      throw new ObjectStoreError('denied', 'the key is lost');
    });
    return store;
  }

  it('causes only a warning if the backup came from it', async () => {
    const old = await signedIn();
    await old.stop();
    const places = { openOther: async () => unreadable(old.objects) };
    const restored = await restore(old, old.backups, new MemoryBucket(), { backup: 'monday', places });
    expect(restored.report.problems).toEqual([expect.stringMatching(/s3:\/\/objects cannot be read.*the key is lost/)]);
    expect(await restored.sessionCount('ann')).toBe(0);
  });

  it('confirms no session if a successor ran in it', async () => {
    const old = await signedIn();
    await old.stop();
    const elsewhere = new MemoryBucket();
    await (await restore(old, old.objects, elsewhere, { places: { toUrl: 's3://elsewhere' } })).settle();
    const places = { openOther: async (url: string) => (url === 's3://elsewhere' ? unreadable(elsewhere) : undefined) };
    const restored = await restore(old, old.backups, old.objects, { backup: 'monday', again: true, places });
    expect(restored.report.problems).toContainEqual(expect.stringContaining('s3://elsewhere cannot be read'));
    expect(await restored.sessionCount('ann')).toBe(0);
  });
});

function copyObject(from: MemoryBucket, to: MemoryBucket, name: string): void {
  to.delete(name);
  to.put(name, defined(from.get(name), name), 0);
}
