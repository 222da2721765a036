// SPDX-License-Identifier: Apache-2.0
// Builds the messages that describe a loss of quorum, and the machines whose failure would cause a loss of quorum.
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { claimTemplateName } from '../../desired/pod-volumes.ts';
import type { Observed, PodState, QuorumLoss } from '../../plan/observed.ts';

const maxNamedShards = 5;

const salvagedText =
  'The cluster was salvaged and accepts no more writes. Once kubectl shortlink salvage has succeeded, delete the ' +
  'ShortLinkCluster, keep its volumes, and re-create it with bootstrap.fromObjectStore. ' +
  'See docs/operations/restore.md#salvage-on-kubernetes.';

/** Names the affected shards, the lost volumes, the volumes to keep, and the next step. */
export function quorumLossText(loss: QuorumLoss, { pods, rejectedPods }: Observed): string {
  const { shards, unavailablePods, lostVolumes, volumesToKeep, unconfirmedVolumes } = loss;
  const confirmed = volumesToKeep.filter((name) => !unconfirmedVolumes.includes(name));
  if (loss.isSalvaged === true) return salvagedText;
  const withCause = (name: string): string => {
    const cause = rejectedPods?.get(name) ?? pods.find((pod) => pod.name === name)?.problem;
    return cause === undefined ? name : `${name} (${cause})`;
  };
  return [
    shards.length === 0 ? 'Quorum is lost.' : `Quorum is lost for ${shardList(shards)}.`,
    ...listed('Lost or empty volumes', lostVolumes),
    ...listed('Keep these volumes, which hold the remaining data', confirmed),
    ...listed('These volumes may be new and empty; keep them until their pods respond', unconfirmedVolumes),
    ...listed('Bring back these unavailable pods', unavailablePods.map(withCause)),
    ...salvageAdvice(loss),
    'See docs/operations/node-failure.md#quorum-loss.',
  ].join(' ');
}

/** Describes a machine that runs several pods, and the impact if it failed. */
export function sharedMachineText(machine: string, pods: readonly PodState[], { clusterState }: Observed): string {
  const names = pods.map(({ name }) => name).toSorted();
  const shared = `${new Intl.ListFormat('en-GB').format(names)} run on machine ${machine}`;
  if (clusterState === undefined) return `${shared}.`;
  const ids = new Set(clusterState.nodes.filter(({ name }) => names.includes(name)).map(({ id }) => id));
  const atRisk = clusterState.shards.filter(({ replicas }) => {
    const voters = replicas.filter(({ isLearner }) => !isLearner);
    return voters.filter(({ nodeId }) => ids.has(nodeId)).length * 2 >= voters.length;
  });
  const effect =
    atRisk.length === 0 ? 'every shard keeps quorum' : `quorum is lost for ${shardList(atRisk.map(({ id }) => id))}`;
  return `${shared}; if it fails, ${effect}.`;
}

function salvageAdvice({ shards, lostVolumes, unavailablePods }: QuorumLoss): readonly string[] {
  // The list of shards is empty if no running node has a cluster map. There is then no survivor to salvage from.
  if (shards.length === 0) return [];
  const lost = [...lostVolumes.map((claim) => claim.slice(`${claimTemplateName}-`.length)), ...unavailablePods];
  if (lost.length === 0) return [];
  return [
    `If the missing nodes cannot be recovered, run "kubectl shortlink salvage --lost ${shellWord(lost.toSorted().join(','))} --dry-run".`,
  ];
}

function shardList(ids: readonly number[]): string {
  const more = ids.length > maxNamedShards ? ` and ${ids.length - maxNamedShards} more` : '';
  return `${ids.slice(0, maxNamedShards).map(shardName).join(', ')}${more}`;
}

function listed(label: string, items: readonly string[]): readonly string[] {
  return items.length === 0 ? [] : [`${label}: ${items.join(', ')}.`];
}
