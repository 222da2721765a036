// SPDX-License-Identifier: Apache-2.0
// Defines the commands that change the cluster map, including the operator's admin commands. Each list of fields
// is both a type and a check, so that malformed commands from other nodes never enter the meta group's log.
import type { ReplicaId, ShardId } from '@shortlink/common/ids.ts';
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
  isVariantOf,
  isWithin,
} from '@shortlink/common/shape.ts';
import type { Checked, ObjectOf, Shape, VariantOf } from '@shortlink/common/shape.ts';
import { cacheCommands } from './caches.ts';
import { isBan, isCutRule, isDomain, isNodeDescription, isPolicy, isSite } from './cluster-map.ts';
import { advanceHistoryFields } from './history-token.ts';
import type { HistoryToken } from './history-token.ts';
import { initialShardsMax, streamShardsMax } from './initial-splits.ts';
import type { InitialShards } from './initial-splits.ts';

const isShardCount = isWithin(1, initialShardsMax);
const hasStreamShards = hasFields<Exclude<InitialShards, number>>({
  links: isShardCount,
  streams: isWithin(1, streamShardsMax),
});

/** The parameters that the initial nodes agreed on, from which the meta group starts (docs/spec/formation.md). */
export interface FormationRecord extends Checked<typeof isFormationRecord> {}
export const isFormationRecord = isObjectOf({
  clusterId: isText,
  founders: isListOf(isNodeDescription),
  initialShards: (value): value is InitialShards => isShardCount(value) || hasStreamShards(value),
  policy: isPolicy,
  /** The highest feature level that all initial nodes support. A stored record may lack it. */
  level: isOptional(isCount),
});

/** Admin commands from an operator, which knows more about a node than its heartbeats reveal. */
export type OperatorCommand = Checked<typeof isOperatorCommand>;
const isOperatorCommand = isVariantOf('type', {
  /** Prevents the node from being marked OUT for this duration, for example during a planned restart. */
  hold: { nodeId: isText, durationMs: isCount },
  /** Releases a hold. */
  release: { nodeId: isText },
  /** Marks the node OUT at once, because it will not return. */
  hasten: { nodeId: isText },
  /** Moves the node's replicas and chunks away, then removes it. */
  drain: { nodeId: isText },
  /** Cancels `drain` while the node is still a member. */
  keep: { nodeId: isText },
});

export type DomainCommand = VariantOf<'type', typeof domainCommands>;
export const domainCommands = {
  putDomain: { domain: isDomain },
  deleteDomain: { name: isText },
  updateDomainSite: { name: isText, changes: isSite },
  renameDomain: { name: isText, primaryHost: isText },
  /** Releases all retired hosts of a removed domain. It occurs only in the log entries of earlier releases. */
  forgetDomain: { name: isText },
  recordPublicHost: { host: isText },
  recordSharedHost: { host: isText },
  releaseHost: { host: isText },
};

export type BanCommand = Extract<MetaMutation, { readonly type: 'setBan' }>;

export type ClockCommand = VariantOf<'type', typeof clockCommands>;
const clockCommands = {
  /** Replaces the recorded time if it is still `afterMs`. The proposer has been running for `ranMs` since then. */
  recordTime: { afterMs: isOptional(isCount), ranMs: isCount },
  /** `shardTimeMs` is the latest time of any shard. */
  confirmClock: { shardTimeMs: isCount },
  /** `offsetMs` is the map's offset when `shardTimeMs` was read. */
  correctClock: { shardTimeMs: isCount, offsetMs: isCount },
};

export type ReshardingPlan = Checked<typeof isPlan>;
const isPlan = isVariantOf('kind', {
  /** `at` becomes the first routing key of the second target shard. */
  split: { shard: isCount, at: isBytes },
  merge: { shards: isListOf(isCount) },
});

/** How much of its time limits a split or merge has used. Only the time during which a leader drove it counts. */
export interface ReshardingTimes extends ObjectOf<typeof reshardingTimes> {}
const reshardingTimes = {
  id: isCount,
  /** The time since the last progress. */
  stalledMs: isCount,
  /** The time since the scan finished. */
  catchingUpMs: isCount,
};

