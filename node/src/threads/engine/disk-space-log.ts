// SPDX-License-Identifier: Apache-2.0
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import type { DiskSpace } from '../../adapters/system/disk-space.ts';
import type { EngineObserver } from '../../engine/contract/engine-observer.ts';
import type { Shortage } from '../../ports/peers.ts';
import { shortageOf } from '../shared/disk-shortage.ts';

const warnings: Readonly<Record<Shortage, string>> = {
  streams: 'free disk space is below streams.minFreeBytes, so stream appends are rejected; add disk space',
  rows: 'free disk space is below data.minFreeBytes, and this node exits if the disk fills up; add disk space',
};

/** Returns a health probe of the data volume. The reserve for streams is left out, because links can still be created. */
export function diskProbe(
  measure: () => DiskSpace | undefined,
  limits: Parameters<typeof shortageOf>[1],
): () => readonly HealthProblem[] {
  const message =
    'free disk space is below data.minFreeBytes, so new data may be rejected; delete data or add disk space';
  return () => problemIf('DiskFull', shortageOf(measure(), limits) === 'rows' ? message : undefined);
}

/** Returns a function that takes measurements of the data volume, and logs when they cross a limit. */
export function diskSpaceLog(
  limits: Parameters<typeof shortageOf>[1],
  observer: Pick<EngineObserver, 'log'>,
): (space: DiskSpace | undefined) => void {
  let logged: Shortage | undefined;
  return (space) => {
    const shortage = shortageOf(space, limits);
    if (space === undefined || shortage === logged) return;
    logged = shortage;
    if (shortage === undefined) observer.log('info', 'free disk space is sufficient again', { ...space });
    else observer.log('warn', warnings[shortage], { ...space });
  };
}
