// SPDX-License-Identifier: Apache-2.0
// Decides when all data of a cluster is uploaded, by request or by schedule, and reports the progress.
import type { ShortLinkCluster, UploadStatus } from '../../crd/shortlink-cluster.gen.ts';
import type { UploadReport } from '../../ports/cluster-api.ts';
import { timeText } from '../kube/time-text.ts';
import { nextScheduleMs } from './upload-schedule.ts';

/** Annotation of a cluster by which a user asks for an upload of everything: the time of the request, RFC 3339. */
export const uploadAnnotation = 'shortlink.dev/upload-requested-at';

/** How far the clocks of nodes may be ahead of the clock that stamped the request. */
const clockDifferenceMs = 60_000;

export interface DueUpload {
  readonly reason: 'Annotation' | 'Schedule';
  /** RFC 3339. */
  readonly requestedAt: string;
  /** Why the upload is due, in words. */
  readonly because: string;
}

/**
 * Returns the upload that is to be ordered now; undefined when none is due, or when there is no object store or no
 * running node.
 */
export function dueUpload(cluster: ShortLinkCluster, nowMs: number): DueUpload | undefined {
  const { objectStore, suspend } = cluster.spec;
  return objectStore === undefined || suspend ? undefined : (annotated(cluster) ?? scheduled(cluster, nowMs));
}

function annotated({ metadata, status }: ShortLinkCluster): DueUpload | undefined {
  const wanted = metadata.annotations?.[uploadAnnotation];
  const wantedMs = Date.parse(wanted ?? '');
  const orderedMs = Date.parse(status?.upload?.requestedAt ?? '');
  if (wanted === undefined || Number.isNaN(wantedMs) || orderedMs >= wantedMs) return undefined;
  const because = `annotation ${uploadAnnotation} requested it at ${wanted}`;
  // A time that was cut to the second would stay before the request, which would be due for ever.
  const requestedAt = wantedMs % 1000 === 0 ? timeText(wantedMs) : new Date(wantedMs).toISOString();
  return { reason: 'Annotation', requestedAt, because };
}

function scheduled(cluster: ShortLinkCluster, nowMs: number): DueUpload | undefined {
  const nextMs = nextScheduleMs(cluster, nowMs, false);
  if (nextMs === undefined || nextMs > nowMs) return undefined;
  const because = `spec.chunks.uploadSchedule was due at ${timeText(nextMs)}`;
  return { reason: 'Schedule', requestedAt: timeText(nowMs), because };
}

/** Returns what the status says about uploads: the last one, its progress, and when the next one is due. */
export function uploadStatus(
  cluster: ShortLinkCluster,
  seen: {
    /** The upload that was ordered in this round; undefined when none was. */
    readonly ordered: DueUpload | undefined;
    /** Undefined while no node answers. */
    readonly shards: readonly UploadReport[] | undefined;
    readonly nowMs: number;
  },
): UploadStatus | undefined {
  const last = lastUpload(cluster, seen);
  const nextMs = nextScheduleMs(cluster, seen.nowMs, seen.ordered !== undefined);
  if (nextMs === undefined) return last;
  return { ...last, nextScheduleTime: timeText(nextMs) };
}

type Seen = Parameters<typeof uploadStatus>[1];

function lastUpload(cluster: ShortLinkCluster, { ordered, shards, nowMs }: Seen): UploadStatus | undefined {
  if (ordered !== undefined) return { reason: ordered.reason, requestedAt: ordered.requestedAt };
  const { nextScheduleTime: _, ...last } = cluster.status?.upload ?? {};
  if (last.requestedAt === undefined) return undefined;
  return last.completedAt !== undefined || shards === undefined ? last : progress(last, shards, nowMs);
}

/** Updates the progress of the last upload by what the shards still have to upload. */
function progress(upload: UploadStatus, shards: readonly UploadReport[], nowMs: number): UploadStatus {
  const pendingShards = shards.filter((shard) => isPending(shard, upload.requestedAt)).length;
  return { ...upload, pendingShards, ...(pendingShards === 0 ? { completedAt: timeText(nowMs) } : {}) };
}

/**
 * Returns whether the shard still has to upload rows that were written before the request. The order has sealed all of
 * those, so the active generation does not count. Neither do generations that began later: under constant writes, there
 * is always one of them.
 */
export function isPending({ waiting, oldestStartMs = 0 }: UploadReport, requestedAt: string | undefined): boolean {
  const requestedMs = Date.parse(requestedAt ?? '');
  return waiting > 0 && (Number.isNaN(requestedMs) || oldestStartMs <= requestedMs + clockDifferenceMs);
}
