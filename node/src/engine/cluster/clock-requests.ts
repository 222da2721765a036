// SPDX-License-Identifier: Apache-2.0
// Previews and executes `shortlink clock confirm` and `shortlink clock correct`. Every step can be repeated.
import { metaShardId } from '@shortlink/common/ids.ts';
import { applyClockCommand } from '../../core/cluster/apply-clock.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { whyImpossible } from '../../core/cluster/impossible-time.ts';
import type { ClockCommand, MetaCommand } from '../../core/cluster/meta-commands.ts';
import { emptyMetaState } from '../../core/cluster/meta-state.ts';
import { retentionHeldAtMs, timeOffsetMs } from '../../core/cluster/retention-hold.ts';
import type { AdminResponse, ClockEffect, ClockPreview, ClockRequest } from '../../ports/admin.ts';
import type { ClockGuard } from '../host/clock-guard.ts';
import type { Replicas } from '../host/replicas.ts';
import type { Router } from '../host/router.ts';
import { allAfterSettled, ShardCalls, StepError } from '../resharding/shard-calls.ts';

interface NodeParts {
  readonly clockGuard: ClockGuard;
  readonly replicas: Replicas;
  readonly router: Router;
}

interface MetaCalls {
  readonly readMap: () => Promise<AdminResponse>;
  readonly propose: (command: MetaCommand) => Promise<AdminResponse>;
}

export async function handleClockRequest(
  request: ClockRequest,
  { clockGuard, replicas, router }: NodeParts,
  { readMap, propose }: MetaCalls,
): Promise<AdminResponse> {
  const calls = new ShardCalls(router);
  const before = await readMap();
  if (before.type !== 'map') return before;
  const shardTimeMs = await settledTimeMs(calls, before.map);
  if (shardTimeMs instanceof StepError) return { type: 'unavailable', message: shardTimeMs.message };
  if (request.type === 'confirmClock') return propose({ type: request.type, shardTimeMs });
  const metaTimeMs = replicas.byShard.get(metaShardId)?.machine.status().timeMs ?? 0;
  const times = {
    clockMs: clockGuard.majorityNowMs(before.map.nodes.length),
    clusterTimeMs: Math.max(shardTimeMs, metaTimeMs, before.map.clock?.recordedMs ?? 0),
  };
  const objection = request.force === true ? undefined : objectionTo(before.map, times);
  if (request.type === 'previewClock') return { type: 'clock', preview: previewOf(before.map, times, objection) };
  if (objection !== undefined) return { type: 'refused', message: objection };
  const response = await propose({ type: request.type, shardTimeMs, offsetMs: timeOffsetMs(before.map) });
  if (response.type !== 'accepted') return response;
  const after = await readMap();
  if (after.type === 'map' && typeof (await settledTimeMs(calls, after.map)) === 'number') return response;
  return { type: 'timeout', message: 'not every shard has confirmed the correction; it continues in the background' };
}

type Times = Pick<ClockPreview, 'clockMs' | 'clusterTimeMs'>;

function objectionTo({ clock }: ClusterMap, { clockMs, clusterTimeMs }: Times): string | undefined {
  const reason = whyImpossible(clock, clusterTimeMs, clockMs);
  if (reason === undefined) return undefined;
  return (
    `the clock shows ${new Date(clockMs).toISOString()}, which cannot be right, because ${reason}; ` +
    'fix the clock, or add --force to use that time anyway'
  );
}

/** Applies each command to a copy of the state, so that a dry run follows the meta group's own rules. */
function previewOf(map: ClusterMap, times: Times, objection: string | undefined): ClockPreview {
  const { clockMs, clusterTimeMs: shardTimeMs } = times;
  const effectOf = (command: ClockCommand): ClockEffect => {
    const { result } = applyClockCommand({ ...emptyMetaState, map }, map, command, clockMs);
    return result.ok ? { changes: result.epoch !== map.epoch } : { changes: false, rejection: result.message };
  };
  const correction = { type: 'correctClock', shardTimeMs, offsetMs: timeOffsetMs(map) } as const;
  return {
    ...times,
    heldAtMs: retentionHeldAtMs(map, clockMs, shardTimeMs),
    confirm: effectOf({ type: 'confirmClock', shardTimeMs }),
    correct: objection === undefined ? effectOf(correction) : { changes: false, rejection: objection },
  };
}

/** Applies the map's last correction to the shards that lack it, and returns the latest shard time. */
async function settledTimeMs(calls: ShardCalls, map: ClusterMap): Promise<number | StepError> {
  const offsetMs = timeOffsetMs(map);
  const timesMs = map.shards.map(async ({ id }) => {
    const { timeMs, correction } = await calls.stateOf(id);
    if ((correction?.offsetMs ?? 0) >= offsetMs) return timeMs;
    await calls.write(id, { type: 'correctTime', offsetMs });
    return (await calls.stateOf(id)).timeMs;
  });
  try {
    return Math.max(...(await allAfterSettled(timesMs)));
  } catch (error) {
    if (error instanceof StepError) return error;
    throw error;
  }
}
