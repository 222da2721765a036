// SPDX-License-Identifier: Apache-2.0
// Computes `status.regions` and the RegionsHealthy condition, which reports misconfigurations between regions.
import { counted } from '@shortlink/common/text/plural.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../../crd/shortlink-cluster.gen.ts';
import { ordinalOf } from '../../plan/nodes-of-pods.ts';
import type { Detachment, Observed, RegionsState } from '../../plan/observed.ts';
import { newHomeProblem } from '../../plan/regions.ts';
import type { JoinProblem } from '../../ports/cluster-api.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

const type = 'RegionsHealthy';
const maxNamedPeers = 3;

export function regionsStatus(regions: RegionsState | undefined): Pick<ShortLinkClusterStatus, 'regions'> {
  if (regions === undefined) return {};
  return {
    regions: regions.all.map(({ name, nodes, lagMs }) => ({
      name,
      role: regions.homes.includes(name) ? 'Home' : 'Reader',
      nodes: nodes.length,
      aliveNodes: nodes.filter(({ liveness }) => liveness === 'alive').length,
      shards: regions.shards.filter(({ id, home }) => id !== 0 && home === name).length,
      ...(lagMs === undefined ? {} : { lagSeconds: Math.floor(lagMs / 1000) }),
    })),
  };
}

/** Returns undefined for a cluster without regions. */
export function regionsVerdict(cluster: ShortLinkCluster, { clusterState, detachment }: Observed): Verdict | undefined {
  const { region } = cluster.spec;
  if (region === undefined && clusterState?.regions === undefined) return undefined;
  if (detachment !== undefined) return detachmentVerdict(cluster, detachment);
  if (clusterState === undefined) return verdict(type, 'NoAnswer', 'No node reports the state of the regions.');
  const { regions } = clusterState;
  if (regions === undefined) return verdict(type, 'NoAnswer', 'No node reports its region yet.');
  return nameVerdict(cluster, regions) ?? sizeVerdict(cluster, regions) ?? livenessVerdict(regions);
}

function detachmentVerdict({ spec }: ShortLinkCluster, detachment: Detachment): Verdict {
  // The advice covers both directions, because either side may initiate a connection.
  const routeAdvice = `Check that spec.region.peerHost (${spec.region?.peerHost ?? 'unset'}) resolves in every region. Also check spec.region.peerCIDRs, the certificates, and the routes to port 8083 in both directions.`;
  switch (detachment.kind) {
    case 'rejected':
      return joinVerdict(detachment.pod, detachment.problem);
    case 'isolated': {
      const { firstRegion, peers } = detachment;
      const first = `the first region${firstRegion === '' ? '' : `, ${firstRegion}`}`;
      return peers.length === 0
        ? verdict(type, 'RegionUnavailable', `The meta group has no leader in ${first}.`)
        : verdict(
            type,
            'PeersUnreachable',
            `No pod reaches the meta group leader in ${first}. Unreachable: ${peerList(peers)}. ${routeAdvice}`,
          );
    }
    case 'partial':
      return verdict(
        type,
        'PeersUnreachable',
        `Pod ${detachment.pod} has no connection to ${peerList(detachment.peers)}. ${routeAdvice}`,
      );
    case 'removed':
      return spec.region?.leave === true
        ? verdict(type, 'Left', 'The region has left the cluster. Delete this ShortLinkCluster and its volume claims.')
        : verdict(
            type,
            'JoinRejected',
            'The nodes on these volumes were removed from the cluster. To join again, delete the volume claims and the pods.',
          );
  }
}

function joinVerdict(pod: string, { reason, message }: JoinProblem): Verdict {
  const cause = `Pod ${pod} cannot join: ${message}.`;
  switch (reason) {
    case 'Unreachable':
      return verdict(
        type,
        'PeersUnreachable',
        `${cause} Check spec.region.join, spec.region.peerCIDRs in the first region, and the routes to port 8083.`,
      );
    case 'CertificateRejected':
      return verdict(
        type,
        'CertificateRejected',
        `${cause} All regions must share one CA, and the first region's certificate must cover the hosts in spec.region.join.`,
      );
    case 'NameTaken':
      return verdict(
        type,
        'DuplicateName',
        `${cause} Give the ShortLinkCluster of each region a different metadata.name.`,
      );
    case 'LevelTooLow':
      return verdict(type, 'LevelTooLow', cause);
    default:
      return verdict(type, 'JoinRejected', cause);
  }
}

/**
 * Detects a second ShortLinkCluster that has the same `spec.region.name`, or that is in another region and has the same
 * `metadata.name`.
 */
function nameVerdict(
  { metadata: { name: cluster } }: ShortLinkCluster,
  { all, own }: RegionsState,
): Verdict | undefined {
  for (const { name: region, nodes } of all) {
    const conflicting = nodes.find(({ name }) => (ordinalOf(cluster, name) !== undefined) !== (region === own));
    if (conflicting === undefined) continue;
    const message =
      region === own
        ? `Node ${conflicting.name} is in region ${own}, but is not a pod of this ShortLinkCluster. Each ShortLinkCluster needs a different spec.region.name.`
        : `Node ${conflicting.name} is in region ${region}. Give the ShortLinkCluster of each region a different metadata.name.`;
    return verdict(type, 'DuplicateName', message);
  }
  return undefined;
}

function sizeVerdict({ spec }: ShortLinkCluster, regions: RegionsState): Verdict | undefined {
  const problem = newHomeProblem(regions, spec.regions?.homes ?? []);
  return problem === undefined
    ? undefined
    : verdict(type, 'TooFewNodes', `${problem}. Increase spec.replicas there, or correct spec.regions.homes.`);
}

function livenessVerdict({ all, own }: RegionsState): Verdict {
  const lost = all.find(
    ({ name, nodes }) => name !== own && nodes.length > 0 && nodes.every(({ liveness }) => liveness !== 'alive'),
  );
  if (lost === undefined)
    return verdict(
      type,
      'Connected',
      `${counted(all.length, 'region')}: ${all.map(({ name }) => name || 'unnamed').join(', ')}.`,
    );
  const nodes = peerList(lost.nodes.map(({ name, liveness }) => `${name} is ${liveness}`));
  return verdict(type, 'RegionUnavailable', `No node of region ${lost.name} is alive: ${nodes}.`);
}

function peerList(peers: readonly string[]): string {
  const more = peers.length > maxNamedPeers ? ` and ${peers.length - maxNamedPeers} more` : '';
  return `${peers.toSorted().slice(0, maxNamedPeers).join(', ')}${more}`;
}
