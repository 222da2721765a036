// SPDX-License-Identifier: Apache-2.0
// Defines the cluster map (nodes, shards, replicas, policy), and finds the shard that owns a key.
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { ClusterId, NodeId, ReplicaId, ShardId } from '@shortlink/common/ids.ts';
import { firstLevel } from '@shortlink/common/levels.ts';
import type { RingMember } from '../placement/ring.ts';

export interface NodeAddresses {
  /** The addresses (host:port) of each listener, as other nodes and clients reach them. */
  readonly peer: string;
  readonly redirect: string;
  readonly api: string;
  readonly grpc: string;
}

/** The description that a node gives of itself. */
export interface NodeDescription {
  readonly id: NodeId;
  readonly name: string;
  /** Undefined for a node of the first home that has no `node.region`, and below `regionLevel`. */
  readonly region?: string | undefined;
  readonly zone: string;
  /** The failure domain within the zone. Undefined if it is not configured, and below `machineLevel`. */
  readonly machine?: string | undefined;
  /** Capacity in percent of a normal node; a node gets chunks in proportion to it. */
  readonly weight: number;
  readonly addresses: NodeAddresses;
  /** Public key (Ed25519, base64url) of the tokens that the node signs; undefined below the level for them. */
  readonly tokenKey?: string | undefined;
}

export interface NodeInfo extends NodeDescription {
  /** The replicas of a `draining` node are being moved away. Removed nodes are no longer listed. */
  readonly state: 'active' | 'draining';
  /** True if the node was away for so long that others take its place. It ends when the node returns. */
  readonly isOut: boolean;
}

export interface ReplicaInfo {
  readonly id: ReplicaId;
  readonly nodeId: NodeId;
  /** A `learner` is on its way to becoming a voter. A `reader` is a Raft learner outside the home region that stays one. */
  readonly role: 'voter' | 'learner' | 'reader';
}

/** A contiguous range [start, end) of routing keys; without `end` it reaches to the last key. */
export interface ShardInfo {
  readonly id: ShardId;
  readonly start: Uint8Array;
  readonly end: Uint8Array | undefined;
  /**
   * The replicas that form the group at its start. Each of them does so exactly once; all later replicas start empty.
   */
  readonly founders: readonly ReplicaInfo[];
  /** The replicas that the meta group plans. The shard's own Raft configuration decides which of them vote. */
  readonly replicas: readonly ReplicaInfo[];
  /** The region of the voters; undefined for the first home. */
  readonly home?: string | undefined;
  /** The shards that this one replaced in a split or merge; undefined for a shard that the cluster was formed with. */
  readonly predecessors?: readonly ShardId[] | undefined;
  /** When that split or merge began. */
  readonly createdAtMs?: number | undefined;
  /** True if an automatic split made the boundary at `start`. Automatic merges remove no other boundary. */
  readonly isAutoCut?: boolean | undefined;
}

/** What a split must keep in one shard: recorded batches, all keys, or all keys only if no batch was recorded. */
export type CutRule = 'batches' | 'keys' | 'batchesOrKeys';

/** A running split or merge (docs/spec/splits.md). */
export interface Succession {
  /** The ID of the first successor. */
  readonly id: ShardId;
  /** The predecessors, which serve until the succession completes. */
  readonly from: readonly ShardId[];
  /** The successors, which are being filled. No client request is routed to them yet. */
  readonly into: readonly ShardInfo[];
  readonly isAutomatic: boolean;
  /** Undefined for a merge and for a forced split. */
  readonly keeps?: CutRule | undefined;
  readonly startedAtMs: number;
}

/** A replaced or abandoned shard whose replicas or objects have not been deleted yet. */
export interface RetiredShard extends ShardInfo {
  readonly retiredAtMs: number;
  /** When the object store first had a cluster map in which this shard does not serve. */
  readonly unlistedAtMs?: number | undefined;
}

export interface ClusterPolicy {
  readonly shardReplicas: number;
  readonly reuseDeadCodes: boolean;
  /**
   * Up to this level the cluster is raised at once while it is new: the highest one that the node which formed it supported.
   * Undefined if that was the first one. It is part of the policy because release 0.1 copies this into its map with all fields, so
   * `initialize` has the same effect there.
   */
  readonly formedForLevel?: number | undefined;
  /** The default of `clicks.enabled`. Undefined if the cluster was formed by a release that did not count clicks. */
  readonly countsClicks?: boolean | undefined;
  /** Undefined unless the cluster was rebuilt. Part of the policy for the same reason: release 0.1 keeps it there. */
  readonly rebuilt?: Rebuilt | undefined;
}

