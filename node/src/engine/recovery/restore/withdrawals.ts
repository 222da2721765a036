// SPDX-License-Identifier: Apache-2.0
// Keeps withdrawn what a newer state has withdrawn (M-I23). The restore compares the restored rows with those of each newer
// state, and writes the differences to the new volumes as the newest rows of their shards, before any node starts.
// Access records are compared once, in memory. Links are compared as a stream, once for the summary and once for writing.
import { utf8 } from '@shortlink/common/bytes.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import type { SourceOptions } from '../../../core/backup/restore/source-options.ts';
import type { StoredShard } from '../../../core/backup/restore/stored-state.ts';
import { atLevel } from '../../../core/cluster/apply-level.ts';
import { levelOf, shardOf } from '../../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import { erasedRecords } from './erased-records.ts';
import type { Erased } from './erased-records.ts';
import { lastRestoreOf } from './forks.ts';
import { banFinder } from './link-protections.ts';
import { lostHosts } from './lost-hosts.ts';
import type { LostHost } from './lost-hosts.ts';
import { coversBan, remainingMap } from './map-rules.ts';
import { comparing } from './newer-states.ts';
import type { Comparison } from './newer-states.ts';
import type { OpenSource } from './open-source.ts';
import { timeOf } from './restore-shard.ts';
import type { ShardTarget } from './restore-shard.ts';
import type { Change, WithdrawalKind } from './row-changes.ts';
import { rowsOfState } from './state-rows.ts';
import type { StateRows } from './state-rows.ts';
import { accessChanges } from './withdrawn-access.ts';
import { linkChanges } from './withdrawn-links.ts';

export interface WithdrawnList {
  readonly count: number;
  /** The first `listedMax` of them. */
  readonly items: readonly string[];
}

export interface Withdrawn {
  /** The time of the old cluster's final state. If that state is unknown, all sessions have ended. */
  readonly comparedUntilMs: number | undefined;
  /** Set if the final state is unknown, but newer states were compared. They show all withdrawals until this time. */
  readonly knownUntilMs?: number | undefined;
  readonly lists: Readonly<Partial<Record<WithdrawalKind, WithdrawnList>>>;
}

export interface Withdrawals {
  /** Undefined for an exact restore. */
  readonly withdrawn: Withdrawn | undefined;
  /** Undefined if no newer state was read. */
  readonly hosts: readonly LostHost[] | undefined;
  readonly removedLinks: number;
  /** The codes of the restored links that a newer state has purged. */
  readonly purged?: ReadonlySet<string> | undefined;
  /** The record of the webhooks, if it differs from the restored one. */
  readonly webhooks?: Uint8Array | undefined;
  /** The restored map, with what stays withdrawn and the highest feature level. */
  readonly map: ClusterMap;
  readonly changesOf: ShardTarget['changesOf'];
}

interface ComparedSource extends Pick<OpenSource, 'context' | 'stored' | 'damaged'> {
  /** Set for a running cluster, whose rows are not all in objects. */
  readonly rows?: StateRows;
}

const listedMax = 200;

