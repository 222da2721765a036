// SPDX-License-Identifier: Apache-2.0
// Defines the cluster map, which records the nodes, the key range and replicas of each shard, and the cluster policy.
// The meta group replicates the map and changes it only through `MetaCommand`s. Each change increments the map's epoch.
// Every node caches the newest map that it has seen, and routes requests with `shardOf`.
// Each list of fields is both a type and the check of a map that is stored, or received from another node.
// Read `apply-meta.ts` next for how the map changes, and `membership-plan.ts` for how replicas follow it.
import { compareBytes } from '@shortlink/common/bytes.ts';
import type { NodeId, ShardId } from '@shortlink/common/ids.ts';
import { firstLevel } from '@shortlink/common/levels.ts';
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import {
  hasFields,
  isBytes,
  isCount,
  isFlag,
  isListOf,
  isObjectOf,
  isOneOf,
  isOptional,
  isText,
  isWithin,
} from '@shortlink/common/shape.ts';
import type { Checked, ObjectOf, Shape } from '@shortlink/common/shape.ts';
import type { RingMember } from '../placement/ring.ts';
import { isClock } from './retention-hold.ts';

export interface NodeAddresses extends Checked<typeof isAddresses> {}
const isAddresses = isObjectOf({
  /** The advertised address (host:port) of each listener. */
  peer: isText,
  redirect: isText,
  api: isText,
  grpc: isText,
});

/** The attributes that a node reports about itself. */
export interface NodeDescription extends ObjectOf<typeof descriptionFields> {}
const descriptionFields = {
  id: isText,
  name: isText,
  /** Undefined if the node is in the first home region and does not set `node.region`. */
  region: isOptional(isText),
  zone: isText,
  /** The failure domain within the zone. Undefined if `node.machine` is not set. */
  machine: isOptional(isText),
  /**
   * The node's capacity, as a percentage of a normal node's capacity. Chunks are assigned to nodes in proportion to
   * their weights.
   */
  weight: isCount,
  addresses: isAddresses,
  /**
   * The public key (Ed25519, base64url) that verifies the tokens signed by this node. Undefined until the node has
   * published it.
   */
  tokenKey: isOptional(isText),
};
export const isNodeDescription: Shape<NodeDescription> = isObjectOf(descriptionFields);

export interface NodeInfo extends Checked<typeof isNode> {}
const isNode = isObjectOf({
  ...descriptionFields,
  /** The replicas of a `draining` node are being moved away. Removed nodes are no longer listed. */
  state: isOneOf('active', 'draining'),
  /**
   * True if the node has been unavailable for so long that its data moves to other nodes. Cleared when the node
   * returns.
   */
  isOut: isFlag,
});

export interface ReplicaInfo extends Checked<typeof isReplica> {}
const isReplica = isObjectOf({
  id: isCount,
  nodeId: isText,
  /**
   * A `learner` is promoted to voter once it has caught up. A `reader` is a permanent Raft learner outside the home
   * region.
   */
  role: isOneOf('voter', 'learner', 'reader'),
});

/** A contiguous range [start, end) of routing keys. Without `end`, the range has no upper bound. */
export interface ShardInfo extends ObjectOf<typeof shardFields> {
  /** Unlike in JSON, the property is required, so that a shard is a `RoutingRange`. */
  readonly end: Uint8Array | undefined;
}
const shardFields = {
  id: isCount,
  start: isBytes,
  end: isOptional(isBytes),
  /** The initial replicas, each of which bootstraps the group exactly once. Replicas added later start empty. */
  founders: isListOf(isReplica),
  /**
   * The desired replicas, as planned by the meta group. The shard's own Raft configuration determines which of them
   * vote.
   */
  replicas: isListOf(isReplica),
  /** The region of the voters; undefined for the first home region. */
  home: isOptional(isText),
  /** The source shards of the split or merge that created this shard. Undefined for the cluster's initial shards. */
  predecessors: isOptional(isListOf(isCount)),
  /**
   * Set if splits have passed on the creator index of an initial shard, which is ordered by revision. Lists the shards
   * that held this shard's keys, latest first.
   */
  ancestors: isOptional(isListOf(isCount)),
  /** The start time of the split or merge that created this shard. */
  createdAtMs: isOptional(isCount),
  /** True if an automatic split created the boundary at `start`. Automatic merges remove only such boundaries. */
  isAutoCut: isOptional(isFlag),
};
const isShard = hasFields<ShardInfo>(shardFields);

/**
 * Restricts where a shard may be split:
 * - `batches`: the recorded range of keys that atomic batches have written must stay in one shard.
 * - `keys`: all of the shard's key-value pairs must stay in one shard.
 * - `batchesOrKeys`: like `batches` if any batch was recorded, and like `keys` otherwise.
 */
export type CutRule = Checked<typeof isCutRule>;
export const isCutRule = isOneOf('batches', 'keys', 'batchesOrKeys');

