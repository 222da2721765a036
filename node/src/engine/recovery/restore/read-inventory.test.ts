// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { beforeAll, describe, expect, it } from 'vitest';
import { FakeDisk } from '../../../../sim/disk/disk.ts';
import { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import { backupManifestName } from '../../../core/backup/backup-names.ts';
import type { Rebuilt } from '../../../core/cluster/cluster-map.ts';
import { putDocument } from '../../cold/object-store/documents.ts';
import { readCachedMap } from '../../storage/directory.ts';
import { readBackupManifest } from '../backup/catalog.ts';
import { firstNameIn, namesIn } from '../backup/testing/keys.ts';
import { countLinks } from './count-links.ts';
import { readBackup } from './read-backup.ts';
import type { RestoreOptions } from './restore-cluster.ts';
import { backedUpCluster } from './testing/backed-up-cluster.ts';
import type { BackedUpCluster } from './testing/backed-up-cluster.ts';
import { latestBackupName } from './testing/latest-backup.ts';
import { restoreContext, restoreInMemory } from './testing/restore-in-memory.ts';

let source: BackedUpCluster;

beforeAll(async () => {
  source = await backedUpCluster();
});

function copyOf(bucket: MemoryBucket, keeps: (name: string) => boolean = () => true): MemoryBucket {
  const copy = new MemoryBucket();
  for (const name of namesIn(bucket).filter(keeps)) copy.put(name, defined(bucket.get(name), name), 0);
  return copy;
}

async function restore(from: MemoryBucket, to: MemoryBucket, options: Partial<RestoreOptions> = {}) {
  const { nowMs } = source.chunks.cluster;
  return restoreInMemory({ ...restoreContext(from, nowMs), to: restoreContext(to, nowMs).to }, 1, options);
}

describe('--backup latest', () => {
  /** A backup, whose name is the ID of its cluster followed by its time. */
  type Made = readonly [name: string, rebuilt?: Rebuilt];

  async function latest(made: readonly Made[], cluster?: string): Promise<string | undefined> {
    const manifest = await readBackupManifest(restoreContext(source.backups, 0).from, 'first');
    if (manifest instanceof Error) throw manifest;
    const store = restoreContext(new MemoryBucket(), 0).from;
    for (const [name, rebuilt] of made) {
      const clusterId = name.slice(0, 1);
      const map = { ...manifest.map, clusterId, policy: { ...manifest.map.policy, rebuilt } };
      const startedAtMs = Number(name.slice(1));
      const lineage = [{ branch: clusterId, number: startedAtMs, id: name }];
      await putDocument(store, backupManifestName(name), { ...manifest, name, clusterId, map, startedAtMs, lineage });
    }
    return latestBackupName(store, cluster);
  }

  const first = { origin: 'a', count: 1 };
  const second = { origin: 'a', count: 2 };

  it('follows a chain of restores', async () => {
    expect(await latest([['a9'], ['a10']])).toBe('a10');
    expect(await latest([['a1'], ['c2', first], ['b3', second], ['b4', second]])).toBe('b4');
  });

  it.each<[string, readonly Made[]]>([
    ['an empty installation made the newest backup', [['a1'], ['b2']]],
    ['an unrelated cluster made an older backup', [['c1'], ['a2'], ['b3', first]]],
    ['the source outlived its restore', [['a1'], ['b2', first], ['a3']]],
    ['the source ran beside its restore', [['b1', first], ['a2'], ['b3', first]]],
    ['a copy made the newest backup', [['a1'], ['b2', { ...first, isCopy: true }]]],
    ['two restores did not know of each other', [['a1'], ['b2', first], ['c3', first]]],
  ])('lists the clusters and asks for one if %s', async (_title, made) => {
    await expect(latest(made)).rejects.toThrow(
      /--cluster.*(\ncluster [abc].*: \d backups?; the newest is \w+, from 1970.*){2}/,
    );
    expect(await latest(made, 'a')).toBe(made.findLast(([name]) => name.startsWith('a'))?.[0]);
  });

  it('ignores other files among the manifests, and finds nothing if the only manifest is damaged', async () => {
    const backups = copyOf(source.backups);
    const store = restoreContext(backups, 0).from;
    backups.put('backups/notes.txt', utf8('notes'), 0);
    expect(await latestBackupName(store, undefined)).toBe('first');
    backups.corrupt(backupManifestName('first'), 50);
    expect(await latestBackupName(store, undefined)).toBeUndefined();
  });

  it('can recognize a copy by its cluster map', async () => {
    const { platters } = await restore(source.backups, new MemoryBucket(), { backup: 'latest', copy: true });
    const map = readCachedMap(new FakeDisk(defined(platters[0], 'disk')));
    expect(map?.policy.rebuilt).toMatchObject({ origin: source.clusterId, count: 1, isCopy: true });
  });
});

describe('a restore', () => {
  it('counts the live links in chunks and checkpoints, or estimates a large number', async () => {
    const { report } = await restore(source.backups, new MemoryBucket(), { backup: 'first' });
    expect(report).toMatchObject({ links: 12, backupAtMs: expect.any(Number) });
    expect(report.linksAreEstimated).toBeUndefined();
    const context = restoreContext(source.chunks.bucket, 0);
    const { shards } = await readBackup(context, source.clusterId);
    const count = await countLinks(context, shards, { copyTo: undefined, damaged: new Map() }, 5);
    expect(count).toEqual({ links: 13, linksAreEstimated: true });
  });

  it('does not supersede a cluster that may still be usable if a chunk of the source is missing', async () => {
    const chunk = firstNameIn(source.backups, '/chunks/');
    const backups = copyOf(source.backups, (name) => name !== chunk);
    const damaged = copyOf(source.chunks.bucket, (name) => name !== chunk);
    const before = namesIn(damaged);
    await expect(restore(backups, damaged, { backup: 'first' })).rejects.toThrow('chunks are missing or corrupt');
    expect(namesIn(damaged)).toEqual(before);
    await expect(restore(damaged, damaged, { replaces: true })).rejects.toThrow('chunks are missing or corrupt');
    expect(namesIn(damaged, 'superseded-by')).toEqual([]);
  });

  it('names an unfinished import, but accepts one that only failed to release its claim', async () => {
    const claimed = (keeps: (name: string) => boolean): MemoryBucket => {
      const bucket = copyOf(source.chunks.bucket, keeps);
      bucket.put('import-in-progress', utf8(`${source.clusterId}\n`), 0);
      return bucket;
    };
    for (const missing of ['/manifests/', '/manifests/cluster/']) {
      const bucket = claimed((name) => !name.includes(missing));
      for (const options of [{}, { cluster: source.clusterId }, { backup: 'latest' }])
        await expect(restore(bucket, bucket, options)).rejects.toThrow('contains an unfinished import');
    }
    const complete = claimed(() => true);
    expect((await restore(complete, complete)).report.from).toBe(source.clusterId);
  });
});
