// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { actorsOf } from '../../core/statemachine/commands/base/actors.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import type { Shards } from '../../ports/shards.ts';
import type { WriteOptions } from './dependencies.ts';
import { currentMap, shardOfCommand } from './find-shard.ts';
import { trackedWrite } from './request-writes.ts';

/** Sends one command to its shard and returns the result. */
export async function proposeCommand(
  shards: Shards,
  command: Command,
  { deadlineMs, actor }: WriteOptions,
): Promise<CommandResult> {
  const sent = { ...command, actors: actorsOf([actor]) };
  const shard = shardOfCommand(currentMap(shards), command);
  actor?.writtenShards?.add(shard);
  const results = await trackedWrite(actor, async () => shards.write(shard, [sent], { deadlineMs }));
  return defined(results[0], 'result of a command');
}
