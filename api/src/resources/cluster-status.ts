// SPDX-License-Identifier: Apache-2.0
// The schema of the cluster status.
import { allWork, severities } from '@shortlink/common/admin/health-states.ts';
import { limits } from '@shortlink/common/limits.ts';
import { z } from 'zod';
import { describedEnum, natural, nodeId, positive, timestamp } from '../schemas.ts';

const liveness = z.enum(['ALIVE', 'SUSPECT', 'DOWN', 'OUT']);
const textOrNull = z.string().nullable();
const integerOrNull = z.int().nullable();
const needsMetaLeader = 'Null while the meta group leader is unreachable.';

const node = z
  .object({
    id: nodeId,
    name: z.string(),
    region: z.string().describe('Empty in a cluster without regions, and while the first home has no name.'),
    zone: z.string(),
    weight: positive.max(limits.nodeMaxWeight).describe('Share of chunks, in percent of a standard node.'),
    state: z.enum(['active', 'draining']),
    isOut: z
      .boolean()
      .describe('Whether it was down long enough for other nodes to take over its replicas and chunks.'),
    liveness: liveness.nullable().describe(needsMetaLeader),
    isReachable: z.boolean().optional().describe('Whether the responding node has a connection to it.'),
    addresses: z.object({ peer: z.string(), redirect: z.string(), api: z.string(), grpc: z.string() }),
  })
  .meta({ id: 'Node' });

const replica = z.object({ id: natural, nodeId, role: z.enum(['voter', 'learner', 'reader']) }).meta({ id: 'Replica' });

const shard = z
  .object({
    id: natural,
    start: z.string().describe('The first routing key, in hexadecimal.'),
    end: textOrNull.describe('The first routing key after the range; null for the last shard.'),
    home: z.string().describe('The region of the voters.'),
    leaderNodeId: textOrNull,
    replicas: z.array(replica),
  })
  .meta({ id: 'Shard' });

const replicaStatus = z
  .object({
    shard: natural,
    replicaId: natural,
    role: z.enum(['leader', 'follower', 'candidate', 'learner']),
    term: natural,
    leaderReplicaId: integerOrNull,
    commitIndex: natural,
    appliedIndex: natural,
    firstIndex: natural,
    lastIndex: natural,
    voters: z.array(natural),
    learners: z.array(natural),
    revision: natural,
    shardTime: timestamp,
    stateHash: z.string(),
    healthy: z.boolean(),
  })
  .meta({ id: 'ReplicaStatus' });

const ringNode = z
  .object({
    id: nodeId,
    state: liveness,
    silentMs: natural.describe('Time since its last heartbeat.'),
    heldUntil: timestamp.nullable().describe('The node is not marked OUT before this time.'),
    chunksHeld: integerOrNull.describe('Null if its last heartbeat is too old.'),
    chunkBytes: integerOrNull,
    diskFreeBytes: integerOrNull,
    chunkProblem: textOrNull.describe('Why the node has fewer chunks than it should.'),
    storeProblem: textOrNull.describe('Why its uploads to the object store fail.'),
  })
  .meta({ id: 'RingNode' });

const ringEvent = z
  .object({
    id: natural,
    time: timestamp,
    ringEpoch: natural,
    kind: z.string(),
    nodeId: textOrNull,
    shard: integerOrNull,
    replicaId: integerOrNull,
    reason: z.string(),
  })
  .meta({ id: 'RingEvent' });

const level = z
  .object({
    current: natural,
    possible: natural.describe('The highest level that all members support.'),
    possibleForMs: natural,
    newest: natural.describe('The highest level that the leader supports.'),
    behind: z.array(z.object({ nodeId, level: integerOrNull.describe('Null while the node is unreachable.') })),
  })
  .meta({ id: 'Level' });

const readerLag = z
  .object({
    shard: natural,
    nodeId,
    lagEntries: natural,
    lagMs: natural.describe('How long ago the oldest entry that the reader has not acknowledged was committed.'),
    isResponding: z.boolean(),
  })
  .meta({ id: 'ReaderLag' });

const region = z
  .object({
    name: z.string(),
    isHome: z.boolean(),
    nodes: natural,
    shards: natural.describe('The number of shards whose home it is.'),
    readers: natural.describe('The number of readers on its nodes.'),
    brake: textOrNull.describe('Why rebalancing in the region is paused; null if it is not.'),
    maxLagMs: integerOrNull.describe('The largest lag of its readers; null if none is known.'),
  })
  .meta({ id: 'Region' });

