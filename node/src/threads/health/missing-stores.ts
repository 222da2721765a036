// SPDX-License-Identifier: Apache-2.0
// Reports a node whose options lack a store that the cluster has used. Options are not stored, so the only evidence is
// what that use has left in the cluster's state.
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthReason } from '@shortlink/common/admin/health-states.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { BackupRecord } from '../../ports/backups.ts';
import type { Clock } from '../../ports/clock.ts';
import { readWithin } from '../../ports/deadline.ts';
import type { ReadOptions, Shards } from '../../ports/shards.ts';
import type { Probe } from './problem-reporter.ts';

interface Ports {
  readonly shards: Pick<Shards, 'map' | 'admin'>;
  readonly clock: Clock;
  readonly onError: (error: unknown) => void;
}

const readTimeoutMs = 5000;
/** Nodes that have the option can use the store for the first time later. */
const rereadMs = 60_000;

/** The probe for a node without `objectStore.url`. The history token advances with every checkpoint. */
export function missingObjectStoreProbe(ports: Ports): Probe {
  return pollingProbe('ObjectStoreFailing', ports, async (options) => {
    const response = await ports.shards.admin({ type: 'readHistoryToken' }, options);
    if (response.type !== 'historyToken') throw new ServiceError('unavailable', 'the meta group has no leader');
    if (response.token.sequence === 0) return undefined;
    return 'objectStore.url is not set, but the cluster has an object store; set the same URL on every node';
  });
}

/** The probe for a node whose options neither name a backup store nor say that it has none. */
export function stoppedBackupsProbe(ports: Ports, record: Pick<BackupRecord, 'read'>): Probe {
  return pollingProbe('BackupsStopped', ports, async (options) => {
    const { last } = (await record.read(options)) ?? {};
    const map = ports.shards.map();
    // A restored cluster inherits its source's record, and should continue its backups unless it is only a copy.
    if (last === undefined || (map?.policy.rebuilt?.isCopy === true && last.clusterId !== map.clusterId))
      return undefined;
    return (
      `backup.url is not set, so no backup follows ${last.name}; ` +
      'set it again, or set it to an empty value to end the backups'
    );
  });
}

function pollingProbe(
  reason: HealthReason,
  { shards, clock, onError }: Ports,
  readProblem: (options: ReadOptions) => Promise<string | undefined>,
): Probe {
  let message: string | undefined;
  let dueAtMs = -Infinity;
  const read = async (): Promise<void> => {
    dueAtMs = clock.monotonicMs() + readTimeoutMs;
    message = await readProblem(readWithin(clock, readTimeoutMs));
    dueAtMs = clock.monotonicMs() + rereadMs;
  };
  return () => {
    if (shards.map() !== undefined && clock.monotonicMs() >= dueAtMs) {
      read().catch((error: unknown) => {
        // Other health states report a group that cannot be read.
        if (!(error instanceof ServiceError)) onError(error);
      });
    }
    return problemIf(reason, message);
  };
}
