// SPDX-License-Identifier: Apache-2.0
// The `transfer` and `promote` commands, which move the leadership of one shard or of many shards to a node.
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { findCandidate, shardToMove, transferLeaderships, votesFor } from '../cluster/move-leaders.ts';
import { clusterOfNode, nodeArgument } from '../cluster/node-names.ts';
import { printResult } from '../output/print.ts';
import { clusterFlag, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect } from '../session/session.ts';

const balance = 'The cluster balances leaders automatically, so leadership may move again later.';

export const transferCommand = (connect: Connect) =>
  command({
    path: ['transfer'],
    summary: 'Transfer leadership of a shard to a node, and wait for the transfer',
    details: [balance],
    args: [{ name: 'shard', help: 'shard ID; 0 is the meta group' }, nodeArgument],
    flags: { ...clusterFlag, ...kubeFlags, ...outputFlags },
    run: async ({ flags, args, io }) => {
      if (!/^\d{1,9}$/.test(args.shard))
        throw new CliError('usage', `invalid shard ID ${args.shard}; expected a non-negative integer`);
      const id = Number(args.shard);
      const result = await withSession(connect, flags, async (session, signal) => {
        const name = flags.cluster ?? (await clusterOfNode(session, args.node, signal));
        const cluster = await findCluster(session, name, signal);
        const candidate = await findCandidate(session, cluster, args.node, signal);
        const shard = shardToMove(candidate.state, candidate.node, id);
        const isLeader = shard.leaderNodeId === candidate.node.id;
        return transferLeaderships(session, candidate, isLeader ? [] : [shard], signal);
      });
      printResult(
        io,
        flags.output,
        result,
        () => `${result.node} ${result.moved.length === 0 ? 'already' : 'now'} leads ${shardName(id)}`,
      );
    },
  });

export const promoteCommand = (connect: Connect) =>
  command({
    path: ['promote'],
    summary: 'Make a node the leader of every shard in which it votes, and wait for the transfers',
    details: [
      balance,
      'To move leadership off a node permanently, drain it. Restarts transfer leadership automatically.',
    ],
    args: [nodeArgument],
    flags: {
      meta: { kind: 'bool', default: false, help: 'Include the meta group.' },
      ...clusterFlag,
      ...kubeFlags,
      ...outputFlags,
    },
    run: async ({ flags, args, io }) => {
      const result = await withSession(connect, flags, async (session, signal) => {
        const name = flags.cluster ?? (await clusterOfNode(session, args.node, signal));
        const cluster = await findCluster(session, name, signal);
        const candidate = await findCandidate(session, cluster, args.node, signal);
        const { node, state } = candidate;
        const shards = state.shards.filter(
          (shard) => (shard.id !== 0 || flags.meta) && shard.leaderNodeId !== node.id && votesFor(shard, node),
        );
        return transferLeaderships(session, candidate, shards, signal);
      });
      const { moved, node } = result;
      printResult(io, flags.output, result, () =>
        moved.length === 0
          ? `${node} already leads every shard in which it votes`
          : `${node} now also leads ${moved.map(shardName).join(', ')}`,
      );
    },
  });
