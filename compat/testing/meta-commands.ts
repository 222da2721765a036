// SPDX-License-Identifier: Apache-2.0
// Generates the meta group's commands for make-meta-effects.ts. A history includes commands that the cluster's level does
// not allow yet, but a command has only the optional fields that a node would have set at that level.
import { utf8 } from '@shortlink/common/bytes.ts';
import { formatTokenId } from '@shortlink/common/people/token-id.ts';
import { levelMembers } from '../../node/src/core/cluster/apply-level.ts';
import type { ClusterMap, NodeDescription } from '../../node/src/core/cluster/cluster-map.ts';
import type { MetaCommand } from '../../node/src/core/cluster/meta-commands.ts';
import type { MetaState } from '../../node/src/core/cluster/meta-state.ts';
import { nodeInfo } from '../../node/src/core/cluster/testing/maps.ts';

export type Choose = <T>(choices: readonly T[]) => T;

export interface Situation {
  readonly state: MetaState;
  readonly map: ClusterMap;
  /** The level of the cluster. */
  readonly level: number;
  /** The highest level that the release supports. */
  readonly supported: number;
  readonly nowMs: number;
  readonly pick: Choose;
}

/** The commands of each level. A release knows those of the levels that it supports. */
const generators: readonly { readonly level: number; readonly of: (now: Situation) => readonly MetaCommand[] }[] = [
  { level: 1, of: nodeCommands },
  { level: 1, of: replicaCommands },
  { level: 1, of: operatorCommands },
  { level: 3, of: revocations },
  { level: 4, of: cacheCommands },
  { level: 4, of: domainCommands },
  { level: 4, of: reshardingCommands },
  { level: 4, of: regionCommands },
  { level: 6, of: banCommands },
  { level: 8, of: historyCommands },
  { level: 9, of: hostCommands },
  { level: 9, of: clockCommands },
];

const hosts = ['a.example', 'b.example', 'c.example', 'd.example', 'e.example'];
const domains = ['default', 'default', 'a.example', 'b.example'];
const regions = ['east', 'west'];
const dayMs = 86_400_000;

/** Returns one command of each generator that the release knows. */
export function commandRound(supported: number): readonly ((now: Situation) => MetaCommand)[] {
  return generators
    .filter(({ level }) => level <= supported)
    .map(({ of }) => (now) => {
      const notes = { reason: now.pick([undefined, 'a reason']), ...(now.level >= 3 && { actor: 'ann' }) };
      return { ...now.pick(of(now)), ...notes };
    });
}

/** Returns a raise with outdated members, the raise itself, and a repetition. */
export function raiseCommands(map: ClusterMap, to: number): readonly MetaCommand[] {
  const raise = { type: 'raiseLevel', to, members: levelMembers(map), reason: 'all nodes support it' } as const;
  return [{ ...raise, members: raise.members.slice(1) }, raise, raise];
}

function anyNode({ map, pick }: Situation): string {
  return pick([...map.nodes.map(({ id }) => id), 'n9']);
}

function anyShard({ map, pick }: Situation): number {
  return pick([...map.shards.map(({ id }) => id), 99]);
}

function description({ level, pick }: Situation, id: string): NodeDescription {
  return {
    ...nodeInfo(id, pick(['', 'a', 'b'])),
    name: pick([id, id, id, id, 'n2']),
    weight: pick([100, 50]),
    ...(level >= 3 && { tokenKey: pick(['one', 'two']) }),
    ...(level >= 4 && { machine: pick([undefined, 'rack']) }),
  };
}

function nodeCommands(now: Situation): readonly MetaCommand[] {
  const { map, level, supported, pick } = now;
  const nodeId = anyNode(now);
  const joining = description(now, pick(['n3', 'n4', 'n5']));
  return [
    { type: 'putNode', node: joining, ...(supported > 1 && { supportedLevel: supported }) },
    { type: 'putNode', node: joining, ...(level > 2 && { supportedLevel: level - 1 }) },
    { type: 'putNode', node: description(now, nodeId), ...(supported > 1 && { isUpdate: true }) },
    { type: 'setNodeState', nodeId, state: pick(['active', 'active', 'draining']) },
    { type: 'removeNode', nodeId },
    { type: 'markOut', nodeId, ringEpoch: map.ringEpoch - pick([0, 0, 1]) },
    { type: 'markBack', nodeId: map.nodes.find(({ isOut }) => isOut)?.id ?? nodeId },
  ];
}

function replicaCommands(now: Situation): readonly MetaCommand[] {
  const { map, level, pick } = now;
  const shard = pick([0, anyShard(now), anyShard(now)]);
  const replicas = map.shards.find(({ id }) => id === shard)?.replicas ?? map.meta;
  const { id: replicaId } = replicas.find(({ role }) => role !== 'voter') ?? pick(replicas);
  return [
    { type: 'addReplica', shard, nodeId: anyNode(now), ...(level >= 4 && { isReader: pick([undefined, true]) }) },
    { type: 'promoteReplica', shard, replicaId },
    { type: 'removeReplica', shard, replicaId },
    ...(level >= 4 ? [{ type: 'enlistReader', shard, replicaId } as const] : []),
  ];
}

function operatorCommands(now: Situation): readonly MetaCommand[] {
  const { state, map, pick } = now;
  const nodeId = anyNode(now);
  const operatorEpoch = state.operatorEpoch + pick([0, 0, 0, 1]);
  const type = pick(['release', 'hasten', 'drain', 'keep', 'keep'] as const);
  return [
    { type: 'takeOperatorEpoch', ...(map.regions && { region: pick(regions) }) },
    { type: 'order', operatorEpoch, order: { type: 'hold', nodeId, durationMs: pick([0, 600_000, 600_000]) } },
    { type: 'order', operatorEpoch, order: { type, nodeId } },
  ];
}