/** `copyTo` is the cluster to which the chunks have been copied, if any. @throws RestoreError */
export async function findWithdrawals(
  { context, stored, damaged, rows }: ComparedSource,
  options: Pick<SourceOptions, 'exact' | 'historyMs' | 'policy'>,
  copyTo: ClusterId | undefined,
  { states, finalAtMs: stoppedAtMs }: Comparison,
): Promise<Withdrawals> {
  if (options.exact === true)
    return { withdrawn: undefined, hosts: undefined, removedLinks: 0, map: stored.map, changesOf: () => [] };
  const restored = rows ?? rowsOfState(context, stored.shards, { copyTo, damaged });
  // A lost chunk may have recorded the end of a session.
  const finalAtMs = damaged.size === 0 ? stoppedAtMs : undefined;
  const maps = states.map((state) => state.map);
  // What is taken from a newer state may be in the formats of that state's feature level.
  const level = Math.max(...maps.map(levelOf));
  const map =
    level > levelOf(stored.map) ? atLevel(stored.map, level, Math.max(...stored.shards.map(timeOf))) : stored.map;
  const withRows = states.filter(({ hasLaterRows }) => hasLaterRows);
  const nowMs = Math.floor(context.clock.nowMs());
  const newer = withRows.map((state) => state.rowsBeside(restored));
  const comparison = {
    restored,
    newer,
    bases: withRows.map(({ base }) => base?.rowsBeside(restored)),
    forks: withRows.map(({ fork }) => fork),
    nowMs,
  };
  const sha256 = (bytes: Uint8Array): Uint8Array => context.from.codec.sha256Of(bytes);
  const sessionForks = rows && withRows.map((state) => state.fork ?? lastRestoreOf(state.map));
  const access = await comparing(async () =>
    accessChanges({ ...comparison, endsAllSessions: finalAtMs === undefined, sessionForks, sha256 }),
  );
  const accessByShard = Map.groupBy(access, ({ id }) => shardOf(map, utf8(id))?.id);
  const trashMs = options.historyMs ?? 0;
  const reusesCodes = options.policy?.reuseDeadCodes ?? map.policy.reuseDeadCodes;
  const keptMap = remainingMap(map, states);
  const { bans = [], domains = [] } = keptMap;
  // The restored state has already applied its own bans, or has kept their links on purpose.
  const laterBans = bans.filter((ban) => !coversBan(map.bans, ban));
  const bansOf = banFinder(laterBans);
  const erased: Erased = { codes: new Set(), owners: new Set() };
  async function* changesOf(shard: StoredShard): AsyncGenerator<readonly Change[]> {
    yield accessByShard.get(shard.info.id) ?? [];
    yield* linkChanges({ ...comparison, shardTimeMs: timeOf(shard), trashMs, reusesCodes, bansOf }, shard.info, erased);
  }
  const tally = new Tally();
  for (const ban of laterBans) tally.list('bans', `${ban.kind} ${ban.value}`);
  for (const domain of domains) if (!map.domains?.includes(domain)) tally.list('domains', domain.name);
  await comparing(async () => {
    for (const [i, shard] of stored.shards.entries()) {
      context.onProgress('shards compared', i, stored.shards.length);
      for await (const changes of changesOf(shard)) for (const change of changes) tally.add(change);
    }
  });
  for (const code of erased.codes) tally.list('purges', code);
  const knownUntilMs = finalAtMs === undefined ? oldestShardMs(stored, restored, states) : undefined;
  return {
    withdrawn: { comparedUntilMs: finalAtMs, knownUntilMs, lists: tally.lists },
    hosts: states.length === 0 ? undefined : lostHosts(map, maps),
    webhooks: access.find((change) => change.webhooks !== undefined)?.webhooks,
    removedLinks: tally.removedLinks,
    purged: erased.codes,
    map: keptMap,
    async *changesOf(shard) {
      yield* changesOf(shard);
      yield* erasedRecords([restored, ...newer], shard.info, erased);
    },
  };
}

/** Returns the time of the shard that is furthest behind in any newer state, because each may have had later writes. */
function oldestShardMs(
  { map, shards }: ComparedSource['stored'],
  restored: StateRows,
  states: Comparison['states'],
): number | undefined {
  if (states.length === 0) return undefined;
  const restoredMs = Math.min(...shards.map((shard) => shard.checkpoint?.takenAtMs ?? timeOf(shard)));
  const intact = states.filter(({ hasLaterRows, isDamaged }) => hasLaterRows && !isDamaged);
  const isContinued = intact.some((state) => state.map.clusterId === map.clusterId);
  if (!isContinued || states.some(({ isDamaged }) => isDamaged)) return restoredMs;
  const newer = intact.flatMap((state) => state.rowsBeside(restored));
  const times = newer.map(({ sources }) => sources.flatMap(({ asOfMs }) => asOfMs ?? []));
  return Math.min(...times.map((ofShard) => (ofShard.length === 0 ? restoredMs : Math.max(...ofShard))));
}

class Tally {
  readonly lists: Partial<Record<WithdrawalKind, { count: number; readonly items: string[] }>> = {};
  removedLinks = 0;

  add({ listed, removesLink = false }: Change): void {
    if (removesLink) this.removedLinks++;
    for (const { kind, item } of listed)
      for (const line of kind === 'webhooks' ? item.split('\n') : [item]) if (line !== '') this.list(kind, line);
  }

  list(kind: WithdrawalKind, item: string): void {
    const list = (this.lists[kind] ??= { count: 0, items: [] });
    if (list.count++ < listedMax) list.items.push(item);
  }
}
