// SPDX-License-Identifier: Apache-2.0
// Validates the cluster maps and meta group commands received from other nodes, so that malformed data never enters the
// meta group's log.
import type { DomainSite } from '@shortlink/common/links/domain-site.ts';
import {
  hasFields,
  isBytes,
  isCount,
  isFlag,
  isListOf,
  isOneOf,
  isOptional,
  isText,
  isVariant,
  isWithin,
} from '@shortlink/common/shape.ts';
import type { Shape } from '@shortlink/common/shape.ts';
import type {
  Ban,
  CacheDefinition,
  CacheInfo,
  ClusterMap,
  ClusterPolicy,
  DeniedTokens,
  Domain,
  NodeDescription,
  RangeRevision,
  Rebuilt,
  Regions,
  ReplicaInfo,
  Resharding,
  RestoredState,
  RetiredHost,
  RetiredShard,
  ShardInfo,
} from './cluster-map.ts';
import { isHistoryToken } from './history-token.ts';
import { initialShardsMax, streamShardsMax } from './initial-splits.ts';
import type { InitialShards } from './initial-splits.ts';
import type { FormationRecord, MetaCommand, MetaMutation, OperatorCommand, ReshardingPlan } from './meta-commands.ts';
import type { ClusterClock, Hold } from './retention-hold.ts';

const addresses = hasFields<NodeDescription['addresses']>({
  peer: isText,
  redirect: isText,
  api: isText,
  grpc: isText,
});
const description = {
  id: isText,
  name: isText,
  region: isOptional(isText),
  zone: isText,
  machine: isOptional(isText),
  weight: isCount,
  addresses,
  tokenKey: isOptional(isText),
};
export const isNodeDescription: Shape<NodeDescription> = hasFields<NodeDescription>(description);

const isReplica = hasFields<ReplicaInfo>({ id: isCount, nodeId: isText, role: isOneOf('voter', 'learner', 'reader') });
const isPolicy = hasFields<ClusterPolicy>({
  shardReplicas: isWithin(1, Number.MAX_SAFE_INTEGER),
  reuseDeadCodes: isFlag,
  formedForLevel: isOptional(isCount),
  countsClicks: isOptional(isFlag),
  keepsExpiredLinks: isOptional(isFlag),
  aliasRecordRebuilds: isOptional(isCount),
  rebuilt: isOptional(
    hasFields<Rebuilt>({
      origin: isText,
      count: isCount,
      isCopy: isOptional(isFlag),
      hasIdRecords: isOptional(isFlag),
      sources: isOptional(
        isListOf(
          hasFields<RestoredState>({
            clusterId: isText,
            atMs: isOptional(isCount),
            backup: isOptional(isText),
            compared: isOptional(isListOf(isText)),
            revisions: isOptional(isListOf(hasFields<RangeRevision>({ start: isText, revision: isCount }))),
          }),
        ),
      ),
    }),
  ),
});

const cacheDefinition = { name: isText, sizeBytes: isCount, database: isOptional(isCount) };
const isCache = hasFields<CacheInfo>({ ...cacheDefinition, owner: isText, claim: isText, epoch: isCount });
const isSite = hasFields<DomainSite>({
  organization: isOptional(isText),
  logo: isOptional(isText),
  accentColor: isOptional(isText),
  contactUrl: isOptional(isText),
  texts: isOptional(isText),
  appleAppSiteAssociation: isOptional(isText),
  assetLinks: isOptional(isText),
});
const isDomain = hasFields<Domain>({
  name: isText,
  aliases: isListOf(isText),
  primaryHost: isOptional(isText),
  formerHosts: isOptional(isListOf(isText)),
  rootUrl: isOptional(isText),
  notFoundUrl: isOptional(isText),
  creators: isOptional(isListOf(isText)),
  reservedCodes: isOptional(isListOf(isText)),
  caseInsensitive: isOptional(isFlag),
  previewPage: isOptional(isFlag),
  site: isOptional(isSite),
  managed: isOptional(isFlag),
});
const isRetiredHost = hasFields<RetiredHost>({
  host: isText,
  domain: isText,
  role: isOptional(isOneOf('primary', 'former')),
});
const isBan = hasFields<Ban>({ kind: isOneOf('host', 'owner'), value: isText, stopsLinks: isOptional(isFlag) });
const isClock = hasFields<ClusterClock>({
  recordedMs: isCount,
  eventsAgeFromMs: isOptional(isCount),
  hold: isOptional(hasFields<Hold>({ fromMs: isCount, ranMs: isCount, gapMs: isOptional(isCount) })),
  correction: isOptional(hasFields<NonNullable<ClusterClock['correction']>>({ atMs: isCount, offsetMs: isCount })),
});

