// SPDX-License-Identifier: Apache-2.0
import type { ShardListing } from '@shortlink/common/admin/shard-listing.ts';
import { quantityText } from '../../crd/quantity.ts';
import { replicasOf } from '../../crd/replicas.ts';
import type {
  NodesItemStatus,
  PlanStatus,
  ShardsItemStatus,
  ShortLinkClusterStatus,
} from '../../crd/shortlink-cluster.gen.ts';
import { selectorText } from '../../desired/names.ts';
import type { ClusterNode, ClusterState, Observed } from '../../plan/observed.ts';
import { timeText } from '../kube/time-text.ts';
import { backupStatus, withSchedule } from './backup-status.ts';
import { conditionsOf } from './conditions.ts';
import type { Situation } from './conditions.ts';
import { stepText } from './event-text.ts';
import { problemsStatus } from './health-status.ts';
import { memberState, readyPodCount } from './ready-pods.ts';
import { regionsStatus } from './region-status.ts';
import { reshardingStatus, shardUsage } from './resharding-status.ts';
import { isBalanced } from './ring-status.ts';
import { summaryOf } from './summary.ts';

export interface StatusInput extends Situation {
  /** The image for new pods. */
  readonly image: string;
  /** The most recently requested upload. */
  readonly upload: ShortLinkClusterStatus['upload'];
  /** When `spec.backup.schedule` is next due. */
  readonly nextBackupMs?: number | undefined;
  /** The listing of the cluster's shards; undefined if no node provided one. */
  readonly listing?: ShardListing | undefined;
}

/**
 * Builds a ShortLinkCluster's status from the observed state. Only two kinds of data are carried over from the previous
 * status: timestamps, and values that are recorded nowhere else.
 */
export function statusOf(input: StatusInput): ShortLinkClusterStatus {
  const { cluster, observed, image, upload, listing } = input;
  const { metadata, spec, status: before } = cluster;
  const { pods, clusterState } = observed;
  const backup = withSchedule(backupStatus(cluster, input.backups), input.nextBackupMs);
  const fenced = pods.filter(({ isFenced }) => isFenced).map(({ name }) => name);
  const seen =
    clusterState === undefined ? unknownStatus(before, fenced) : clusterStatus(clusterState, fenced, listing);
  const conditions = conditionsOf(input);
  const readyReplicas = readyPodCount(observed);
  const cutOffPods = pods.filter(({ cutOffSinceMs }) => cutOffSinceMs !== undefined).map(({ name }) => name);
  const cutOff = cutOffPods.length === 0 ? {} : { cutOffPods };
  return {
    ...(metadata.generation === undefined ? {} : { observedGeneration: metadata.generation }),
    ...conditions,
    summary: summaryOf({ ...seen, ...cutOff, ...problemsStatus(observed), ...conditions }),
    image,
    replicas: pods.length,
    readyReplicas,
    readyPods: `${readyReplicas}/${spec.suspend ? 0 : replicasOf(cluster)}`,
    ...cutOff,
    volumeSize: volumeSize(observed),
    selector: selectorText(metadata.name),
    ...pick(before, [
      'defaultImage',
      'defaultImagePullPolicy',
      'defaultInvitations',
      'defaultReplicas',
      'defaultServeWithoutQuorum',
      'caBundle',
    ]),
    ...input.records,
    ...seen,
    ...levelStatus(input),
    ...problemsStatus(observed),
    ...reshardingStatus(cluster, listing),
    ...(upload === undefined ? {} : { upload }),
    ...(backup === undefined ? {} : { backup }),
    ...planOf(input),
  };
}

/**
 * Returns the capacity of the largest volume. The API server enforces this value as the minimum for
 * `spec.storage.size`. The result is 0 if there is no volume, so that users can still reduce a size that the storage
 * cannot provide.
 */
function volumeSize({ claims }: Observed): string {
  return quantityText(Math.max(0, ...claims.map(({ capacityBytes }) => capacityBytes ?? 0)));
}

type Seen = Pick<
  ShortLinkClusterStatus,
  'clusterID' | 'nodes' | 'version' | 'shards' | 'shardCount' | 'ring' | 'chunks' | 'operatorEpoch' | 'regions'
>;

/**
 * Builds the status while no node reports the cluster state. It keeps stable values such as the cluster and node IDs,
 * and omits values that may be stale.
 */
