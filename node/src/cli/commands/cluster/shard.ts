// SPDX-License-Identifier: Apache-2.0
// Lists, splits and merges shards (`shortlink shard list`, `split`, `merge` and `cancel`).
import { setTimeout as sleep } from 'node:timers/promises';
import { toHex } from '@shortlink/common/bytes.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import {
  listingText,
  shardHelp,
  shardIdOf,
  splitFlags,
  splitRequestOf,
  startedText,
  waitFlags,
  waitForResharding,
  waitTimeout,
} from '@shortlink/common/cli/shard-commands.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { printResult } from '../../output/print-result.ts';

const pollMs = 500;
/**
 * The timeout for the request that starts a split or merge. Without --at, the leader may first have to scan the shard's
 * hot rows.
 */
const beginMaxMs = 60_000;
const waitingFlags = { ...waitFlags, ...clientFlags, timeout: waitTimeout } as const;

export const shardList = command({
  path: ['shard', 'list'],
  ...shardHelp.list,
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const listing = await clientOf(apiOf(flags)).listShards();
    printResult(io, flags.output, listing, () => listingText(listing));
  },
});

export const shardSplit = command({
  path: ['shard', 'split'],
  ...shardHelp.split,
  args: [{ name: 'shard', help: 'shard ID' }],
  flags: { ...splitFlags, ...waitingFlags },
  run: async ({ flags, args, io }) => {
    const { shard, at, force } = splitRequestOf(args.shard, flags);
    const body = { ...(at && { atHex: toHex(at) }), force };
    await reshard(flags, io, async (client) => client.splitShard({ id: shard, body }));
  },
});

export const shardMerge = command({
  path: ['shard', 'merge'],
  ...shardHelp.merge,
  args: [
    { name: 'shard', help: 'shard ID' },
    { name: 'neighbor', help: 'ID of an adjacent shard' },
  ],
  flags: waitingFlags,
  run: async ({ flags, args, io }) => {
    const request = { id: shardIdOf(args.shard), body: { withShard: shardIdOf(args.neighbor) } };
    await reshard(flags, io, async (client) => client.mergeShards(request));
  },
});

export const shardCancel = command({
  path: ['shard', 'cancel'],
  ...shardHelp.cancel,
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    await clientOf(apiOf(flags)).cancelResharding();
    printResult(io, flags.output, undefined, () => 'cancelled');
  },
});

async function reshard(
  flags: RawValues<typeof waitingFlags>,
  io: Io,
  begin: (client: ReturnType<typeof clientOf>) => Promise<{ readonly id: number }>,
): Promise<void> {
  const deadline = AbortSignal.timeout(flags.timeout);
  const { id } = await begin(clientOf({ ...apiOf(flags), timeoutMs: Math.min(flags.timeout, beginMaxMs) }));
  if (!flags.wait) return printResult(io, flags.output, { id }, () => startedText);
  const listing = await waitForResharding(id, {
    io,
    list: async () => clientOf(pollingApiOf(flags)).listShards(),
    pause: async () => {
      if (deadline.aborted)
        throw new CliError(
          'unavailable',
          `timed out after ${flags.timeout} ms; the operation continues in the background`,
        );
      await sleep(pollMs);
    },
  });
  printResult(io, flags.output, { id, ...listing }, () => listingText(listing));
}
