// SPDX-License-Identifier: Apache-2.0
// Prevents an empty cluster from forming where another cluster's data is stored. Such a cluster is usually started by
// mistake after a disaster. It would reuse the codes of the lost links, and its backups would become the newest ones.
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import type { ChunkCodec } from '../../../core/chunk/format/chunk-codec.ts';
import type { FormationGuard } from '../../../ports/formation-guard.ts';
import { ObjectStoreError } from '../../../ports/object-store.ts';
import type { ObjectStore } from '../../../ports/object-store.ts';
import { usualRetryPolicy } from '../../cold/object-store/retrier.ts';
import type { RetryPolicy } from '../../cold/object-store/retrier.ts';
import { listBackups } from './catalog.ts';
import { clustersIn } from './find-clusters.ts';

/** A few attempts are enough, because formation repeats the check. */
export const guardRetryPolicy: RetryPolicy = { ...usualRetryPolicy, maxAttempts: 2 };

/** The Kubernetes operator matches this prefix, so it must not change. */
const rejectionPrefix = 'formation is refused';

/** Opens a store for one check. */
type OpenStore = () => Promise<ObjectStore>;

/** Creates a guard that blocks formation if the object store at `url` contains another cluster. */
export function newFormationGuard(url: string, open: OpenStore): FormationGuard {
  return guardOf(`the object store ${url}, which may contain another cluster`, open, async (objects) => {
    const first = await clustersIn(objects).next();
    return first.done === true ? undefined : clusterRejection(url, first.value);
  });
}

/**
 * Creates a guard that blocks formation if the backup store at `url` contains a backup. A cluster that has not formed
 * yet has none of its own.
 */
export function newBackupGuard(url: string, open: OpenStore, codec: ChunkCodec): FormationGuard {
  return guardOf(`the backup store ${url}, which may contain another cluster’s backups`, open, async (objects) => {
    // After a restore, the older backups belong to the previous cluster.
    const { backups, unreadable } = await listBackups({ objects, codec });
    const [newest] = backups;
    if (newest !== undefined) return backupRejection(url, `cluster ${newest.clusterId}`);
    return unreadable.length === 0 ? undefined : backupRejection(url, 'another cluster');
  });
}

/** @param description names the store in the reason that is reported if it cannot be read. */
function guardOf(
  description: string,
  open: OpenStore,
  check: (objects: ObjectStore) => Promise<string | undefined>,
): FormationGuard {
  return {
    rejectionReason: async () => {
      let objects: ObjectStore | undefined;
      try {
        objects = await open();
        const message = await check(objects);
        return message === undefined ? undefined : { message, isInUse: true };
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) throw error;
        return { message: `${description}: ${error.message}`, isInUse: false };
      } finally {
        await objects?.close();
      }
    },
  };
}

function clusterRejection(url: string, cluster: string): string {
  return (
    `${rejectionPrefix}: the object store ${url} already contains cluster ${cluster}. To restore it, run: ` +
    `shortlink cluster rebuild --from ${shellWord(url)} --data DIR. For a single configured node, as with Docker Compose, stop ` +
    'the node and run shortlink cluster rebuild-volume with its configuration. On Kubernetes, add ' +
    'bootstrap.fromObjectStore: {} to the spec of the ShortLinkCluster. To create a separate cluster, ' +
    'use another prefix in objectStore.url'
  );
}

function backupRejection(url: string, owner: string): string {
  return (
    `${rejectionPrefix}: the backup store ${url} contains backups of ${owner}. To restore the newest, run: ` +
    `shortlink cluster rebuild --from ${shellWord(url)} --backup latest --data DIR. With Docker Compose, follow "Restore a ` +
    'backup" in docs/operations/compose.md. On Kubernetes, update the ShortLinkCluster with ' +
    `bootstrap.fromObjectStore: { url: ${url}, backup: latest } in its spec. To start without data, use another ` +
    'backup.url, or set backup.allowOtherClusters (BACKUP_ALLOW_OTHER_CLUSTERS with Docker Compose) to true'
  );
}