function unknownStatus(before: ShortLinkClusterStatus | undefined, fenced: readonly string[]): Seen {
  const nodes = before?.nodes?.map((node) => ({
    ...pick(node, ['pod', 'zone', 'version']),
    id: node.id,
    state: fenced.includes(node.pod ?? '') ? 'FENCED' : 'UNKNOWN',
  }));
  return {
    ...pick(before, ['clusterID', 'version', 'shardCount', 'operatorEpoch']),
    ...(nodes === undefined ? {} : { nodes }),
  };
}

function clusterStatus(clusterState: ClusterState, fenced: readonly string[], listing: ShardListing | undefined): Seen {
  const { clusterId, nodes, shards, chunks, ringEpoch, operatorEpoch, brake, regions } = clusterState;
  const members = regions?.all.flatMap((region) => region.nodes) ?? nodes;
  const version = oldest(nodes.flatMap((node) => node.version ?? []));
  const data = (regions?.shards ?? shards).filter(({ id }) => id !== 0);
  return {
    clusterID: clusterId,
    nodes: nodes.map((node) => nodeStatus(node, clusterState, fenced)),
    ...(version === undefined ? {} : { version }),
    shardCount: data.length,
    shards: data.map(({ id, replicas, leaderNodeId, home, readers = 0 }): ShardsItemStatus => {
      const leader = members.find((node) => node.id === leaderNodeId)?.name;
      const learners = replicas.filter(({ isLearner }) => isLearner).length;
      const voters = replicas.length - learners;
      return {
        id,
        ...(leader === undefined ? {} : { leader }),
        voters,
        learners,
        ...(home === undefined ? {} : { home, readers }),
        ...shardUsage(listing, id),
      };
    }),
    ring: { epoch: ringEpoch, balanced: isBalanced(clusterState), ...(brake === '' ? {} : { held: brake }) },
    chunks: { total: chunks.total, underReplicated: chunks.underReplicated },
    operatorEpoch,
    ...regionsStatus(regions),
  };
}

/** Returns the oldest version, comparing the parts as numbers. */
function oldest(versions: readonly string[]): string | undefined {
  return versions.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }))[0];
}

function nodeStatus(node: ClusterNode, { shards }: ClusterState, fenced: readonly string[]): NodesItemStatus {
  const { id, name, zone, isDraining, chunksHeld, version } = node;
  return {
    id,
    pod: name,
    zone,
    state: fenced.includes(name) && !isDraining ? 'FENCED' : memberState(node),
    shardsLed: shards.filter((shard) => shard.id !== 0 && shard.leaderNodeId === id).length,
    ...(chunksHeld === undefined ? {} : { chunksHeld }),
    ...(version === undefined ? {} : { version }),
  };
}

/** Keeps the last known level while no node responds. */
function levelStatus({ cluster, observed, plan }: Situation): Pick<ShortLinkClusterStatus, 'level'> {
  if (observed.clusterState === undefined) return pick(cluster.status, ['level']);
  const { level } = observed.clusterState;
  if (level === undefined) return {};
  const { current, possible } = level;
  return { level: { current, possible, ...(plan.later === undefined ? {} : { message: plan.later }) } };
}

function planOf({ cluster, observed, plan, failure }: Situation): { readonly plan?: PlanStatus } {
  const [next] = plan.steps;
  if (next === undefined && plan.waitingFor === undefined) return {};
  const step = next === undefined ? 'wait' : stepText(next.action);
  const before = cluster.status?.plan;
  const waits = [failure === undefined ? undefined : `a retry, because the operator ${failure}`, plan.waitingFor];
  const waitingFor = waits.filter((one) => one !== undefined).join('; ');
  const now = timeText(observed.nowMs);
  return {
    plan: {
      step,
      ...(waitingFor === '' ? {} : { waitingFor }),
      ...(next === undefined ? {} : { reason: next.reason }),
      since: before?.step === step && before.since !== undefined ? before.since : now,
      remaining: Math.max(0, plan.steps.length - 1),
    },
  };
}

function pick<T extends object, K extends keyof T>(from: T | undefined, keys: readonly K[]): Partial<Pick<T, K>> {
  const picked: Partial<Pick<T, K>> = {};
  for (const key of keys) if (from?.[key] !== undefined) picked[key] = from[key];
  return picked;
}