const regions = z
  .object({
    homes: z.array(z.string()).describe('The first home has the meta group.'),
    readers: natural.describe('The number of readers of each shard in each region other than its home.'),
    list: z.array(region),
  })
  .meta({ id: 'Regions' });

const ring = z
  .object({
    leaderNodeId: nodeId,
    epoch: natural,
    operatorEpoch: natural,
    brake: textOrNull.describe('Why rebalancing is paused; null if it is not.'),
    nodes: z.array(ringNode),
    readers: z.array(readerLag).describe('Omits the shards whose leader has not responded lately.'),
    chunks: z.object({ total: natural, underReplicated: natural, moving: natural }),
    lastChange: z
      .object({ movedShare: z.number(), bound: z.number() })
      .nullable()
      .describe('The sampled share of chunk copies that the last ring change moves, and its upper bound.'),
    level: level.describe('The feature level.'),
    events: z.array(ringEvent),
  })
  .meta({ id: 'Ring' });

const healthStatus = z
  .enum(['healthy', ...severities])
  .describe('The severity of the worst problem with uploads, checkpoints, backups, click commits or retention.');

const healthProblem = z
  .object({
    reason: z.string().describe('A stable identifier, such as ClicksHeld. Later releases may add more.'),
    severity: z.enum(severities),
    affects: z.array(z.enum(allWork)),
    meaning: z.string(),
    message: z
      .string()
      .optional()
      .describe('The cause on the first node. For backups, only administrators receive it.'),
    nodes: z.array(z.string()).describe('The names of the nodes that are in this state.'),
  })
  .meta({ id: 'HealthProblem' });

export const health = z
  .object({ status: healthStatus, problems: z.array(healthProblem).describe('Most severe first.') })
  .meta({ id: 'Health' });

export const availability = z
  .object({
    changes: z
      .enum(['available', 'partial', 'unavailable'])
      .describe('Whether all, some or none of the shards accept new links.'),
    redirects: z
      .enum(['available', 'stale', 'partial', 'unavailable'])
      .describe('Stale if shards without a quorum still redirect to the last known destinations.'),
    failuresTolerated: natural.describe('How many more nodes can fail before any group loses its quorum.'),
    unreachableNodes: natural,
    fullShards: natural.describe('Shards that reject writes because their disks are full or their uploads are behind.'),
    superseded: z
      .boolean()
      .optional()
      .describe('True if a restored cluster has replaced this one, which rejects changes.'),
    health: healthStatus.optional(),
    clicksHeld: z.string().optional().describe('Why a node holds clicks in memory instead of committing them.'),
  })
  .meta({ id: 'Availability' });

const audit = z
  .object({
    state: describedEnum({
      on: 'all responding nodes record events',
      off: 'events.keepDays is 0 on all responding nodes',
      inconsistent: 'nodes disagree about events.keepDays',
      unknown: 'the settings of the other nodes are unknown',
    }),
    keepDays: natural.describe('The setting of the responding node.'),
    problem: textOrNull.describe('Why changes are not audited as configured.'),
  })
  .meta({ id: 'AuditStatus' });

export const cluster = z
  .object({
    clusterId: textOrNull.describe('Null until the cluster has formed.'),
    epoch: integerOrNull,
    ringEpoch: integerOrNull,
    self: z.object({
      nodeId: textOrNull,
      name: z.string(),
      version: z.string().describe('Development builds include the commit.'),
      isReady: z.boolean().optional().describe('False while the node fails its readiness check, as during a shutdown.'),
      waitingFor: textOrNull,
      obstacle: z
        .object({
          reason: z.string().describe('`salvaged`, `removed`, `wrongRegion`, `storeInUse` or `noObjectStore`.'),
          message: z.string(),
        })
        .optional()
        .describe('Present if the node will not become ready without an administrator’s action.'),
    }),
    metaLeaderNodeId: textOrNull,
    regions: regions.nullable().describe('Null in a cluster without regions.'),
    nodes: z.array(node),
    meta: z.array(replica),
    shards: z.array(shard),
    replicas: z.array(replicaStatus),
    ring: ring.nullable().describe(needsMetaLeader),
    hasBackupStore: z.boolean().describe('Whether backup.url is set on this node.'),
    audit,
    health,
  })
  .meta({ id: 'Cluster' });