function revocations({ nowMs, pick }: Situation): readonly MetaCommand[] {
  const token = { issuer: pick(['a', 'b']).repeat(16), issuedAtMs: nowMs, endsAtMs: nowMs + pick([1000, dayMs]) };
  return [{ type: 'denyTokens', ids: [formatTokenId(token, 'r'.repeat(12))], nowMs: nowMs - pick([0, dayMs]) }];
}

function cacheCommands(now: Situation): readonly MetaCommand[] {
  const { map, nowMs, pick } = now;
  const name = pick(['pages', 'sessions']);
  const change = { name, replaces: map.caches?.find((one) => one.name === name)?.claim ?? '', nodeId: anyNode(now) };
  return [
    { type: 'putCache', cache: { name, sizeBytes: pick([2 ** 20, 2 ** 21]), database: pick([undefined, 1]) } },
    { type: 'putCache', cache: { name, sizeBytes: 2 ** 20 } },
    { type: 'assignCache', ...change },
    { type: 'claimCache', ...change, claim: `claim-${nowMs}`, keepsContents: pick([true, false]) },
    { type: 'deleteCache', name },
  ];
}

function domainCommands({ level, pick }: Situation): readonly MetaCommand[] {
  const name = pick(domains);
  const domain = {
    name,
    aliases: pick([[], [pick(hosts.slice(2))]]),
    rootUrl: pick([undefined, 'https://example.com/']),
    ...(level >= 6 && pick([{}, { creators: ['team:*'], reservedCodes: ['jobs'] }])),
    ...(level >= 7 && pick([{}, { caseInsensitive: true, managed: true }, { previewPage: pick([true, false]) }])),
    ...(level >= 9 && pick([{}, {}, { primaryHost: pick(hosts.slice(2)) }, { site: { organization: 'Example' } }])),
  };
  const put = { type: 'putDomain', domain } as const;
  return [put, put, put, { type: 'deleteDomain', name }];
}

function hostCommands({ pick }: Situation): readonly MetaCommand[] {
  const name = pick(domains);
  const host = pick(hosts);
  return [
    { type: 'renameDomain', name, primaryHost: host },
    { type: 'updateDomainSite', name, changes: { organization: pick(['', 'Other']), accentColor: '#7a1fa2' } },
    { type: 'forgetDomain', name },
    { type: 'recordPublicHost', host },
    { type: 'recordSharedHost', host },
    { type: 'releaseHost', host },
  ];
}

function reshardingCommands(now: Situation): readonly MetaCommand[] {
  const { map, level, pick } = now;
  const shard = anyShard(now);
  const id = map.succession?.id ?? 99;
  const isAutomatic = pick([true, false]);
  if (map.succession !== undefined)
    return [
      { type: 'completeSuccession', id: pick([id, id, 99]) },
      { type: 'abandonSuccession', id },
      ...(level >= 6 ? [{ type: 'noteSuccession', id, stalledMs: 5, catchingUpMs: 7 } as const] : []),
    ];
  const start = map.shards.find((one) => one.id === shard)?.start ?? [];
  const split = { kind: 'split', shard, at: Uint8Array.of(...start, ...utf8(pick(['0', 'A']))) } as const;
  const rules = { keeps: pick([undefined, 'batches'] as const), ...(level >= 6 && { dividesChunks: true }) };
  const step = pick(['dropReplicas', 'unlisted', 'forget', 'forget'] as const);
  return [
    { type: 'planSuccession', plan: split, isAutomatic, ...rules },
    {
      type: 'planSuccession',
      plan: { kind: 'merge', shards: map.shards.slice(0, 2).map((one) => one.id) },
      isAutomatic,
    },
    { type: 'cleanUpShard', shard: map.retired?.[0]?.id ?? shard, step },
  ];
}

function regionCommands(now: Situation): readonly MetaCommand[] {
  const { map, supported, pick } = now;
  const { state: _state, isOut: _isOut, ...member } = pick(map.nodes);
  return [
    { type: 'putNode', node: { ...member, region: member.region ?? 'east' }, isUpdate: true },
    { type: 'putNode', node: { ...nodeInfo(pick(['w0', 'w1', 'w2'])), region: 'west' }, supportedLevel: supported },
    { type: 'setRegions', homes: pick([['east'], regions, regions.toReversed()]) },
    { type: 'setRegions', readers: pick([0, 1, 2]) },
    { type: 'setShardHome', shard: anyShard(now), region: pick(regions) },
  ];
}

function banCommands({ pick }: Situation): readonly MetaCommand[] {
  const ban = { kind: pick(['host', 'owner'] as const), value: 'spam.example' };
  return [{ type: 'setBan', ban, isBanned: pick([true, false]) }];
}

function historyCommands({ state, nowMs, pick }: Situation): readonly MetaCommand[] {
  const from = (state.historyToken?.sequence ?? 0) + pick([0, 0, 1]);
  return [{ type: 'advanceHistory', from, to: { sequence: from + pick([0, 1, 2]), nonce: `nonce-${nowMs}` } }];
}

function clockCommands({ map, nowMs, pick }: Situation): readonly MetaCommand[] {
  const record = { type: 'recordTime', afterMs: map.clock?.recordedMs, ranMs: pick([0, 1000, 2 * dayMs]) } as const;
  const shardTimeMs = nowMs + pick([0, 30 * dayMs]);
  return [
    record,
    { ...record, ...pick([{}, { afterMs: 1 }]) },
    { type: 'confirmClock', shardTimeMs },
    { type: 'correctClock', shardTimeMs, offsetMs: pick([map.clock?.correction?.offsetMs ?? 0, 0]) },
  ];
}
