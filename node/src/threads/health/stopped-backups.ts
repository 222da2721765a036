// SPDX-License-Identifier: Apache-2.0
// Reports that a cluster's backups have ended because a node has lost `backup.url`. Options are not stored, so the only
// evidence is the record of the last backup.
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { BackupRecord } from '../../ports/backups.ts';
import type { Clock } from '../../ports/clock.ts';
import { readWithin } from '../../ports/deadline.ts';
import type { Shards } from '../../ports/shards.ts';
import type { Probe } from './problem-reporter.ts';

interface Ports {
  readonly record: Pick<BackupRecord, 'read'>;
  readonly shards: Pick<Shards, 'map'>;
  readonly clock: Clock;
  readonly onError: (error: unknown) => void;
}

const readTimeoutMs = 5000;
/** Nodes that still have the option can make the cluster's first backup later. */
const rereadMs = 60_000;

/** The probe for a node whose options neither name a backup store nor say that it has none. */
export function stoppedBackupsProbe({ record, shards, clock, onError }: Ports): Probe {
  let message: string | undefined;
  let dueAtMs = -Infinity;
  const read = async (): Promise<void> => {
    dueAtMs = clock.monotonicMs() + readTimeoutMs;
    const { last } = (await record.read(readWithin(clock, readTimeoutMs))) ?? {};
    dueAtMs = clock.monotonicMs() + rereadMs;
    const map = shards.map();
    // A restored cluster inherits its source's record, and should continue its backups unless it is only a copy.
    if (last === undefined || (map?.policy.rebuilt?.isCopy === true && last.clusterId !== map.clusterId)) return;
    message =
      `backup.url is not set, so no backup follows ${last.name}; ` +
      'set it again, or set it to an empty value to end the backups';
  };
  return () => {
    if (shards.map() !== undefined && clock.monotonicMs() >= dueAtMs) {
      read().catch((error: unknown) => {
        // Other health states report a shard that cannot be read.
        if (!(error instanceof ServiceError)) onError(error);
      });
    }
    return problemIf('BackupsStopped', message);
  };
}
