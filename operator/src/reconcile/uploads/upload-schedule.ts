// SPDX-License-Identifier: Apache-2.0
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { nextDueMs, parseSchedule } from '../schedules/schedule.ts';
import type { ParsedSchedule } from '../schedules/schedule.ts';

/** Returns the times at which a cluster uploads all hot data to the object store. */
export function uploadSchedule({ spec: { chunks } }: ShortLinkCluster): ParsedSchedule {
  return parseSchedule('spec.chunks.uploadSchedule', chunks.uploadSchedule, chunks.uploadTimeZone);
}

/** @param isRequested whether an upload was just requested */
export function nextScheduleMs(cluster: ShortLinkCluster, nowMs: number, isRequested: boolean): number | undefined {
  return nextDueMs(uploadSchedule(cluster), cluster.status?.upload?.nextScheduleTime, nowMs, isRequested);
}
