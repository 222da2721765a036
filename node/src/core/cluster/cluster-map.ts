// SPDX-License-Identifier: Apache-2.0
// Defines the cluster map, which records the nodes, the key range and replicas of each shard, and the cluster policy.
// The meta group replicates the map and changes it only through `MetaCommand`s. Each change increments the map's epoch.
// Every node caches the newest map that it has seen, and routes requests with `shardOf`.
// Read `apply-meta.ts` next for how the map changes, and `membership-plan.ts` for how replicas follow it.
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { ClusterId, NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { firstLevel } from '@shortlink/common/levels.ts';
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import type { RingMember } from '../placement/ring.ts';
import type { ClusterClock } from './retention-hold.ts';

export interface NodeAddresses {
  /** The advertised address (host:port) of each listener. */
  readonly peer: string;
  readonly redirect: string;
  readonly api: string;
  readonly grpc: string;
}

/** The attributes that a node reports about itself. */
export interface NodeDescription {
  readonly id: NodeId;
  readonly name: string;
  /** Undefined if the node is in the first home region and does not set `node.region`. */
  readonly region?: string | undefined;
  readonly zone: string;
  /** The failure domain within the zone. Undefined if `node.machine` is not set. */
  readonly machine?: string | undefined;
  /**
   * The node's capacity, as a percentage of a normal node's capacity. Chunks are assigned to nodes in proportion to
   * their weights.
   */
  readonly weight: number;
  readonly addresses: NodeAddresses;
  /**
   * The public key (Ed25519, base64url) that verifies the tokens signed by this node. Undefined until the node has
   * published it.
   */
  readonly tokenKey?: string | undefined;
}

export interface NodeInfo extends NodeDescription {
  /** The replicas of a `draining` node are being moved away. Removed nodes are no longer listed. */
  readonly state: 'active' | 'draining';
  /**
   * True if the node has been unavailable for so long that its data moves to other nodes. Cleared when the node
   * returns.
   */
  readonly isOut: boolean;
}

export interface ReplicaInfo {
  readonly id: ReplicaId;
  readonly nodeId: NodeId;
  /**
   * A `learner` is promoted to voter once it has caught up. A `reader` is a permanent Raft learner outside the home
   * region.
   */
  readonly role: 'voter' | 'learner' | 'reader';
}

/** A contiguous range [start, end) of routing keys. Without `end`, the range has no upper bound. */
export interface ShardInfo {
  readonly id: ShardId;
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
  /** The initial replicas, each of which bootstraps the group exactly once. Replicas added later start empty. */
  readonly founders: readonly ReplicaInfo[];
  /**
   * The desired replicas, as planned by the meta group. The shard's own Raft configuration determines which of them
   * vote.
   */
  readonly replicas: readonly ReplicaInfo[];
  /** The region of the voters; undefined for the first home region. */
  readonly home?: string | undefined;
  /** The source shards of the split or merge that created this shard. Undefined for the cluster's initial shards. */
  readonly predecessors?: readonly ShardId[] | undefined;
  /**
   * Set if splits have passed on the creator index of an initial shard, which is ordered by revision. Lists the shards
   * that held this shard's keys, latest first.
   */
  readonly ancestors?: readonly ShardId[] | undefined;
  /** The start time of the split or merge that created this shard. */
  readonly createdAtMs?: number | undefined;
  /** True if an automatic split created the boundary at `start`. Automatic merges remove only such boundaries. */
  readonly isAutoCut?: boolean | undefined;
}

/**
 * Restricts where a shard may be split:
 * - `batches`: the recorded range of keys that atomic batches have written must stay in one shard.
 * - `keys`: all of the shard's key-value pairs must stay in one shard.
 * - `batchesOrKeys`: like `batches` if any batch was recorded, and like `keys` otherwise.
 */
export type CutRule = 'batches' | 'keys' | 'batchesOrKeys';

/** A running split or merge (docs/spec/splits.md). */
export interface Resharding {
  /** The ID of the first target shard. */
  readonly id: ShardId;
  /** The source shards, which serve until the resharding completes. */
  readonly from: readonly ShardId[];
  /** The target shards, which are being filled. No client request is routed to them yet. */
  readonly into: readonly ShardInfo[];
  readonly isAutomatic: boolean;
  /** The rule for which keys must stay in one shard. Undefined for a merge and for a forced split. */
  readonly keeps?: CutRule | undefined;
  /** True if the targets adopt the source's chunks in divided form, and only hot rows pass through their logs. */
  readonly dividesChunks?: boolean | undefined;
  readonly startedAtMs: number;
}

/** A replaced or abandoned shard whose replicas or objects have not been deleted yet. */
export interface RetiredShard extends ShardInfo {
  readonly retiredAtMs: number;
  /** The time at which the object store first received a cluster map that no longer lists this shard as serving. */
  readonly unlistedAtMs?: number | undefined;
}

export interface ClusterPolicy {
  readonly shardReplicas: number;
  readonly reuseDeadCodes: boolean;
  /** Nothing reads or sets this field. A stored map may have it. */
  readonly formedForLevel?: number | undefined;
  /** The default of `clicks.enabled`. Set if the cluster has counted clicks by default since it was formed. */
  readonly countsClicks?: boolean | undefined;
  /** Set if the cluster has kept expired links since it was formed. It selects the default of `links.keepExpiredDays`. */
  readonly keepsExpiredLinks?: boolean | undefined;
  /**
   * Set if the cluster has recorded its aliases since it was formed. It is the restore count at which they need no scan:
   * 0 for a new cluster, and 1 for a bulk load.
   */
  readonly aliasRecordRebuilds?: number | undefined;
  /** Set only if the cluster was restored. */
  readonly rebuilt?: Rebuilt | undefined;
}

/** See docs/spec/regions.md. */
export interface Regions {
  /**
   * The regions that may host voters. The first one hosts the meta group, and its name is empty until one is
   * configured.
   */
  readonly homes: readonly string[];
  /** The number of readers that each shard has in every region other than the shard's home. */
  readonly readers: number;
}

export interface Rebuilt {
  /** The original cluster from which this cluster was restored, directly or through earlier restores. */
  readonly origin: ClusterId;
  /**
   * The restore count. The original cluster has count 0. A restored cluster has a higher count than every earlier
   * cluster with the same `origin`.
   */
  readonly count: number;
  /** True if the restore left its source running (`--copy`). */
  readonly isCopy?: boolean | undefined;
  /** The states from which this cluster and its latest predecessors were restored. Stored from feature level 13. */
  readonly sources?: readonly RestoredState[] | undefined;
  /** True if the restore has ensured that the records of external IDs list their links. Stored from feature level 13. */
  readonly hasIdRecords?: boolean | undefined;
}

/** Names the last state of a cluster, its state at a time, or its backup that started at that time. */
export interface RestoredState {
  readonly clusterId: ClusterId;
  readonly atMs?: number | undefined;
  readonly backup?: string | undefined;
  /** Identifies the newer states from which the restore took withdrawals. */
  readonly compared?: readonly string[] | undefined;
  /** The last revision that the restore wrote in each shard, in key order. */
  readonly revisions?: readonly RangeRevision[] | undefined;
}

/** A revision in the range of routing keys that begins at `start`, which is in hexadecimal. */
export interface RangeRevision {
  readonly start: string;
  readonly revision: number;
}

/**
 * The JSON format version of the map, and of the meta group's commands and state. It is 2 at the first feature level,
 * and 3 at higher levels.
 */
export type MapVersion = 2 | 3;

export function mapVersionAt(level: number): MapVersion {
  return level === firstLevel ? 2 : 3;
}

/** The part of the meta group's state that each gateway caches. */
export interface ClusterMap {
  readonly version: MapVersion;
  /** The cluster's feature level. Absent in version 2, which is at the first level. */
  readonly level?: number | undefined;
  readonly clusterId: ClusterId;
  /** Incremented on every change, so the map with the higher epoch is newer. */
  readonly epoch: number;
  /** Incremented when the set of nodes that store chunks changes, or when their zones, machines or weights change. */
  readonly ringEpoch: number;
  readonly policy: ClusterPolicy;
  readonly nodes: readonly NodeInfo[];
  /** The meta group's replicas. */
  readonly meta: readonly ReplicaInfo[];
  /** Sorted by their ranges, which cover all keys without gaps or overlaps. */
  readonly shards: readonly ShardInfo[];
  readonly succession?: Resharding | undefined;
  readonly retired?: readonly RetiredShard[] | undefined;
  /** Shard IDs are never reused. Undefined until the first split or merge. */
  readonly nextShardId?: ShardId | undefined;
  /** Undefined until a signed token is revoked. */
  readonly deniedTokens?: readonly DeniedTokens[] | undefined;
  /** The latest `endsAtMs` of a dropped revocation. Tokens that end by then have expired, regardless of any clock. */
  readonly tokensEndedMs?: number | undefined;
  /** Sorted by name. Undefined until a cache is created. */
  readonly caches?: readonly CacheInfo[] | undefined;
  /** Undefined until a region is named. */
  readonly regions?: Regions | undefined;
  /** Sorted by name. Undefined until a domain is configured. */
  readonly domains?: readonly Domain[] | undefined;
  readonly retiredHosts?: readonly RetiredHost[] | undefined;
  /** The hosts that a restore retired in a map that cannot have `retiredHosts` yet (see retired-hosts.ts). */
  readonly hostsToRetire?: readonly RetiredHost[] | undefined;
  /**
   * The hosts of current and former public URLs with a port or a path. They also serve other content, so unlike the
   * hosts of a domain, they are valid destinations.
   */
  readonly sharedHosts?: readonly string[] | undefined;
  /** Oldest first. Undefined while there are none. */
  readonly bans?: readonly Ban[] | undefined;
  /** Undefined until the first time is recorded. */
  readonly clock?: ClusterClock | undefined;
}

export interface Ban {
  readonly kind: 'host' | 'owner';
  /** A host pattern in canonical form, or a creator ID. */
  readonly value: string;
  /** True if the links that match do not redirect, even if they are not blocked. Stored from `stoppingBanLevel`. */
  readonly stopsLinks?: boolean | undefined;
}

/** From this feature level, a ban can have `stopsLinks`, and nodes send each other the read `linkRedirect`. */
export const stoppingBanLevel = 13;

export interface Domain {
  /** A host name, or `defaultDomain`. */
  readonly name: string;
  /** Further hosts that serve the same links. */
  readonly aliases: readonly string[];
  /** The host that short URLs show instead of the name, or instead of `links.publicUrl` on the default domain. */
  readonly primaryHost?: string | undefined;
  /** Earlier primary hosts, oldest first. The default domain also lists each host of `links.publicUrl`, even the current one. */
  readonly formerHosts?: readonly string[] | undefined;
  readonly rootUrl?: string | undefined;
  readonly notFoundUrl?: string | undefined;
  /** If not empty, only these creators can have new links. An entry that ends in `*` is a prefix. */
  readonly creators?: readonly string[] | undefined;
  /** The first path segments, in lower case, that only administrators can use in codes. */
  readonly reservedCodes?: readonly string[] | undefined;
  /** Whether lower-case codes match in any case. They always do on a go-link domain. */
  readonly caseInsensitive?: boolean | undefined;
  /** Whether `/CODE+` shows the destination of a link. */
  readonly previewPage?: boolean | undefined;
  readonly site?: DomainSite | undefined;
  /** True if the Kubernetes operator declares the domain. A rename clears it, until the operator adopts the domain again. */
  readonly managed?: boolean | undefined;
}

/** A host of a removed domain. It serves no links until it is released, or its domain is added again. */
export interface RetiredHost {
  readonly host: string;
  readonly domain: string;
  /** The role that the host regains with its domain. */
  readonly role?: 'primary' | 'former' | undefined;
}

export interface CacheDefinition {
  readonly name: string;
  readonly sizeBytes: number;
  /** The number by which Redis clients select the cache. */
  readonly database?: number | undefined;
}

export interface CacheInfo extends CacheDefinition {
  readonly owner: NodeId;
  /** Identifies the process that may serve the cache. Every change of owner is a compare-and-set on this field. */
  readonly claim: string;
  /** Increases whenever the contents are lost. */
  readonly epoch: number;
}

/** The revoked signed tokens of one issuer. */
export interface DeniedTokens {
  readonly issuer: string;
  readonly ids: readonly string[];
  /**
   * All tokens issued up to this time are revoked. This cutoff replaces the IDs that no longer fit in `ids`. 0 means no
   * cutoff.
   */
  readonly issuedUpToMs: number;
  /** The time by which all of these tokens have expired. */
  readonly endsAtMs: number;
}

export function levelOf(map: Pick<ClusterMap, 'level'> | undefined): number {
  return map?.level ?? firstLevel;
}

/** Returns a node's name for use in messages, or its ID if the map does not list it. */
export function nodeName(map: ClusterMap | undefined, id: NodeId): string {
  return map?.nodes.find((node) => node.id === id)?.name ?? id;
}

export function isSameDescription(a: NodeDescription, b: NodeDescription): boolean {
  const text = ({ addresses: { peer, redirect, api, grpc }, ...node }: NodeDescription): string =>
    JSON.stringify([
      node.id,
      node.name,
      node.region,
      node.zone,
      node.machine,
      node.weight,
      peer,
      redirect,
      api,
      grpc,
      node.tokenKey,
    ]);
  return text(a) === text(b);
}

/** Returns true if the node can be assigned replicas and chunks. */
export function acceptsData(node: NodeInfo): boolean {
  return node.state === 'active' && !node.isOut;
}

/** Returns the members of the ring, sorted by id. */
export function ringMembers(nodes: readonly NodeInfo[]): readonly RingMember[] {
  return nodes.filter(acceptsData).map(({ id, zone, weight, machine, region }) => ({
    id,
    zone,
    weight,
    ...(machine !== undefined && { machine }),
    ...(region !== undefined && { region }),
  }));
}

/** Returns whether the shard's creator index is ordered by time instead of by revision. */
export function hasTimeIndex({ predecessors, ancestors }: Pick<ShardInfo, 'predecessors' | 'ancestors'>): boolean {
  return predecessors !== undefined && ancestors === undefined;
}

/** Returns whether a running split divides the chunks of this shard. */
export function isBeingDivided({ succession }: Pick<ClusterMap, 'succession'>, shard: ShardId): boolean {
  return succession?.dividesChunks === true && succession.from.includes(shard);
}

/** Returns the shards that serve or are being filled. */
export function liveShards(map: ClusterMap): readonly ShardInfo[] {
  return map.succession === undefined ? map.shards : [...map.shards, ...map.succession.into];
}

/** Returns all shards that may have replicas, including retired ones. */
export function hostedShards(map: ClusterMap): readonly ShardInfo[] {
  return map.retired === undefined ? liveShards(map) : [...liveShards(map), ...map.retired];
}

export function findShard(map: ClusterMap | undefined, shard: ShardId): ShardInfo | undefined {
  return map && hostedShards(map).find(({ id }) => id === shard);
}

/** Returns whether a shard that once served has been replaced by a split or merge. */
export function isReplaced(map: ClusterMap | undefined, shard: ShardId): boolean {
  return map?.nextShardId !== undefined && !liveShards(map).some(({ id }) => id === shard);
}

/**
 * Returns the shard that owns a routing key, which is the last shard whose `start` is less than or equal to
 * `routingKey`.
 */
export function shardOf(map: ClusterMap, routingKey: Uint8Array): ShardInfo | undefined {
  let low = 0;
  let high = map.shards.length - 1;
  let found: ShardInfo | undefined;
  while (low <= high) {
    const middle = (low + high) >> 1;
    const shard = map.shards[middle];
    if (shard === undefined) break;
    if (compareBytes(shard.start, routingKey) <= 0) {
      found = shard;
      low = middle + 1;
    } else {
      high = middle - 1;
    }
  }
  return found;
}
