// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { nameInCluster } from '../../../core/lifecycle/chunk-names.ts';
import type { ChunkObject } from '../../../core/lifecycle/types.ts';
import type { RepairOutcome } from '../../../ports/chunk-maintenance.ts';
import { damageIn, damageOf, damageOfBytes } from '../../recovery/backup/damage.ts';
import type { ChunkContext } from '../base/chunk-context.ts';
import { copyObject } from '../object-store/copy-object.ts';

const timeoutMs = 20_000;

/**
 * Replaces a chunk's object with its copy in the backup store. The damaged object still serves some reads, so it is
 * deleted only after that copy has been verified.
 * @throws ObjectStoreError, or the error of a paused cluster
 */
export async function restoreChunk(context: ChunkContext, object: ChunkObject): Promise<RepairOutcome> {
  if (context.openBackupStore === undefined) return 'lost';
  const { clusterId } = defined(context.shards.map(), 'the cluster map');
  const backup = { ...context, objects: await context.openBackupStore() };
  const copy = { ...object, name: nameInCluster(object.name, clusterId) };
  if ((await damageOf(backup, { kind: 'chunk', object: copy })) !== undefined) return 'lost';
  await context.history.assertOwn(clusterId);
  await context.objects.delete(object.name, { timeoutMs });
  const damage =
    (await damageIn(async () => copyObject({ ...context, from: backup, to: context }, copy, object.name))) ??
    (await damageOfBytes(context, object));
  if (damage !== undefined) {
    context.observer.failed(`repairing ${object.name}`, damage);
    return 'failed';
  }
  await context.dropCopy(object.name);
  context.observer.count('repaired', object.sizeBytes);
  return 'repaired';
}
