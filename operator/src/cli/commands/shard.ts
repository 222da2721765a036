// SPDX-License-Identifier: Apache-2.0
// The commands `shard list`, `shard split`, `shard merge` and `shard cancel`.
import { command } from '@shortlink/common/cli/command.ts';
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
import { sleep } from '../../ports/abort.ts';
import { ClusterError } from '../../ports/cluster-api.ts';
import type { ReshardRequest } from '../../ports/cluster-api.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { queryCluster } from '../cluster/query-cluster.ts';
import type { ReachedCluster } from '../cluster/query-cluster.ts';
import { printResult } from '../output/print.ts';
import { cliErrorOf } from '../session/failures.ts';
import { clusterFlag, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect, Session } from '../session/session.ts';

const pollMs = 1000;
/**
 * The maximum number of attempts to start a resharding. For a split without `--at`, the leader may first have to scan
 * the shard's hot rows, and it responds with "unavailable" until the scan finishes.
 */
const beginAttemptsMax = 12;
const commonFlags = { ...clusterFlag, ...kubeFlags, ...outputFlags } as const;
const waitingFlags = { ...waitFlags, ...commonFlags, timeout: waitTimeout } as const;

export const shardCommands = (connect: Connect) => [
  command({
    path: ['shard', 'list'],
    ...shardHelp.list,
    args: [],
    flags: commonFlags,
    run: async ({ flags, io }) => {
      const listing = await withSession(connect, flags, async (session, signal) => {
        const { clusterApi, address } = await reach(session, flags.cluster, signal);
        return clusterApi.shards(address, signal);
      });
      printResult(io, flags.output, listing, () => listingText(listing));
    },
  }),
  command({
    path: ['shard', 'split'],
    ...shardHelp.split,
    args: [{ name: 'shard', help: 'shard ID' }],
    flags: { ...splitFlags, ...waitingFlags },
    run: async ({ flags, args, io }) =>
      reshard(connect, flags, io, { kind: 'split', ...splitRequestOf(args.shard, flags) }),
  }),
  command({
    path: ['shard', 'merge'],
    ...shardHelp.merge,
    args: [
      { name: 'shard', help: 'shard ID' },
      { name: 'neighbor', help: 'ID of an adjacent shard' },
    ],
    flags: waitingFlags,
    run: async ({ flags, args, io }) =>
      reshard(connect, flags, io, { kind: 'merge', shard: shardIdOf(args.shard), withShard: shardIdOf(args.neighbor) }),
  }),
  command({
    path: ['shard', 'cancel'],
    ...shardHelp.cancel,
    args: [],
    flags: commonFlags,
    run: async ({ flags, io }) => {
      await withSession(connect, flags, async (session, signal) => {
        const { clusterApi, address } = await reach(session, flags.cluster, signal);
        await clusterApi.cancelResharding(address, signal);
      });
      printResult(io, flags.output, {}, () => 'cancelled');
    },
  }),
];

async function reach(session: Session, name: string | undefined, signal: AbortSignal): Promise<ReachedCluster> {
  return queryCluster(session, await findCluster(session, name, signal), signal);
}

async function reshard(connect: Connect, flags: RawValues<typeof waitingFlags>, io: Io, request: ReshardRequest) {
  await withSession(connect, flags, async (session, signal) => {
    const pause = async (): Promise<void> => sleep(session.clock, pollMs, signal);
    let node: ReachedCluster | undefined = await reach(session, flags.cluster, signal);
    const id = await begin(node, request, pause, signal);
    if (!flags.wait) return printResult(io, flags.output, { id }, () => startedText);
    const list = async () => {
      try {
        node ??= await reach(session, flags.cluster, signal);
        return await node.clusterApi.shards(node.address, signal);
      } catch (error) {
        // The pod may have been replaced.
        node = undefined;
        throw cliErrorOf(error);
      }
    };
    const listing = await waitForResharding(id, { io, list, pause });
    printResult(io, flags.output, { id, ...listing }, () => listingText(listing));
  });
}

/**
 * Starts the split or merge and returns its ID. Retries are safe: if the operation is already running, the cluster
 * returns the same ID.
 */
async function begin(node: ReachedCluster, request: ReshardRequest, pause: () => Promise<void>, signal: AbortSignal) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await node.clusterApi.reshard(node.address, request, signal);
    } catch (error) {
      if (!(error instanceof ClusterError) || error.isRejection || attempt === beginAttemptsMax) throw error;
      await pause();
    }
  }
}
