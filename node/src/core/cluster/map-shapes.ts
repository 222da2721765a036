// SPDX-License-Identifier: Apache-2.0
// Validates the cluster maps that are stored, or received from other nodes.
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
  isWithin,
} from '@shortlink/common/shape.ts';
import type { Shape } from '@shortlink/common/shape.ts';
import type {
  Ban,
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
export const isPolicy = hasFields<ClusterPolicy>({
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

export const cacheDefinition = { name: isText, sizeBytes: isCount, database: isOptional(isCount) };
const isCache = hasFields<CacheInfo>({ ...cacheDefinition, owner: isText, claim: isText, epoch: isCount });
export const isSite = hasFields<DomainSite>({
  organization: isOptional(isText),
  logo: isOptional(isText),
  accentColor: isOptional(isText),
  contactUrl: isOptional(isText),
  texts: isOptional(isText),
  appleAppSiteAssociation: isOptional(isText),
  assetLinks: isOptional(isText),
});
export const isDomain = hasFields<Domain>({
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
export const isBan = hasFields<Ban>({ kind: isOneOf('host', 'owner'), value: isText, stopsLinks: isOptional(isFlag) });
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
export const isCutRule = isOptional(isOneOf('batches', 'keys', 'batchesOrKeys'));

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
