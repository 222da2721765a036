// SPDX-License-Identifier: Apache-2.0
// Compares the running history with those that `keep-history` would discard (M-I26). Keeping a history is like an exact
// restore of it, so the restore's comparison finds what is undone: the withdrawn access, and the codes that become free.
import { concatBytes } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId, ShardId } from '@shortlink/common/ids.ts';
import { supersededName } from '../../../core/backup/backup-names.ts';
import { RestoreError } from '../../../core/backup/restore/restore-error.ts';
import type { SortedRows } from '../../../core/chunk/rows/merge-rows.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { ShardRecords } from '../../../core/lifecycle/plan-holdings.ts';
import type { WantedRows } from '../../../core/statemachine/reads/base/reads.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import { readDocumentOrError } from '../backup/damage.ts';
import { hasManifest } from '../backup/find-clusters.ts';
import { divergence } from '../restore/forks.ts';
import { comparing } from '../restore/newer-states.ts';
import type { NewerState } from '../restore/newer-states.ts';
import { readBackup } from '../restore/read-backup.ts';
import type { RestoreContext } from '../restore/restore-context.ts';
import { rowsOfState } from '../restore/state-rows.ts';
import type { KeyRange } from '../restore/stored-rows.ts';
import { findWithdrawals } from '../restore/withdrawals.ts';
import type { WithdrawnList } from '../restore/withdrawals.ts';

export interface RunningHistory {
  readonly map: ClusterMap;
  readonly shards: readonly ShardRecords[];
}

export interface OtherHistories {
  /** True if the cluster's own prefix has another history. */
  readonly hasDiverged: boolean;
  /** The cluster that superseded this one, or 'unknown' if a marker is damaged. */
  readonly successor: ClusterId | undefined;
}

const readTimeoutMs = 20_000;
/** The message must fit into the trailers of a gRPC response. */
const listedMax = 8;
const inPlace = { copyTo: undefined, damaged: new Map<string, string>() };

/**
 * The chunks of the running history must be in the object store.
 * @throws ServiceError preconditionFailed if keeping it would undo something, or if that is unknown; ObjectStoreError
 */
export async function assertNothingUndone(
  context: ChunkContext,
  running: RunningHistory,
  others: OtherHistories,
): Promise<void> {
  const lines = await differences(context, running, others).catch((error: unknown) => {
    if (!(error instanceof RestoreError)) throw error;
    throw rejection(
      `the histories cannot be compared: ${(error.cause instanceof Error ? error.cause : error).message}`,
    );
  });
  if (lines.length > 0)
    throw rejection(
      ['only the other history has these changes, and keeping this one undoes them:', ...lines].join('\n'),
    );
}

function rejection(finding: string): ServiceError {
  return new ServiceError(
    'preconditionFailed',
    `${finding}\nNothing was discarded. Repeat the other history’s revocations here, or restore it. To continue anyway, ` +
      'pass --yes: access that only it has withdrawn then works again, and its codes can be given to new links',
  );
}

/** @throws RestoreError if a state is unreadable */
async function differences(
  chunks: ChunkContext,
  { map, shards }: RunningHistory,
  { hasDiverged, successor }: OtherHistories,
): Promise<readonly string[]> {
  const sleep = async (durationMs: number): Promise<void> =>
    new Promise((resolve) => void chunks.timers.after(durationMs, resolve));
  const context = { ...chunks, from: chunks, to: chunks, sleep, onProgress: () => {} };
  if (successor !== undefined) await assertInThisStore(chunks, map.clusterId);
  const clusters = [...(hasDiverged ? [map.clusterId] : []), ...(successor === undefined ? [] : [successor])];
  const states = (await Promise.all(clusters.map(async (clusterId) => lastState(context, clusterId)))).flat();
  if (states.length === 0) return [];
  const rows = map.shards.map((info) => ({
    ...info,
    sources: shards
      .flatMap(({ shard, records }) => (shard === info.id ? records.chunks : []))
      .map(({ object }) => ({ store: chunks, object })),
    hotRows: (range: KeyRange) => hotRowsOf(chunks, info.id, range),
  }));
  const unstored = map.shards.map((info) => ({ info, manifest: undefined, checkpoint: undefined }));
  const stored = { map, shards: unstored, problems: [], lostManifests: [] };
  const withFork = async (state: NewerState): Promise<NewerState> =>
    state.map.clusterId === map.clusterId
      ? { ...state, fork: await comparing(async () => divergence(rows, state.rowsBeside(rows))) }
      : state;
  // With a final state, only the sessions that the other history has ended are listed.
  const comparison = { states: await Promise.all(states.map(withFork)), finalAtMs: chunks.clock.nowMs() };
  const { withdrawn } = await findWithdrawals({ ...inPlace, context, stored, rows }, {}, undefined, comparison);
  return Object.entries(withdrawn?.lists ?? {}).map(([kind, list]) => `  ${kind}: ${listText(list)}`);
}

async function assertInThisStore(context: ChunkContext, clusterId: ClusterId): Promise<void> {
  const marker = await readDocumentOrError(context, { kind: 'superseded', clusterId, name: supersededName(clusterId) });
  if (marker instanceof Error) throw new RestoreError(marker.message);
  if ((marker.target ?? '') !== '') throw new RestoreError(`cluster ${marker.by} uses another object store`);
}

/** Returns nothing for a restored cluster that never ran, or for a history that an interrupted command has deleted. */
async function lastState(context: RestoreContext, clusterId: ClusterId): Promise<readonly NewerState[]> {
  if (!(await hasManifest(context.from.objects, clusterId))) return [];
  const { map, shards } = await readBackup(context, clusterId);
  if (shards.every(({ checkpoint }) => checkpoint === undefined)) return [];
  const rows = rowsOfState(context, shards, inPlace).map((shard, i) => ({
    ...shard,
    hasGaps: shards[i]?.checkpoint === undefined,
  }));
  return [{ map, hasLaterRows: true, isDamaged: false, rowsBeside: () => rows }];
}

/** @throws ServiceError */
async function* hotRowsOf({ shards, clock }: ChunkContext, shard: ShardId, { gte, lt }: KeyRange): SortedRows {
  const namespace = gte[0] as WantedRows['namespace'];
  const range = { namespace, suffix: gte.subarray(1), lt: lt[0] === namespace ? lt.subarray(1) : undefined };
  for (let wanted: readonly WantedRows[] = [{ kind: 'range', ...range, isHot: true }]; wanted.length > 0;) {
    const [page] = await shards.read(shard, [{ type: 'copyRows', wanted }], readWithin(clock, readTimeoutMs));
    if (page?.kind !== 'copyRows') throw new ServiceError('unavailable', `shard ${shard} could not be read; try again`);
    yield page.rows.flatMap(({ suffix, value }) =>
      value ? { key: concatBytes(gte.subarray(0, 1), suffix), value } : [],
    );
    wanted = page.rest;
  }
}

function listText({ count, items }: WithdrawnList): string {
  const more = count > listedMax ? [`and ${count - listedMax} more`] : [];
  return [...items.slice(0, listedMax), ...more].join('; ');
}