/** A running split or merge (docs/spec/splits.md). */
export interface Resharding extends Checked<typeof isResharding> {}
const isResharding = isObjectOf({
  /** The ID of the first target shard. */
  id: isCount,
  /** The source shards, which serve until the resharding completes. */
  from: isListOf(isCount),
  /** The target shards, which are being filled. No client request is routed to them yet. */
  into: isListOf(isShard),
  isAutomatic: isFlag,
  /** The rule for which keys must stay in one shard. Undefined for a merge and for a forced split. */
  keeps: isOptional(isCutRule),
  /** True if the targets adopt the source's chunks in divided form, and only hot rows pass through their logs. */
  dividesChunks: isOptional(isFlag),
  startedAtMs: isCount,
});

/** A replaced or abandoned shard whose replicas or objects have not been deleted yet. */
export interface RetiredShard extends ShardInfo, ObjectOf<typeof retirementFields> {}
const retirementFields = {
  retiredAtMs: isCount,
  /** The time at which the object store first received a cluster map that no longer lists this shard as serving. */
  unlistedAtMs: isOptional(isCount),
};
const isRetiredShard = hasFields<RetiredShard>({ ...shardFields, ...retirementFields });

/** A revision in the range of routing keys that begins at `start`, which is in hexadecimal. */
export interface RangeRevision extends Checked<typeof isRangeRevision> {}
const isRangeRevision = isObjectOf({
  start: isText,
  revision: isCount,
});

/** Names the last state of a cluster, its state at a time, or its backup that started at that time. */
export interface RestoredState extends Checked<typeof isRestoredState> {}
const isRestoredState = isObjectOf({
  clusterId: isText,
  atMs: isOptional(isCount),
  backup: isOptional(isText),
  /** Identifies the newer states from which the restore took withdrawals. */
  compared: isOptional(isListOf(isText)),
  /** The last revision that the restore wrote in each shard, in key order. */
  revisions: isOptional(isListOf(isRangeRevision)),
});

export interface Rebuilt extends Checked<typeof isRebuilt> {}
const isRebuilt = isObjectOf({
  /** The original cluster from which this cluster was restored, directly or through earlier restores. */
  origin: isText,
  /**
   * The restore count. The original cluster has count 0. A restored cluster has a higher count than every earlier
   * cluster with the same `origin`.
   */
  count: isCount,
  /** True if the restore left its source running (`--copy`). */
  isCopy: isOptional(isFlag),
  /** The states from which this cluster and its latest predecessors were restored. Stored from feature level 13. */
  sources: isOptional(isListOf(isRestoredState)),
  /** True if the restore has ensured that the records of external IDs list their links. Stored from feature level 13. */
  hasIdRecords: isOptional(isFlag),
});

export interface ClusterPolicy extends Checked<typeof isPolicy> {}
export const isPolicy = isObjectOf({
  shardReplicas: isWithin(1, Number.MAX_SAFE_INTEGER),
  reuseDeadCodes: isFlag,
  /** Nothing reads or sets this field. A stored map may have it. */
  formedForLevel: isOptional(isCount),
  /** The default of `clicks.enabled`. Set if the cluster has counted clicks by default since it was formed. */
  countsClicks: isOptional(isFlag),
  /** Set if the cluster has kept expired links since it was formed. It selects the default of `links.keepExpiredDays`. */
  keepsExpiredLinks: isOptional(isFlag),
  /**
   * Set if the cluster has recorded its aliases since it was formed. It is the restore count at which they need no scan:
   * 0 for a new cluster, and 1 for a bulk load.
   */
  aliasRecordRebuilds: isOptional(isCount),
  /** Set only if the cluster was restored. */
  rebuilt: isOptional(isRebuilt),
});

/** See docs/spec/regions.md. */
export interface Regions extends Checked<typeof isRegions> {}
const isRegions = isObjectOf({
  /**
   * The regions that may host voters. The first one hosts the meta group, and its name is empty until one is
   * configured.
   */
  homes: isListOf(isText),
  /** The number of readers that each shard has in every region other than the shard's home. */
  readers: isCount,
});

export interface Ban extends Checked<typeof isBan> {}
export const isBan = isObjectOf({
  kind: isOneOf('host', 'owner'),
  /** A host pattern in canonical form, or a creator ID. */
  value: isText,
  /** True if the links that match do not redirect, even if they are not blocked. Stored from `stoppingBanLevel`. */
  stopsLinks: isOptional(isFlag),
});

/** From this feature level, a ban can have `stopsLinks`, and nodes send each other the read `linkRedirect`. */
export const stoppingBanLevel = 13;

export const isSite = hasFields<DomainSite>({
  organization: isOptional(isText),
  logo: isOptional(isText),
  accentColor: isOptional(isText),
  contactUrl: isOptional(isText),
  texts: isOptional(isText),
  appleAppSiteAssociation: isOptional(isText),
  assetLinks: isOptional(isText),
});

