// SPDX-License-Identifier: Apache-2.0
import type { MemoryBucket } from '../../../../sim/object-store/memory-bucket.ts';
import type { ObjectFaults } from '../../../../sim/object-store/object-faults.ts';
import { SimObjectStore } from '../../../../sim/object-store/sim-object-store.ts';
import { zlibChunkCodec } from '../../../adapters/system/zlib-chunk-codec.ts';
import { newBackupRecord } from '../../../services/admin/cluster/backup-record.ts';
import { ShardsClient } from '../../client/shards-client.ts';
import type { BackupPorts } from '../../recovery/backup/jobs/backup-ports.ts';

export interface TestBackups {
  readonly bucket: MemoryBucket;
  readonly policy: BackupPorts['policy'];
  readonly faults?: ObjectFaults | undefined;
  /** Called with each node's simulated store, so that a test can add behaviour to it. */
  readonly onStore?: ((store: SimObjectStore) => void) | undefined;
}

/** Connects a test node to a backup store in memory. */
export function testBackupPorts(
  { bucket, policy, faults, onStore }: TestBackups,
  node: ConstructorParameters<typeof ShardsClient>[0],
): BackupPorts {
  const { clock, timers, random } = node;
  const store = new SimObjectStore({ bucket, clock, timers, faults });
  onStore?.(store);
  const sha256 = (bytes: Uint8Array): Uint8Array => zlibChunkCodec.sha256Of(bytes);
  return {
    url: 's3://backups',
    objectStoreUrl: 's3://objects',
    policy,
    record: newBackupRecord({ shards: new ShardsClient(node), clock, random, sha256 }),
    observer: { seen: () => {}, damaged: () => {}, ended: () => {} },
    openStore: async () => store,
  };
}
