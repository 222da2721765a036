// SPDX-License-Identifier: Apache-2.0
// Takes a node out of Raft permanently, for a salvage (docs/spec/salvage.md). The departure is persisted before it
// takes effect. From then on, the node's replicas process no Raft messages. They neither vote nor acknowledge entries,
// and their logs can no longer change. It is therefore safe to apply each log to its end, whether or not the entries
// are committed.
//
// A survivor (a node that takes part in the salvage) keeps serving stale reads. Any other node learns of the salvage
// from a survivor or from the object store, and then rejects all clients. If such a node kept serving, it could form a
// quorum with other returning nodes and accept writes.
import { assert } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ShardCopy } from '@shortlink/common/salvage/messages.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { decodeJson, encodeJson } from '../../core/cluster/map-codec.ts';
import { decodeEntry } from '../../core/statemachine/entry-codec.ts';
import type { SalvageState } from '../../ports/admin.ts';
import type { KvEngine } from '../../ports/kv-engine.ts';
import type { Peers } from '../../ports/peers.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { MetaMachine } from '../machines/meta-machine.ts';
import { departureKey } from '../storage/engine-keys.ts';
import type { Host } from './host.ts';
import type { Outbox } from './outbox.ts';
import type { Replica } from './replica.ts';
import type { Replicas } from './replicas.ts';

export interface DepartureOptions {
  readonly kv: KvEngine;
  readonly volume: { readonly nodeId: NodeId; readonly map: ClusterMap | undefined };
  readonly replicas: Replicas;
  readonly host: Pick<Host, 'betweenTurns'>;
  readonly outbox: Outbox;
  readonly peers: Pick<Peers, 'isConnected'>;
  readonly observer: EngineObserver;
}

interface DepartureRecord {
  readonly survivors: readonly NodeId[];
}

/** The messages that explain why a node that has left Raft rejects requests. */
export const departureTexts = {
  survivor: 'this cluster was salvaged and serves only stale reads; use the cluster that is rebuilt from it',
  lost: 'this cluster was salvaged without this node, which serves no requests; shut it down',
} as const;

const applyBatchBytes = 4 * 1024 * 1024;

export class Departure {
  readonly #options: DepartureOptions;
  #survivors: readonly NodeId[] = [];

  constructor(options: DepartureOptions) {
    this.#options = options;
  }

  /** Resumes a departure after a restart. Call it when the replicas are open, before the first turn. */
  recover(): void {
    const row = this.#options.kv.get('meta', departureKey);
    if (row === undefined) return;
    this.#adopt(decodeJson(row) as DepartureRecord);
    this.#closeReplicas();
  }

  /** Leaves Raft, as a survivor if this node is among `survivors`. Resolves when the logs are applied. */
  async leave(survivors: readonly NodeId[]): Promise<void> {
    const { kv, volume, replicas, host } = this.#options;
    if (replicas.departure !== undefined && !survivors.includes(volume.nodeId)) return;
    const record: DepartureRecord = { survivors };
    const batch = kv.batch();
    batch.put('meta', departureKey, encodeJson(record));
    kv.write(batch, { sync: true });
    this.#adopt(record);
    // Wait for the current turn to finish, because it may still append to the logs.
    await host.betweenTurns(() => this.#closeReplicas());
  }

  /** Notifies nodes that return after the salvage. */
  tick(): void {
    const { replicas, volume, peers, outbox } = this.#options;
    if (replicas.departure !== 'survivor') return;
    for (const { id } of volume.map?.nodes ?? [])
      if (!this.#survivors.includes(id) && peers.isConnected(id)) outbox.salvaged(id);
  }

  state(): SalvageState {
    const { volume, replicas, peers } = this.#options;
    const { nodeId, map } = volume;
    const meta = [...replicas.byShard.values()].find(({ isMeta }) => isMeta)?.machine;
    const withRows = [...replicas.byShard.values()].filter(({ isMeta, log }) => !isMeta && log.lastIndex() > 0);
    return {
      nodeId,
      map,
      hasLeftRaft: replicas.departure !== undefined,
      historySequence: meta instanceof MetaMachine ? meta.state.historyToken?.sequence : undefined,
      connected: (map?.nodes ?? []).map(({ id }) => id).filter((id) => id === nodeId || peers.isConnected(id)),
      replicas: withRows.filter(({ healthy }) => healthy).map(endOfLog),
      divergedShards: withRows.filter(({ healthy }) => !healthy).map(({ shard }) => shard),
    };
  }

  #adopt({ survivors }: DepartureRecord): void {
    const { replicas, volume, observer } = this.#options;
    const role = survivors.includes(volume.nodeId) ? 'survivor' : 'lost';
    if (replicas.departure !== role) observer.log('warn', departureTexts[role]);
    this.#survivors = survivors;
    replicas.departure = role;
  }

  #closeReplicas(): void {
    const { replicas, kv } = this.#options;
    for (const replica of replicas.byShard.values()) {
      replica.lead = 0;
      replica.close(departureTexts[replicas.departure ?? 'lost']);
      if (replica.healthy) applyWholeLog(replica, kv);
    }
  }
}

/**
 * Applies the log to its end, ignoring the commit index. A follower's persisted commit index lags behind the leader's,
 * so the entries beyond it can include acknowledged writes. Applying unacknowledged writes is also safe, because their
 * clients must already treat the outcome as unknown.
 */
function applyWholeLog({ log, machine, shard }: Replica, kv: KvEngine): void {
  const last = log.lastIndex();
  while (machine.appliedIndex < last) {
    const entries = log.entries(machine.appliedIndex + 1, last + 1, applyBatchBytes);
    assert(typeof entries !== 'string', `shard ${shard}: log entries after ${machine.appliedIndex} are missing`);
    const batch = kv.batch();
    machine.apply(
      entries.map((entry) => ({ entry, confState: undefined })),
      batch,
    );
    kv.write(batch, { sync: true });
    machine.written();
    for (const range of machine.takeDroppedRanges()) kv.deleteRange('state', range);
  }
}

function endOfLog({ shard, log, machine }: Replica): ShardCopy {
  const index = log.lastIndex();
  const term = log.term(index);
  assert(typeof term === 'number', `shard ${shard}: the last log entry is missing`);
  const { timeMs } = machine.status();
  for (let at = index; at > machine.appliedIndex; at--) {
    const entries = log.entries(at, at + 1, 0);
    const entry = typeof entries === 'string' ? undefined : entries[0];
    if (entry?.type === 'normal' && entry.data.length > 0)
      return { shard, term, index, timeMs: Math.max(timeMs, decodeEntry(entry.data).timeMs) };
  }
  return { shard, term, index, timeMs };
}
