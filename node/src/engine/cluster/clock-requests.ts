// SPDX-License-Identifier: Apache-2.0
// Executes `shortlink clock confirm` and `shortlink clock correct`. Every step can be repeated.
import { features, levelTooLow } from '@shortlink/common/features.ts';
import { clockLevel } from '@shortlink/common/levels.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { MetaCommand } from '../../core/cluster/meta-commands.ts';
import { timeOffsetMs } from '../../core/cluster/retention-hold.ts';
import type { AdminResponse } from '../../ports/admin.ts';
import { allAfterSettled, StepError } from '../resharding/shard-calls.ts';
import type { ShardCalls } from '../resharding/shard-calls.ts';

interface ClockTools {
  readonly calls: ShardCalls;
  readonly readMap: () => Promise<AdminResponse>;
  readonly propose: (command: MetaCommand) => Promise<AdminResponse>;
}

export async function changeClock(
  type: 'confirmClock' | 'correctClock',
  { calls, readMap, propose }: ClockTools,
): Promise<AdminResponse> {
  const before = await readMap();
  if (before.type !== 'map') return before;
  const level = levelOf(before.map);
  if (level < clockLevel) return { type: 'refused', message: levelTooLow(features.clockCommands, level) };
  const shardTimeMs = await settledTimeMs(calls, before.map);
  if (shardTimeMs instanceof StepError) return { type: 'unavailable', message: shardTimeMs.message };
  if (type === 'confirmClock') return propose({ type, shardTimeMs });
  const response = await propose({ type, shardTimeMs, offsetMs: timeOffsetMs(before.map) });
  if (response.type !== 'accepted') return response;
  const after = await readMap();
  if (after.type === 'map' && typeof (await settledTimeMs(calls, after.map)) === 'number') return response;
  return { type: 'timeout', message: 'not every shard has confirmed the correction; it continues in the background' };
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
