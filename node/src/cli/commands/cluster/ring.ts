// SPDX-License-Identifier: Apache-2.0
// Shows which nodes are ALIVE, DOWN or OUT, and holds, releases or hastens a node (`shortlink ring …`).
import { command } from '@shortlink/common/cli/command.ts';
import { renderPairs, renderTable } from '@shortlink/common/cli/table.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { limits } from '@shortlink/common/limits.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { findNode, readCluster } from '../../client/read-cluster.ts';
import { readRing, ringStatusOf } from '../../client/read-ring.ts';
import type { RingStatus } from '../../client/read-ring.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';
import { nodeTable } from './node-table.ts';

const nodeArgument = { name: 'node', help: 'node ID or name' } as const;
const shownEvents = 20;

const adminFlags = {
  ...clientFlags,
  epoch: {
    kind: 'int',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    help: 'Operator epoch to send with the command. Defaults to the current epoch.',
  },
} as const;

export const ringStatus = command({
  path: ['ring', 'status'],
  summary: 'Show node liveness and the movement of replicas and chunks',
  details: [
    'The meta group leader marks nodes ALIVE, SUSPECT or DOWN based on heartbeats. A node that stays DOWN is ' +
      'marked OUT, and other nodes take over its replicas and chunks. If too many nodes are DOWN, the brake pauses ' +
      'all data movement.',
    'Without that leader, the command shows which nodes the responding node cannot reach, and exits with code 5.',
  ],
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const cluster = await readCluster(apiOf(flags));
    if (cluster.raw.ring === null && flags.output === 'table') io.out(nodeTable(cluster));
    const status = ringStatusOf(cluster);
    printResult(io, flags.output, status, () => statusText(status));
  },
});

export const ringHold = command({
  path: ['ring', 'hold'],
  summary: 'Prevent a node from being marked OUT during planned downtime',
  details: [
    'Use this for a restart that may take longer than ring.outAfterMs. The hold lasts until it expires or you run ' +
      'ring release.',
  ],
  args: [nodeArgument],
  flags: {
    ...adminFlags,
    for: {
      kind: 'durationMs',
      default: 1_800_000,
      min: 1,
      max: limits.holdMaxMs,
      help: 'Duration of the hold, such as 30m.',
    },
  },
  run: async ({ flags, args, io }) => {
    const { id, operatorEpoch } = await targetOf(args.node, flags);
    const body = { durationMs: flags.for, operatorEpoch };
    await clientOf(apiOf(flags)).holdNode({ id, body });
    printResult(
      io,
      flags.output,
      { nodeId: id, ...body },
      () => `${args.node} will not be marked OUT for ${flags.for} ms`,
    );
  },
});

export const ringRelease = command({
  path: ['ring', 'release'],
  summary: 'Release the hold on a node',
  args: [nodeArgument],
  flags: adminFlags,
  run: async ({ flags, args, io }) => {
    const { id, ...body } = await targetOf(args.node, flags);
    await clientOf(apiOf(flags)).releaseNode({ id, body });
    printResult(io, flags.output, { nodeId: id, ...body }, () => `the hold of ${args.node} has ended`);
  },
});

export const ringHasten = command({
  path: ['ring', 'hasten'],
  summary: 'Mark a permanently lost node OUT immediately',
  details: [
    'Other nodes take over its replicas and chunks. The command is rejected while the node is ALIVE. The node no ' +
      'longer counts toward ring.brakePercent, so the rest of the cluster can recover.',
  ],
  args: [nodeArgument],
  flags: adminFlags,
  run: async ({ flags, args, io }) => {
    const { id, ...body } = await targetOf(args.node, flags);
    await clientOf(apiOf(flags)).hastenNode({ id, body });
    printResult(io, flags.output, { nodeId: id, ...body }, () => `${args.node} is OUT`);
  },
});

/**
 * Returns the node's ID and the operator epoch for an admin command. The epoch defaults to the current one, because a
 * higher epoch would lock out the operator.
 */
async function targetOf(
  name: string,
  flags: RawValues<typeof adminFlags>,
): Promise<{ readonly id: string; readonly operatorEpoch: number }> {
  const { cluster, status } = await readRing(apiOf(flags));
  return { id: findNode(cluster, name).id, operatorEpoch: flags.epoch ?? status.operatorEpoch };
}

function statusText(status: RingStatus): string {
  const { chunks, lastChange } = status;
  const nameOf = (id: string | null): string | null => status.nodes.find((node) => node.id === id)?.name ?? id;
  const summary = renderPairs({
    epoch: status.epoch,
    'operator epoch': status.operatorEpoch,
    brake: status.brake ?? 'off',
    chunks: `${chunks.total}, ${chunks.underReplicated} under-replicated, ${chunks.moving} moving`,
    'last change': lastChange === null ? undefined : changeText(lastChange),
  });
  const nodes = status.nodes.map((node) =>
    cells(
      node.name,
      node.id,
      node.zone,
      node.weight,
      node.state + (node.membership === 'draining' ? ' (draining)' : ''),
      node.silentMs,
      node.heldUntil,
      node.chunksHeld,
      node.diskFreeBytes,
      [node.chunkProblem, node.storeProblem].flatMap((problem) => problem ?? []).join('; '),
    ),
  );
  const events = status.events
    .slice(-shownEvents)
    .map((event) => cells(event.time, event.ringEpoch, event.kind, nameOf(event.nodeId), event.shard, event.reason));
  const nodeHead = [
    'node',
    'id',
    'zone',
    'weight',
    'state',
    'silent ms',
    'held until',
    'chunks',
    'disk free',
    'problem',
  ];
  return [
    summary,
    renderTable(nodeHead, nodes),
    renderTable(['time', 'epoch', 'event', 'node', 'shard', 'why'], events),
  ].join('\n\n');
}

function changeText(change: NonNullable<RingStatus['lastChange']>): string {
  const percent = (value: number): string => `${(value * 100).toFixed(1)} %`;
  return `moves ${percent(change.movedShare)} of the copies (adding or removing one node of equal weight moves at most ${percent(change.bound)})`;
}