/** See docs/spec/regions.md. */
export interface Regions {
  /** The regions that may have voters. The first one has the meta group, and its name is empty until it is given one. */
  readonly homes: readonly string[];
  /** The number of readers of each shard in each region other than its home. */
  readonly readers: number;
}

export interface Rebuilt {
  /** The first of the clusters that this one descends from. */
  readonly origin: ClusterId;
  /** Higher than that of each earlier cluster of this origin, which itself counts as 0. */
  readonly count: number;
}

/**
 * Version of the JSON format of maps and of the meta group's commands and state. A cluster at the first level writes 2, which all
 * releases read. A cluster at a higher level writes 3, which release 0.1 refuses in words.
 */
export type MapVersion = 2 | 3;

export function mapVersionAt(level: number): MapVersion {
  return level === firstLevel ? 2 : 3;
}

/** The state of the meta group that each gateway caches. */
export interface ClusterMap {
  readonly version: MapVersion;
  /** Feature level of the cluster; undefined at the first one, so that nodes of release 0.1 write the same map. */
  readonly level?: number | undefined;
  readonly clusterId: ClusterId;
  /** Rises with every change, so the map with the higher epoch is newer. */
  readonly epoch: number;
  /** Rises when the nodes that take chunks, their zones, machines or weights change. */
  readonly ringEpoch: number;
  readonly policy: ClusterPolicy;
  readonly nodes: readonly NodeInfo[];
  /** The meta group's replicas. */
  readonly meta: readonly ReplicaInfo[];
  /** Sorted by their ranges, which cover all keys without gaps or overlaps. */
  readonly shards: readonly ShardInfo[];
  readonly succession?: Succession | undefined;
  readonly retired?: readonly RetiredShard[] | undefined;
  /** Shard IDs are never reused. Undefined until the first succession. */
  readonly nextShardId?: ShardId | undefined;
  /** Undefined until a signed token is denied. */
  readonly deniedTokens?: readonly DeniedTokens[] | undefined;
  /** Sorted by name. Undefined until a cache is created. */
  readonly caches?: readonly CacheInfo[] | undefined;
  /** Undefined until a region is named. */
  readonly regions?: Regions | undefined;
  /** Sorted by name. Undefined until a domain is configured. */
  readonly domains?: readonly Domain[] | undefined;
}

export interface Domain {
  /** A host name, or `defaultDomain`. */
  readonly name: string;
  /** Further hosts that serve the same links. */
  readonly aliases: readonly string[];
  readonly rootUrl?: string | undefined;
  readonly notFoundUrl?: string | undefined;
}

export interface CacheDefinition {
  readonly name: string;
  readonly sizeBytes: number;
  /** The number by which Redis clients select the cache. */
  readonly database?: number | undefined;
}

export interface CacheInfo extends CacheDefinition {
  readonly owner: NodeId;
  /** Identifies the process that may serve the cache. Every change of owner is a compare-and-set on it. */
  readonly claim: string;
  /** Increases whenever the contents are lost. */
  readonly epoch: number;
}

/** The signed tokens of one issuer that were ended early. */
export interface DeniedTokens {
  readonly issuer: string;
  readonly ids: readonly string[];
  /** Stands for the ids that had no room: all tokens that were issued up to then have ended. 0: none. */
  readonly issuedUpToMs: number;
  /** By then, all of these tokens would have ended anyway. */
  readonly endsAtMs: number;
}

export function levelOf(map: Pick<ClusterMap, 'level'> | undefined): number {
  return map?.level ?? firstLevel;
}

/** Returns true if both descriptions are the same. */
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

/** Returns true if a node takes replicas and chunks. */
export function takesData(node: NodeInfo): boolean {
  return node.state === 'active' && !node.isOut;
}

/** Returns the members of the ring, sorted by id. */
export function ringMembers(nodes: readonly NodeInfo[]): readonly RingMember[] {
  return nodes.filter(takesData).map(({ id, zone, weight, machine, region }) => ({
    id,
    zone,
    weight,
    ...(machine !== undefined && { machine }),
    ...(region !== undefined && { region }),
  }));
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

/** Returns the shard that owns a routing key: the last one that starts at or before it. */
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