/** A change to the region settings. If a field is undefined, that setting keeps its current value. */
export interface RegionChange extends ObjectOf<typeof regionChange> {}
const regionChange = { homes: isOptional(isListOf(isText)), readers: isOptional(isCount) };

/** The steps that clean up a retired shard. See `RetiredShard`. */
export type CleanupStep = Checked<typeof isCleanupStep>;
const isCleanupStep = isOneOf('dropReplicas', 'unlisted', 'forget');

export type MetaMutation = Checked<typeof isMutation>;
const isMutation = isVariantOf('type', {
  initialize: { record: isFormationRecord },
  /**
   * Adds a node or updates its description. `supportedLevel` is set for a new node and `isUpdate` for an existing one.
   * Neither is stored in the map. In an entry without `supportedLevel`, a new node supports the first level.
   */
  putNode: { node: isNodeDescription, supportedLevel: isOptional(isCount), isUpdate: isOptional(isFlag) },
  setNodeState: { nodeId: isText, state: isOneOf('active', 'draining') },
  removeNode: { nodeId: isText },
  /**
   * `ringEpoch` is the ring epoch at which the leader decided to mark the node OUT. The command is rejected if the ring
   * has changed since then.
   */
  markOut: { nodeId: isText, ringEpoch: isCount },
  markBack: { nodeId: isText },
  /**
   * Raises the cluster's feature level. `members` lists the nodes whose support for the new level the proposer has
   * verified. The command is rejected if membership has changed since that check.
   */
  raiseLevel: { to: isCount, members: isListOf(isText) },
  /** Revokes signed tokens. `nowMs` is the current time on the node that received the request. */
  denyTokens: { ids: isListOf(isText), nowMs: isCount },
  ...cacheCommands,
  ...domainCommands,
  ...clockCommands,
  setBan: { ban: isBan, isBanned: isFlag },
  advanceHistory: advanceHistoryFields,
  planSuccession: {
    plan: isPlan,
    isAutomatic: isFlag,
    keeps: isOptional(isCutRule),
    dividesChunks: isOptional(isFlag),
  },
  noteSuccession: reshardingTimes,
  /** A resharding is either completed or abandoned, depending on which command is applied first. */
  completeSuccession: { id: isCount },
  abandonSuccession: { id: isCount },
  cleanUpShard: { shard: isCount, step: isCleanupStep },
  setRegions: regionChange,
  setShardHome: { shard: isCount, region: isText },
  /** Each region has its own operator and epoch. `region` is undefined in a cluster without regions. */
  takeOperatorEpoch: { region: isOptional(isText) },
  /**
   * Applied only if `operatorEpoch` is current. An operator that takes a newer epoch replaces the previous operator.
   */
  order: { operatorEpoch: isCount, order: isOperatorCommand },
  addReplica: { shard: isCount, nodeId: isText, isReader: isOptional(isFlag) },
  /** Turns a reader into a learner, because its region has become the shard's home. */
  enlistReader: { shard: isCount, replicaId: isCount },
  promoteReplica: { shard: isCount, replicaId: isCount },
  removeReplica: { shard: isCount, replicaId: isCount },
});

/** A change to the meta group's state. A stale or duplicate command has no effect, and its result gives the reason. */
export type MetaCommand = MetaMutation & Checked<typeof hasNotes>;
const hasNotes = isObjectOf({
  /** A human-readable reason for the event log. */
  reason: isOptional(isText),
  /** The name of the token with which the command was sent. It does not affect how the command is applied. */
  actor: isOptional(isText),
});

export const isMetaCommands: Shape<readonly MetaCommand[]> = isListOf(
  (value): value is MetaCommand => isMutation(value) && hasNotes(value),
);

export type MetaResult =
  | {
      readonly ok: true;
      readonly epoch: number;
      readonly replicaId?: ReplicaId | undefined;
      readonly operatorEpoch?: number | undefined;
      readonly successionId?: ShardId | undefined;
      readonly historyToken?: HistoryToken | undefined;
    }
  | { readonly ok: false; readonly message: string };
