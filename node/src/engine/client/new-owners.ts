// SPDX-License-Identifier: Apache-2.0
// Reroutes requests for a shard that was split or merged to the shards that replaced it.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { shardOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { isKeyedBatch, specOf } from '../../core/statemachine/commands/table.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { ReadOp } from '../../core/statemachine/reads/base/reads.ts';
import { specOfRead } from '../../core/statemachine/reads/table.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';

/** Returns each command's shard, or undefined if any command does not map to exactly one shard. */
export function ownersOfCommands(map: ClusterMap, commands: readonly Command[]): readonly ShardId[] | undefined {
  const keysOf = (command: Command): readonly Uint8Array[] =>
    specOf(command).isBoundToShard === true ? [] : specOf(command).routingKeys(command);
  return ownersOf(map, commands.map(keysOf));
}

/** Returns each operation's shard, or undefined if any operation is not a point read. */
export function ownersOfReads(map: ClusterMap, operations: readonly ReadOp[]): readonly ShardId[] | undefined {
  const keys = operations.map((operation) => specOfRead(operation).routingKey?.(operation));
  return ownersOf(
    map,
    keys.map((key) => (key === undefined ? [] : [key])),
  );
}

function ownersOf(map: ClusterMap, keysOfEach: readonly (readonly Uint8Array[])[]): readonly ShardId[] | undefined {
  const owners: ShardId[] = [];
  for (const keys of keysOfEach) {
    const [owner, ...others] = new Set(keys.map((key) => shardOf(map, key)?.id));
    if (owner === undefined || others.length > 0) return undefined;
    owners.push(owner);
  }
  return owners;
}

/** Sends the items to their owners, in one request per shard. Returns the results in the order of the items. */
export async function sendToOwners<Item, Result>(
  items: readonly Item[],
  owners: readonly ShardId[],
  send: (shard: ShardId, items: readonly Item[]) => Promise<readonly Result[]>,
): Promise<readonly Result[]> {
  const results = new Map<ShardId, Result[]>();
  await Promise.all(
    [...new Set(owners)].map(async (shard) => {
      const own = items.filter((_, i) => owners[i] === shard);
      results.set(shard, (await send(shard, own)).toReversed());
    }),
  );
  return owners.map((shard) => defined(results.get(shard)?.pop(), 'result of each item'));
}

export function isUnapplied({ kind }: CommandResult): boolean {
  return kind === 'lookAgain' || kind === 'moved';
}

/**
 * Whether the caller can resend the parts of the command separately, even if its outcome is unknown. Each link of a
 * keyed batch has its own idempotency row, and `write-many.ts` finds the outcome of key writes at one of the new shards.
 * The commands of an import are idempotent.
 */
export function isSeparable(command: Command): boolean {
  if (command.type === 'createLinks') return isKeyedBatch(command) || command.chosen?.isImport === true;
  return command.type === 'kvWrites' || command.type === 'importLink' || command.type === 'replaceLink';
}

export function movedError(shard: ShardId, mayBeDone = false): ServiceError {
  const message = `shard ${shard} was split or merged during the request; try again`;
  return new ServiceError(mayBeDone ? 'timeout' : 'unavailable', message, { isMoved: true });
}