const shardFields = {
  id: isCount,
  start: isBytes,
  end: isOptional(isBytes),
  founders: isListOf(isReplica),
  replicas: isListOf(isReplica),
  home: isOptional(isText),
  predecessors: isOptional(isListOf(isCount)),
  ancestors: isOptional(isListOf(isCount)),
  createdAtMs: isOptional(isCount),
  isAutoCut: isOptional(isFlag),
};
const isCutRule = isOptional(isOneOf('batches', 'keys', 'batchesOrKeys'));

const isShard = hasFields<ShardInfo>(shardFields);

export const isClusterMap: Shape<ClusterMap> = hasFields<ClusterMap>({
  version: (value): value is ClusterMap['version'] => value === 2 || value === 3,
  level: isOptional(isCount),
  clusterId: isText,
  epoch: isCount,
  ringEpoch: isCount,
  policy: isPolicy,
  nodes: isListOf(
    hasFields<ClusterMap['nodes'][number]>({ ...description, state: isOneOf('active', 'draining'), isOut: isFlag }),
  ),
  meta: isListOf(isReplica),
  caches: isOptional(isListOf(isCache)),
  domains: isOptional(isListOf(isDomain)),
  sharedHosts: isOptional(isListOf(isText)),
  retiredHosts: isOptional(isListOf(isRetiredHost)),
  hostsToRetire: isOptional(isListOf(isRetiredHost)),
  bans: isOptional(isListOf(isBan)),
  tokensEndedMs: isOptional(isCount),
  deniedTokens: isOptional(
    isListOf(
      hasFields<DeniedTokens>({ issuer: isText, ids: isListOf(isText), issuedUpToMs: isCount, endsAtMs: isCount }),
    ),
  ),
  shards: isListOf(isShard),
  succession: isOptional(
    hasFields<Resharding>({
      id: isCount,
      from: isListOf(isCount),
      into: isListOf(isShard),
      isAutomatic: isFlag,
      keeps: isCutRule,
      dividesChunks: isOptional(isFlag),
      startedAtMs: isCount,
    }),
  ),
  retired: isOptional(
    isListOf(hasFields<RetiredShard>({ ...shardFields, retiredAtMs: isCount, unlistedAtMs: isOptional(isCount) })),
  ),
  nextShardId: isOptional(isCount),
  clock: isOptional(isClock),
  regions: isOptional(hasFields<Regions>({ homes: isListOf(isText), readers: isCount })),
});

const isShardCount = isWithin(1, initialShardsMax);
const hasStreamShards = hasFields<Exclude<InitialShards, number>>({
  links: isShardCount,
  streams: isWithin(1, streamShardsMax),
});

export const isFormationRecord: Shape<FormationRecord> = hasFields<FormationRecord>({
  clusterId: isText,
  founders: isListOf(isNodeDescription),
  initialShards: (value): value is InitialShards => isShardCount(value) || hasStreamShards(value),
  policy: isPolicy,
  level: isOptional(isCount),
});

const ofNode = hasFields<{ readonly nodeId: string }>({ nodeId: isText });
const isOperatorCommand = isVariant<'type', OperatorCommand>('type', {
  hold: hasFields<{ readonly nodeId: string; readonly durationMs: number }>({ nodeId: isText, durationMs: isCount }),
  release: ofNode,
  hasten: ofNode,
  drain: ofNode,
  keep: ofNode,
});

type FieldsOf<T extends MetaMutation['type']> = Omit<Extract<MetaMutation, { readonly type: T }>, 'type'>;
const ofReplica = hasFields<FieldsOf<'promoteReplica'>>({ shard: isCount, replicaId: isCount });
const ownerChange = { name: isText, replaces: isText, nodeId: isText };
const isPlan = isVariant<'kind', ReshardingPlan>('kind', {
  split: hasFields<{ readonly shard: number; readonly at: Uint8Array }>({ shard: isCount, at: isBytes }),
  merge: hasFields<{ readonly shards: readonly number[] }>({ shards: isListOf(isCount) }),
});

