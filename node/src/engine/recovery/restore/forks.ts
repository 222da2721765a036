// SPDX-License-Identifier: Apache-2.0
// Tells the rows that people wrote in a compared state from those that it has inherited, or that a restore wrote there.
import { equalBytes, toHex, utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import type { StoredCluster } from '../../../core/backup/restore/stored-state.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { ClusterMap, RangeRevision } from '../../../core/cluster/cluster-map.ts';
import { decodeRun, runPlaceBytes } from '../../../core/statemachine/rows/event-run.ts';
import type { RunMember } from '../../../core/statemachine/rows/event-run.ts';
import { decodeKvValue } from '../../../core/statemachine/rows/kv-row.ts';
import { decodeRecordRow } from '../../../core/statemachine/rows/record-row.ts';
import { alignRows, overlaps, runRows, tableRows } from './state-rows.ts';
import type { StateRows } from './state-rows.ts';

export interface Fork {
  /** The rows up to these revisions are not the state's own decisions. */
  readonly revisions: readonly RangeRevision[];
  /** Set if both sides have assigned the same revisions since, so that a higher one does not mean a later write. */
  readonly isDiverged?: boolean;
}

/** Whether a row with this code or record ID is not the state's own decision. */
export function precedes(fork: Fork | undefined, id: string, revision: Revision): boolean {
  if (fork === undefined) return false;
  const key = toHex(utf8(id.split('\0', 1).join('')));
  return revision <= (fork.revisions.findLast(({ start }) => start <= key)?.revision ?? 0);
}

export function lastRestoreOf({ policy }: ClusterMap): Fork {
  return { revisions: policy.rebuilt?.sources?.at(-1)?.revisions ?? [] };
}

/** Identifies the rows of a state, so that a later restore can tell whether it reads the same ones. */
export function stampOf({ map, shards }: Pick<StoredCluster, 'map' | 'shards'>): string {
  return `${map.clusterId}:${shards.reduce((sum, { checkpoint }) => sum + (checkpoint?.revision ?? 0), 0)}`;
}

/**
 * Two histories of a cluster have diverged after the last audit event that both have.
 * @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError
 */
export async function divergence(own: StateRows, other: StateRows): Promise<Fork> {
  const revisions: RangeRevision[] = [];
  for (const shard of other) {
    let revision = 0;
    for await (const rows of alignRows([own, other].map((state) => tableRows(state, 'event', shard))))
      for (const [a, b] of rows.map(({ values }) => values))
        if (a && b && equalBytes(a, b)) revision = Math.max(revision, decodeKvValue(a).revision);
    for (const ownShard of own.filter((one) => overlaps(one, shard)))
      for await (const rows of alignRows([ownShard, shard].map(runsByPlace)))
        for (const { values } of rows) revision = Math.max(revision, lastCommonRevision(values));
    revisions.push({ start: toHex(shard.start), revision });
  }
  return { revisions, isDiverged: true };
}

/** A split in one of the histories renames the runs, and divides their members. */
async function* runsByPlace(shard: StateRows[number]): SortedRows {
  for await (const rows of runRows(shard))
    yield rows.map(({ key, value }) => ({ key: key.subarray(0, runPlaceBytes), value }));
}

/** Returns 0 if two runs with the same place have no event in common. */
function lastCommonRevision(rows: readonly (Uint8Array | undefined)[]): Revision {
  const [a, b] = rows.map(decodeRecordRow);
  if (a === undefined || b === undefined) return 0;
  const others = decodeRun(b);
  const isCommon = ({ revision, code }: RunMember): boolean =>
    others.some((other) => other.revision === revision && equalBytes(other.code, code));
  return decodeRun(a).find(isCommon)?.revision ?? 0;
}
