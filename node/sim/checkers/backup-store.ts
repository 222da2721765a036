// SPDX-License-Identifier: Apache-2.0
import { objectsOf } from '../../src/core/backup/backup-contents.ts';
import { backupsPrefix } from '../../src/core/backup/backup-names.ts';
import { decodeDocument } from '../../src/core/backup/manifests.ts';
import { MemoryBucket } from '../object-store/memory-bucket.ts';
import type { ObjectFaults } from '../object-store/object-faults.ts';
import type { ChunkWorld } from '../process/chunk-world.ts';
import { simCodec } from '../process/sim-codec.ts';
import type { Violations } from './violations.ts';

/**
 * Returns a backup store. Before the store serves a request, it checks that every stored backup is complete (M-I10,
 * M-I11).
 */
export function checkedBackupStore(violations: Violations): NonNullable<ChunkWorld['backups']> {
  const bucket = new MemoryBucket();
  const next = (): ReturnType<ObjectFaults['next']> => {
    for (const { name } of bucket.list({ prefix: backupsPrefix, limit: 1000 }).objects) {
      const expected = { kind: 'backup', clusterId: undefined, name } as const;
      const { shards } = decodeDocument(bucket.get(name) ?? new Uint8Array(), expected, (bytes) =>
        simCodec.sha256Of(bytes),
      );
      const missing = objectsOf(shards).find(({ object }) => bucket.head(object.name) === undefined);
      if (missing !== undefined) violations.add('complete backups', `${name} lacks ${missing.object.name}`);
    }
    return { delayMs: 5, fault: undefined };
  };
  return { bucket, faults: { next }, objectStore: (store) => store };
}