const isMutation = isVariant<'type', MetaMutation>('type', {
  initialize: hasFields<FieldsOf<'initialize'>>({ record: isFormationRecord }),
  putNode: hasFields<FieldsOf<'putNode'>>({
    node: isNodeDescription,
    supportedLevel: isOptional(isCount),
    isUpdate: isOptional(isFlag),
  }),
  setNodeState: hasFields<FieldsOf<'setNodeState'>>({ nodeId: isText, state: isOneOf('active', 'draining') }),
  removeNode: ofNode,
  markOut: hasFields<FieldsOf<'markOut'>>({ nodeId: isText, ringEpoch: isCount }),
  markBack: ofNode,
  raiseLevel: hasFields<FieldsOf<'raiseLevel'>>({ to: isCount, members: isListOf(isText) }),
  denyTokens: hasFields<FieldsOf<'denyTokens'>>({ ids: isListOf(isText), nowMs: isCount }),
  putCache: hasFields<FieldsOf<'putCache'>>({ cache: hasFields<CacheDefinition>(cacheDefinition) }),
  deleteCache: hasFields<FieldsOf<'deleteCache'>>({ name: isText }),
  assignCache: hasFields<FieldsOf<'assignCache'>>(ownerChange),
  claimCache: hasFields<FieldsOf<'claimCache'>>({ ...ownerChange, claim: isText, keepsContents: isFlag }),
  putDomain: hasFields<FieldsOf<'putDomain'>>({ domain: isDomain }),
  setBan: hasFields<FieldsOf<'setBan'>>({ ban: isBan, isBanned: isFlag }),
  deleteDomain: hasFields<FieldsOf<'deleteDomain'>>({ name: isText }),
  renameDomain: hasFields<FieldsOf<'renameDomain'>>({ name: isText, primaryHost: isText }),
  updateDomainSite: hasFields<FieldsOf<'updateDomainSite'>>({ name: isText, changes: isSite }),
  forgetDomain: hasFields<FieldsOf<'forgetDomain'>>({ name: isText }),
  recordSharedHost: hasFields<FieldsOf<'recordSharedHost'>>({ host: isText }),
  recordPublicHost: hasFields<FieldsOf<'recordPublicHost'>>({ host: isText }),
  releaseHost: hasFields<FieldsOf<'releaseHost'>>({ host: isText }),
  planSuccession: hasFields<FieldsOf<'planSuccession'>>({
    plan: isPlan,
    isAutomatic: isFlag,
    keeps: isCutRule,
    dividesChunks: isOptional(isFlag),
  }),
  noteSuccession: hasFields<FieldsOf<'noteSuccession'>>({ id: isCount, stalledMs: isCount, catchingUpMs: isCount }),
  completeSuccession: hasFields<FieldsOf<'completeSuccession'>>({ id: isCount }),
  abandonSuccession: hasFields<FieldsOf<'abandonSuccession'>>({ id: isCount }),
  cleanUpShard: hasFields<FieldsOf<'cleanUpShard'>>({
    shard: isCount,
    step: isOneOf('dropReplicas', 'unlisted', 'forget'),
  }),
  advanceHistory: hasFields<FieldsOf<'advanceHistory'>>({ from: isCount, to: isHistoryToken }),
  recordTime: hasFields<FieldsOf<'recordTime'>>({ afterMs: isOptional(isCount), ranMs: isCount }),
  confirmClock: hasFields<FieldsOf<'confirmClock'>>({ shardTimeMs: isCount }),
  correctClock: hasFields<FieldsOf<'correctClock'>>({ shardTimeMs: isCount, offsetMs: isCount }),
  setRegions: hasFields<FieldsOf<'setRegions'>>({ homes: isOptional(isListOf(isText)), readers: isOptional(isCount) }),
  setShardHome: hasFields<FieldsOf<'setShardHome'>>({ shard: isCount, region: isText }),
  takeOperatorEpoch: hasFields<FieldsOf<'takeOperatorEpoch'>>({ region: isOptional(isText) }),
  order: hasFields<FieldsOf<'order'>>({ operatorEpoch: isCount, order: isOperatorCommand }),
  addReplica: hasFields<FieldsOf<'addReplica'>>({ shard: isCount, nodeId: isText, isReader: isOptional(isFlag) }),
  enlistReader: ofReplica,
  promoteReplica: ofReplica,
  removeReplica: ofReplica,
});
const hasNotes = hasFields<Pick<MetaCommand, 'reason' | 'actor'>>({
  reason: isOptional(isText),
  actor: isOptional(isText),
});

export const isMetaCommands: Shape<readonly MetaCommand[]> = isListOf(
  (value): value is MetaCommand => isMutation(value) && hasNotes(value),
);