export interface Domain extends Checked<typeof isDomain> {}
export const isDomain = isObjectOf({
  /** A host name, or `defaultDomain`. */
  name: isText,
  /** Further hosts that serve the same links. */
  aliases: isListOf(isText),
  /** The host that short URLs show instead of the name, or instead of `links.publicUrl` on the default domain. */
  primaryHost: isOptional(isText),
  /** Earlier primary hosts, oldest first. The default domain also lists each host of `links.publicUrl`, even the current one. */
  formerHosts: isOptional(isListOf(isText)),
  rootUrl: isOptional(isText),
  notFoundUrl: isOptional(isText),
  /** If not empty, only these creators can have new links. An entry that ends in `*` is a prefix. */
  creators: isOptional(isListOf(isText)),
  /** The first path segments, in lower case, that only administrators can use in codes. */
  reservedCodes: isOptional(isListOf(isText)),
  /** Whether lower-case codes match in any case. They always do on a go-link domain. */
  caseInsensitive: isOptional(isFlag),
  /** Whether `/CODE+` shows the destination of a link. */
  previewPage: isOptional(isFlag),
  site: isOptional(isSite),
  /** True if the Kubernetes operator declares the domain. A rename clears it, until the operator adopts the domain again. */
  managed: isOptional(isFlag),
});

/** A host of a removed domain. It serves no links until it is released, or its domain is added again. */
export interface RetiredHost extends Checked<typeof isRetiredHost> {}
const isRetiredHost = isObjectOf({
  host: isText,
  domain: isText,
  /** The role that the host regains with its domain. */
  role: isOptional(isOneOf('primary', 'former')),
});

export interface CacheDefinition extends ObjectOf<typeof cacheFields> {}
const cacheFields = {
  name: isText,
  sizeBytes: isCount,
  /** The number by which Redis clients select the cache. */
  database: isOptional(isCount),
};
export const isCacheDefinition: Shape<CacheDefinition> = isObjectOf(cacheFields);

export interface CacheInfo extends Checked<typeof isCache> {}
const isCache = isObjectOf({
  ...cacheFields,
  owner: isText,
  /** Identifies the process that may serve the cache. Every change of owner is a compare-and-set on this field. */
  claim: isText,
  /** Increases whenever the contents are lost. */
  epoch: isCount,
});

/** The revoked signed tokens of one issuer. */
export interface DeniedTokens extends Checked<typeof isDeniedTokens> {}
const isDeniedTokens = isObjectOf({
  issuer: isText,
  ids: isListOf(isText),
  /**
   * All tokens issued up to this time are revoked. This cutoff replaces the IDs that no longer fit in `ids`. 0 means no
   * cutoff.
   */
  issuedUpToMs: isCount,
  /** The time by which all of these tokens have expired. */
  endsAtMs: isCount,
});

/**
 * The JSON format version of the map, and of the meta group's commands and state. It is 2 at the first feature level,
 * and 3 at higher levels.
 */
export type MapVersion = 2 | 3;

export function mapVersionAt(level: number): MapVersion {
  return level === firstLevel ? 2 : 3;
}

/** The part of the meta group's state that each gateway caches. */
export interface ClusterMap extends Checked<typeof isClusterMap> {}
export const isClusterMap = isObjectOf({
  version: (value): value is MapVersion => value === 2 || value === 3,
  /** The cluster's feature level. Absent in version 2, which is at the first level. */
  level: isOptional(isCount),
  clusterId: isText,
  /** Incremented on every change, so the map with the higher epoch is newer. */
  epoch: isCount,
  /** Incremented when the set of nodes that store chunks changes, or when their zones, machines or weights change. */
  ringEpoch: isCount,
  policy: isPolicy,
  nodes: isListOf(isNode),
  /** The meta group's replicas. */
  meta: isListOf(isReplica),
  /** Sorted by their ranges, which cover all keys without gaps or overlaps. */
  shards: isListOf(isShard),
  succession: isOptional(isResharding),
  retired: isOptional(isListOf(isRetiredShard)),
  /** Shard IDs are never reused. Undefined until the first split or merge. */
  nextShardId: isOptional(isCount),
  /** Undefined until a signed token is revoked. */
  deniedTokens: isOptional(isListOf(isDeniedTokens)),
  /** The latest `endsAtMs` of a dropped revocation. Tokens that end by then have expired, regardless of any clock. */
  tokensEndedMs: isOptional(isCount),
  /** Sorted by name. Undefined until a cache is created. */
  caches: isOptional(isListOf(isCache)),
  /** Undefined until a region is named. */
  regions: isOptional(isRegions),
  /** Sorted by name. Undefined until a domain is configured. */
  domains: isOptional(isListOf(isDomain)),
  retiredHosts: isOptional(isListOf(isRetiredHost)),
  /** The hosts that a restore retired in a map that cannot have `retiredHosts` yet (see retired-hosts.ts). */
  hostsToRetire: isOptional(isListOf(isRetiredHost)),
  /**
   * The hosts of current and former public URLs with a port or a path. They also serve other content, so unlike the
   * hosts of a domain, they are valid destinations.
   */
  sharedHosts: isOptional(isListOf(isText)),
  /** Oldest first. Undefined while there are none. */
  bans: isOptional(isListOf(isBan)),
  /** Undefined until the first time is recorded. */
  clock: isOptional(isClock),
});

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
